/* files.c -- copies and deletes the files of an installation; see files.h. */
#include "files.h"

#include <string.h>
#include <apr_cstr.h>
#include <apr_file_info.h>
#include <apr_file_io.h>
#include <apr_fnmatch.h>
#include <apr_strings.h>

#include "base/file.h"
#include "base/plat.h"
#include "manifest.h"

/* Between the name of a program that was replaced and a number. */
#define REPLACED ".replaced-"
enum { REPLACED_COUNT_MAX = 99 };

static const char *below(const char *folder, const char *path, apr_pool_t *pool)
{
    return apr_pstrcat(pool, folder, "/", path, NULL);
}

static bool ends_with(const char *text, const char *end)
{
    size_t length = strlen(text);

    return length >= strlen(end) && apr_cstr_casecmp(text + length - strlen(end), end) == 0;
}

static bool is_program(const char *path)
{
    return ends_with(path, ".exe") || ends_with(path, ".dll");
}

/* ---- install ---- */

typedef struct placing {
    const char *stage;
    const char *home;
    const apr_array_header_t *before; /* the files of the last setup; empty without a manifest */
    apr_array_header_t *after;        /* the files that this setup has written */
    FILE *out;
} placing_t;

/* Put FRESH in the place of the program PATH.  Windows lets a program that runs be renamed, but not replaced. */
static apr_status_t replace_program(const char *fresh, const char *path, apr_pool_t *pool)
{
    const char *aside = NULL;
    apr_status_t rv;

    for (int i = 1; aside == NULL || zk_file_exists(aside, pool); i++) {
        if (i > REPLACED_COUNT_MAX)
            return APR_EEXIST;
        aside = apr_psprintf(pool, "%s" REPLACED "%d", path, i);
        apr_file_remove(aside, pool); /* fails while it runs */
    }
    rv = plat_file_replace(path, aside);
    if (rv != APR_SUCCESS)
        return rv;
    rv = plat_file_replace(fresh, path);
    if (rv == APR_SUCCESS)
        apr_file_remove(aside, pool);
    else
        (void)plat_file_replace(aside, path);
    return rv;
}

/* Copy FROM to TO, which is complete or missing at any time. */
static apr_status_t copy(const char *from, const char *to, apr_pool_t *pool, zk_note_t *note)
{
    const char *temp = apr_pstrcat(pool, to, ".tmp", NULL);
    char *parent = apr_pstrdup(pool, to);
    apr_status_t rv;

    *strrchr(parent, '/') = '\0';
    rv = apr_dir_make_recursive(parent, APR_FPROT_OS_DEFAULT, pool);
    if (rv == APR_SUCCESS)
        rv = apr_file_copy(from, temp, APR_FPROT_FILE_SOURCE_PERMS, pool);
    if (rv == APR_SUCCESS)
        rv = is_program(to) && zk_file_exists(to, pool) ? replace_program(temp, to, pool) : plat_file_replace(temp, to);
    if (rv == APR_SUCCESS)
        return rv;
    apr_file_remove(temp, pool);
    return zk_note(note, rv, "cannot write '%s'", to);
}

/* The user has changed HOME/PATH: keep that file, and write the release's one beside it. */
static apr_status_t place_beside(const placing_t *placing, const manifest_entry_t *entry,
                                 apr_pool_t *pool, zk_note_t *note)
{
    const char *from = below(placing->stage, entry->path, pool);
    const char *to = below(placing->home, entry->path, pool);
    const char *name;
    apr_status_t rv;

    if (is_program(entry->path)) {
        name = apr_pstrcat(pool, to, ".old", NULL);
        rv = plat_file_replace(to, name);
        if (rv != APR_SUCCESS)
            return zk_note(note, rv, "cannot rename '%s' to '%s'", to, name);
        fprintf(placing->out, "%s was not the one of the setup and is kept as %s.old\n",
                entry->path, entry->path);
        manifest_add(placing->after, entry->path, entry->digest);
        return copy(from, to, pool, note);
    }
    manifest_add(placing->after, entry->path, entry->digest);
    name = apr_pstrcat(placing->after->pool, entry->path, ".new", NULL);
    if (!manifest_has(placing->before, name, NULL) && manifest_has(placing->before, entry->path, entry->digest)) {
        fprintf(placing->out, "%s was changed and stays as it is\n", entry->path);
        return APR_SUCCESS;
    }
    fprintf(placing->out, "%s was changed and stays as it is; the new one is %s\n", entry->path,
            name);
    manifest_add(placing->after, name, entry->digest);
    return copy(from, below(placing->home, name, pool), pool, note);
}

static apr_status_t place_one(const placing_t *placing, const manifest_entry_t *entry,
                              apr_pool_t *pool, zk_note_t *note)
{
    const char *to = below(placing->home, entry->path, pool);
    const char *digest = "";
    apr_status_t rv;

    if (zk_file_exists(to, pool)) {
        rv = manifest_digest(&digest, to, pool, note);
        if (rv != APR_SUCCESS)
            return rv;
        if (strcmp(digest, entry->digest) != 0 && !manifest_has(placing->before, entry->path, digest))
            return place_beside(placing, entry, pool, note);
    }
    manifest_add(placing->after, entry->path, entry->digest);
    if (strcmp(digest, entry->digest) == 0)
        return APR_SUCCESS;
    return copy(below(placing->stage, entry->path, pool), to, pool, note);
}

/* Delete HOME/PATH if its digest is DIGEST.  Returns whether nothing is left there. */
static bool remove_unchanged(const char *home, const manifest_entry_t *entry, apr_pool_t *pool)
{
    const char *path = below(home, entry->path, pool);
    const char *digest = "";

    if (!zk_file_exists(path, pool))
        return true;
    return manifest_digest(&digest, path, pool, NULL) == APR_SUCCESS &&
           strcmp(digest, entry->digest) == 0 && apr_file_remove(path, pool) == APR_SUCCESS;
}

