/* data_place.c -- finds the directory that dataDir or dataLogDir of a configuration refers to. */
#include "base/data_place.h"

#include <stdbool.h>
#include <string.h>
#include <apr_file_info.h>
#include <apr_strings.h>

#include "base/plat.h"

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

const char *zk_data_place_for(const char *home, const char *current, const char *dir, apr_pool_t *pool)
{
    static const char *const signs[] = {"/version-2", "/myid", ""};
    const char *in_home = merge(home, dir, pool);
    const char *in_bin = zk_data_place_in_bin(home, dir, pool);
    const bool prefers_bin = begins_with_parent(dir);
    const char *const places[] = {prefers_bin ? in_bin : in_home, prefers_bin ? in_home : in_bin,
                                  merge(current, dir, pool)};

    if (has(in_home, signs[0], pool)) /* where earlier releases created the data */
        return in_home;
    for (size_t sign = 0; sign < sizeof(signs) / sizeof(signs[0]); sign++)
        for (size_t i = 0; i < sizeof(places) / sizeof(places[0]); i++)
            if (has(places[i], signs[sign], pool))
                return places[i];
    return places[0];
}

const char *zk_data_place(const char *dir, apr_pool_t *pool)
{
    const char *home = plat_config_root(pool);

    return home == NULL || *dir == '\0' || is_absolute(dir, pool) ? dir : zk_data_place_for(home, NULL, dir, pool);
}
