/* testbed_folder.c -- creates and removes the temporary folder of `zkserver test`, and those that killed ones left.
 *
 *   zkserver-test-RANDOM/lock      locked while its process lives; it gets its content after it is locked
 *   zkserver-test-RANDOM/servers/  all else
 *
 * So a lock with content that can be taken belongs to no process.  Only its holder removes `servers`. */
#include "zkserver/testbed/testbed.h"

#include <stdio.h>
#include <string.h>
#include <apr_strings.h>
#include <apr_user.h>

#include "base/file.h"
#include "base/plat_in_use.h"
#include "zkserver/files.h"

#define PREFIX "zkserver-test-"

/* Fill FOLDER for PATH, and take its lock, which is opened with FLAGS. */
static apr_status_t take(zk_testbed_folder_t *folder, const char *path, apr_int32_t flags, apr_pool_t *pool)
{
    apr_file_t *lock;
    apr_status_t rv = apr_file_open(&lock, apr_pstrcat(pool, path, "/lock", NULL), APR_FOPEN_WRITE | flags,
                                    APR_FPROT_UREAD | APR_FPROT_UWRITE, pool);

    *folder = (zk_testbed_folder_t){path, zk_verb_absolute(apr_pstrcat(pool, path, "/servers", NULL), pool), NULL};
    if (rv != APR_SUCCESS)
        return rv;
    folder->lock = lock;
    return apr_file_lock(lock, APR_FLOCK_EXCLUSIVE | APR_FLOCK_NONBLOCK);
}

apr_status_t zk_testbed_folder_make(zk_testbed_folder_t *folder, apr_pool_t *pool, zk_note_t *note)
{
    const char *path;
    apr_status_t rv = zk_verb_make_temporary(&path, PREFIX, pool, note);

    if (rv != APR_SUCCESS)
        return rv;
    rv = take(folder, path, APR_FOPEN_CREATE, pool);
    if (folder->lock != NULL && plat_status_is_lock_unsupported(rv)) { /* the log would still go to stdout */
        fprintf(stderr, "warning: '%s' is on a file system without locks: it stays if this process is killed\n", path);
        rv = APR_SUCCESS;
    }
    if (rv == APR_SUCCESS)
        rv = apr_file_putc('\n', folder->lock);
    if (rv == APR_SUCCESS)
        rv = apr_dir_make(folder->content, APR_FPROT_OS_DEFAULT, pool);
    if (rv == APR_SUCCESS)
        return rv;
    (void)zk_testbed_folder_remove(folder, pool, note);
    return zk_note(note, rv, "cannot use the temporary directory '%s'", path);
}

apr_status_t zk_testbed_folder_remove(zk_testbed_folder_t *folder, apr_pool_t *scratch, zk_note_t *note)
{
    apr_status_t rv = zk_verb_remove_tree(folder->content, scratch, note);

    if (folder->lock != NULL)
        (void)apr_file_close(folder->lock);
    if (rv != APR_SUCCESS)
        return rv; /* with its lock, for the next sweep */
    (void)apr_file_remove(apr_pstrcat(scratch, folder->path, "/lock", NULL), scratch);
    (void)apr_dir_remove(folder->path, scratch); /* a sweep may do the same by now */
    return APR_SUCCESS;
}

/* Is PATH a folder, and no link, that belongs to OWNER? */
static bool is_folder_of(const char *path, apr_uid_t owner, apr_pool_t *scratch)
{
    apr_finfo_t info;

    return apr_stat(&info, path, APR_FINFO_LINK | APR_FINFO_TYPE | APR_FINFO_USER, scratch) == APR_SUCCESS &&
           info.filetype == APR_DIR && apr_uid_compare(info.user, owner) == APR_SUCCESS;
}

static void remove_if_left(const char *path, apr_uid_t owner, apr_pool_t *scratch)
{
    zk_testbed_folder_t folder;
    apr_finfo_t lock;
    zk_note_t note;

    if (is_folder_of(path, owner, scratch) &&
        apr_stat(&lock, apr_pstrcat(scratch, path, "/lock", NULL), APR_FINFO_SIZE, scratch) == APR_SUCCESS &&
        lock.size > 0 && take(&folder, path, 0, scratch) == APR_SUCCESS)
        (void)zk_testbed_folder_remove(&folder, scratch, &note);
}

void zk_testbed_folder_sweep(const zk_testbed_folder_t *own, apr_pool_t *scratch)
{
    const char *parent = zk_verb_directory_of(own->path, scratch);
    const char *const *names;
    apr_finfo_t ours;
    apr_pool_t *pass;

    if (apr_stat(&ours, own->path, APR_FINFO_USER, scratch) != APR_SUCCESS)
        return;
    apr_pool_create_ex(&pass, scratch, zk_pool_abort, NULL);
    for ((void)zk_dir_list(&names, parent, scratch, NULL); *names != NULL; names++) {
        const char *path = apr_pstrcat(pass, parent, "/", *names, NULL);

        if (strncmp(*names, PREFIX, strlen(PREFIX)) == 0 && strcmp(path, own->path) != 0)
            remove_if_left(path, ours.user, pass);
        apr_pool_clear(pass);
    }
    apr_pool_destroy(pass);
}
