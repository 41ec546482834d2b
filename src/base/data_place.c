/* data_place.c -- finds the directory that dataDir or dataLogDir of a configuration refers to. */
#include "base/data_place.h"

#include <stdbool.h>
#include <string.h>
#include <apr_file_info.h>
#include <apr_strings.h>

#include "base/file.h"
#include "base/plat.h"
#include "base/value.h"

static const char *merge(const char *root, const char *dir, apr_pool_t *pool)
{
    char *path = NULL;

    return apr_filepath_merge(&path, root, dir, APR_FILEPATH_NATIVE, pool) == APR_SUCCESS ? path
                                                                                          : dir;
}

static bool is_absolute(const char *dir, apr_pool_t *pool)
{
    const char *root;

    return apr_filepath_root(&root, &dir, APR_FILEPATH_NATIVE, pool) == APR_SUCCESS;
}

static bool begins_with_parent(const char *dir)
{
    while (dir[0] == '.' && strspn(dir + 1, "/\\") > 0)
        dir += 1 + strspn(dir + 1, "/\\");
    return strncmp(dir, "..", 2) == 0 && strcspn(dir, "/\\") == 2;
}

static bool has(const char *dir, const char *suffix, apr_pool_t *pool)
{
    apr_finfo_t info;

    return apr_stat(&info, apr_pstrcat(pool, dir, suffix, NULL), APR_FINFO_TYPE, pool) == APR_SUCCESS;
}

const char *zk_data_place_in_bin(const char *home, const char *dir, apr_pool_t *pool)
{
    return merge(merge(home, "bin", pool), dir, pool);
}

static bool has_data(const char *dir, apr_pool_t *pool)
{
    const char *const *names;

    for ((void)zk_dir_list(&names, apr_pstrcat(pool, dir, "/version-2", NULL), pool, NULL); *names != NULL; names++)
        if (strncmp(*names, "log.", strlen("log.")) == 0 || strncmp(*names, "snapshot.", strlen("snapshot.")) == 0)
            return true;
    return false;
}

/* A junction or a short name is another path to the same directory. */
static bool is_same(const char *a, const char *b, apr_pool_t *pool)
{
    apr_finfo_t left, right;

    return zk_value_same_word(a, b) ||
           (apr_stat(&left, a, APR_FINFO_IDENT, pool) == APR_SUCCESS &&
            apr_stat(&right, b, APR_FINFO_IDENT, pool) == APR_SUCCESS && left.inode == right.inode &&
            left.device == right.device);
}

const char *zk_data_place_for(const char **rival, const char *home, const char *current, const char *dir,
                              apr_pool_t *pool)
{
    static const char *const signs[] = {"/version-2", "/myid", ""};
    const char *in_home = merge(home, dir, pool);
    const char *in_bin = zk_data_place_in_bin(home, dir, pool);
    const bool prefers_bin = begins_with_parent(dir);
    const char *const places[] = {prefers_bin ? in_bin : in_home, prefers_bin ? in_home : in_bin,
                                  merge(current, dir, pool)};
    const char *found = NULL;

    *rival = NULL;
    for (size_t i = 0; i < sizeof(places) / sizeof(places[0]); i++) {
        if (!has_data(places[i], pool))
            continue;
        if (found == NULL)
            found = places[i];
        else if (!is_same(found, places[i], pool))
            *rival = places[i];
    }
    if (found != NULL)
        return found;
    for (size_t sign = 0; sign < sizeof(signs) / sizeof(signs[0]); sign++)
        for (size_t i = 0; i < sizeof(places) / sizeof(places[0]); i++)
            if (has(places[i], signs[sign], pool))
                return places[i];
    return places[0];
}

const char *zk_data_place_with_rival(const char **rival, const char *dir, apr_pool_t *pool)
{
    const char *home = plat_config_root(pool);

    *rival = NULL;
    if (home == NULL || *dir == '\0' || is_absolute(dir, pool))
        return dir;
    return zk_data_place_for(rival, home, NULL, dir, pool);
}

const char *zk_data_place(const char *dir, apr_pool_t *pool)
{
    const char *rival;

    return zk_data_place_with_rival(&rival, dir, pool);
}
