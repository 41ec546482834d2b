/* selftest_rights.c -- checks the rights of every file of `selftest` against the table in docs/windows.md.
 *
 * The folders are named here, not taken from places.h: a place that is missing there is to be noticed. */
#include "zkserver/selftest/selftest.h"

#include <string.h>
#include <apr_file_info.h>
#include <apr_strings.h>

#include "base/file.h"
#include "base/plat.h"
#include "zkserver/files.h"

/* What is wanted of some files: that no crowd may USE them, or with an ACCOUNT that it has exactly ACCESS. */
typedef struct wanted {
    plat_rights_use_t use;
    const char *account;
    plat_access_t access;
} wanted_t;

static const char *check_one(const char *path, const wanted_t *wanted, apr_pool_t *pool)
{
    static const char *const words[] = {"no access", "less than read", "read", "modify"};
    const char *crowd;
    plat_access_t access;

    if (wanted->account == NULL) {
        crowd = plat_rights_find_crowd(path, wanted->use, pool);
        return crowd == NULL ? NULL : apr_psprintf(pool, "%s is open to %s", path, crowd);
    }
    access = plat_inspect_access(wanted->account, path, pool);
    if (access == wanted->access || !zk_file_exists(path, pool)) /* the servers run, and delete files */
        return NULL;
    return apr_psprintf(pool, "on %s, %s has %s instead of %s", path, wanted->account, words[access],
                        words[wanted->access]);
}

/* The first fault of PATH and all below it. */
static const char *check_tree(const char *path, const wanted_t *wanted, apr_pool_t *pool)
{
    const char *fault = check_one(path, wanted, pool);
    const char *const *names;

    if (fault != NULL || !zk_file_is_dir(path, pool))
        return fault;
    if (zk_dir_list(&names, path, pool, NULL) != APR_SUCCESS)
        return apr_psprintf(pool, "an administrator cannot read %s", path);
    for (; fault == NULL && *names != NULL; names++)
        fault = check_tree(apr_pstrcat(pool, path, "\\", *names, NULL), wanted, pool);
    return fault;
}

/* FAULT, or else the first one below PATH, which must exist. */
static const char *check_also(zk_selftest_t *test, const char *fault, const char *path, wanted_t wanted)
{
    if (fault == NULL && !zk_file_exists(path, test->pool))
        return apr_psprintf(test->pool, "%s is missing", path);
    return fault != NULL ? fault : check_tree(path, &wanted, test->pool);
}

static wanted_t of_service(const zk_selftest_t *test, int id, plat_access_t access)
{
    return (wanted_t){.account = apr_pstrcat(test->pool, "NT SERVICE\\", test->servers[id].name, NULL),
                      .access = access};
}

static const char *check_private(zk_selftest_t *test)
{
    const wanted_t closed = {.use = PLAT_RIGHTS_READ};
    const char *fault = check_also(test, NULL, zk_selftest_path(test, "logs"), closed);

    for (int id = 0; id < ZK_SELFTEST_SERVERS; id++) {
        fault = check_also(test, fault, test->servers[id].config_dir, closed);
        fault = check_also(test, fault, test->servers[id].data_dir, closed);
    }
    return fault;
}

static const char *check_services(zk_selftest_t *test)
{
    const char *fault = NULL;

    for (int id = 0; id < ZK_SELFTEST_SERVERS; id++) {
        const zk_selftest_server_t *server = &test->servers[id];

        fault = check_also(test, fault, zk_selftest_path(test, "bin"), of_service(test, id, PLAT_ACCESS_READ));
        fault = check_also(test, fault, zk_selftest_path(test, "logs"), of_service(test, id, PLAT_ACCESS_MODIFY));
        fault = check_also(test, fault, server->config_dir, of_service(test, id, PLAT_ACCESS_MODIFY));
        fault = check_also(test, fault, server->data_dir, of_service(test, id, PLAT_ACCESS_MODIFY));
    }
    return fault;
}

static const char *check_neighbours(zk_selftest_t *test)
{
    const char *fault = NULL;

    for (int id = 0; id < ZK_SELFTEST_SERVERS; id++) {
        const wanted_t none = of_service(test, (id + 1) % ZK_SELFTEST_SERVERS, PLAT_ACCESS_NONE);

        fault = check_also(test, fault, test->servers[id].config_dir, none);
        fault = check_also(test, fault, test->servers[id].data_dir, none);
    }
    return fault;
}

/* Open the new FOLDER to all users, and see that a file in it inherits that: the other checks mean nothing unless a
 * right can be seen.  Only to read, because an administrator deletes the folder later. */
static const char *check_lists(zk_selftest_t *test, const char *folder)
{
    const char *file = apr_pstrcat(test->pool, folder, "\\plain", NULL);
    zk_note_t note = {""};

    if (zk_verb_make_directory(folder, test->pool, &note) != APR_SUCCESS ||
        plat_rights_grant(ZK_SELFTEST_USERS, folder, PLAT_ACCESS_READ, false, test->pool, &note) != APR_SUCCESS ||
        zk_verb_write_file(file, "", test->pool, &note) != APR_SUCCESS)
        return apr_pstrdup(test->pool, note.text);
    return plat_inspect_access(ZK_SELFTEST_USERS, file, test->pool) == PLAT_ACCESS_READ
               ? NULL
               : "a right on a folder is not found on a new file in it";
}

static const char *check_export(zk_selftest_t *test, const char *folder)
{
    const char *path = apr_pstrcat(test->pool, folder, "\\export", NULL);
    apr_file_t *file;

    if (plat_copy_create(&file, path, 0, NULL, test->pool) == APR_SUCCESS)
        apr_file_close(file);
    return check_also(test, NULL, path, (wanted_t){.use = PLAT_RIGHTS_READ});
}

void zk_selftest_check_rights(zk_selftest_t *test)
{
    const char *folder = zk_selftest_path(test, "open");
    const char *unkept = check_lists(test, folder);
    const struct {
        const char *what, *fault;
    } checks[] = {
        {"other users cannot change any file",
         check_also(test, NULL, test->home, (wanted_t){.use = PLAT_RIGHTS_WRITE})},
        {"other users cannot read configurations, logs and data", check_private(test)},
        {"each service may read the programs, and modify its own folders", check_services(test)},
        {"no service has rights on the folders of another", check_neighbours(test)},
        {"an export is private in a folder that all can read", check_export(test, folder)},
    };

    zk_selftest_report_of_windows(test, "the file system keeps access lists and passes them on", unkept);
    for (size_t i = 0; i < sizeof(checks) / sizeof(checks[0]); i++) {
        if (unkept != NULL)
            zk_selftest_report_of_windows(test, checks[i].what, "access lists are not kept");
        else
            (void)zk_selftest_report(test, checks[i].what, checks[i].fault);
    }
}