/* Delete the files of the earlier release that this one does not have. */
static void remove_outdated(const placing_t *placing, apr_pool_t *pool)
{
    int i;

    for (i = 0; i < placing->before->nelts; i++) {
        const manifest_entry_t *entry = &APR_ARRAY_IDX(placing->before, i, manifest_entry_t);

        if (!manifest_has(placing->after, entry->path, NULL) &&
            !remove_unchanged(placing->home, entry, pool))
            fprintf(placing->out, "%s is no part of this release; it was changed and stays\n",
                    entry->path);
    }
}

apr_status_t files_place(const char *stage, const char *home, FILE *out, apr_pool_t *pool, zk_note_t *note)
{
    placing_t placing = {.stage = stage, .home = home, .out = out};
    apr_array_header_t *before = NULL;
    apr_array_header_t *new_files = NULL;
    apr_pool_t *pass;
    apr_status_t rv;
    int i;

    rv = manifest_read(&new_files, below(stage, MANIFEST_NAME, pool), pool, note);
    if (rv == APR_SUCCESS)
        rv = manifest_read(&before, below(home, MANIFEST_NAME, pool), pool, note);
    if (rv != APR_SUCCESS)
        return rv;
    if (new_files->nelts == 0)
        return zk_note(note, APR_ENOENT, "'%s' has no list of files", stage);
    placing.before = before;
    placing.after = apr_array_make(pool, new_files->nelts, sizeof(manifest_entry_t));
    apr_pool_create_ex(&pass, pool, zk_pool_abort, NULL);
    for (i = 0; i < new_files->nelts && rv == APR_SUCCESS; i++) {
        apr_pool_clear(pass);
        rv = place_one(&placing, &APR_ARRAY_IDX(new_files, i, manifest_entry_t), pass, note);
    }
    if (rv == APR_SUCCESS)
        remove_outdated(&placing, pass);
    else /* files that were written before the failure belong to the setup too */
        apr_array_cat(placing.after, before);
    apr_pool_destroy(pass);
    if (rv != APR_SUCCESS) {
        manifest_write(below(home, MANIFEST_NAME, pool), placing.after, pool, NULL);
        return rv;
    }
    return manifest_write(below(home, MANIFEST_NAME, pool), placing.after, pool, note);
}

/* ---- remove ---- */

/* Delete the files of FOLDER whose names match PATTERN.  Returns whether none of them is left. */
static bool remove_matching(const char *folder, const char *pattern, apr_pool_t *pool)
{
    apr_array_header_t *names = NULL;
    bool is_gone = true;

    if (apr_match_glob(below(folder, pattern, pool), &names, pool) != APR_SUCCESS)
        return true;
    for (int i = 0; i < names->nelts; i++)
        is_gone &= apr_file_remove(below(folder, APR_ARRAY_IDX(names, i, const char *), pool), pool) == APR_SUCCESS;
    return is_gone;
}

bool files_remove_replaced(const char *home, apr_pool_t *pool)
{
    return remove_matching(below(home, "bin", pool), "zk*.exe" REPLACED "[0-9]*", pool);
}

/* Delete the logs of servers that ran as services or in the background, and nothing else: some
 * users have their data in that folder. */
static void remove_logs(const char *home, apr_pool_t *pool)
{
    static const char *const patterns[] = {
        "zookeeper-*-server-*.log", "zookeeper-*-server-*.log.[0-9]", "zookeeper-*-server-*.out",
        "zookeeper-*-server-*.out.[0-9]"};

    for (size_t i = 0; i < sizeof(patterns) / sizeof(patterns[0]); i++)
        remove_matching(below(home, "logs", pool), patterns[i], pool);
}

/* Delete the folders of ENTRIES that are empty. */
static void remove_folders(const char *home, const apr_array_header_t *entries, apr_pool_t *pool)
{
    char *path;
    char *end;
    int i;

    for (i = 0; i < entries->nelts; i++) {
        path = apr_pstrdup(pool, APR_ARRAY_IDX(entries, i, manifest_entry_t).path);
        while ((end = strrchr(path, '/')) != NULL) {
            *end = '\0';
            apr_dir_remove(below(home, path, pool), pool);
        }
    }
    apr_dir_remove(below(home, "logs", pool), pool);
}

apr_status_t files_remove(const char *home, FILE *out, apr_pool_t *pool, zk_note_t *note)
{
    const char *list = below(home, MANIFEST_NAME, pool);
    apr_array_header_t *entries = NULL;
    apr_pool_t *pass;
    apr_status_t rv;
    int i;

    rv = manifest_read(&entries, list, pool, note);
    if (rv != APR_SUCCESS)
        return rv;
    apr_pool_create_ex(&pass, pool, zk_pool_abort, NULL);
    for (i = 0; i < entries->nelts; i++) {
        apr_pool_clear(pass);
        remove_unchanged(home, &APR_ARRAY_IDX(entries, i, manifest_entry_t), pass);
    }
    for (i = 0; i < entries->nelts; i++)
        if (zk_file_exists(below(home, APR_ARRAY_IDX(entries, i, manifest_entry_t).path, pool), pass))
            fprintf(out, "%s was changed and stays\n",
                    APR_ARRAY_IDX(entries, i, manifest_entry_t).path);
    apr_pool_clear(pass);
    remove_logs(home, pass);
    files_remove_replaced(home, pass);
    apr_file_remove(list, pass);
    remove_folders(home, entries, pass);
    apr_dir_remove(home, pass);
    apr_pool_destroy(pass);
    return APR_SUCCESS;
}
