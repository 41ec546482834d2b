/* java_data.c -- searches for the data that ZooKeeper stored for a path with single backslashes.
 *
 * ZooKeeper reads `D:\zk\data` as `D:zkdata`, which is relative to its working directory on that drive.  Nothing
 * records that directory: zkServer.cmd inherits it from a prompt, Explorer, a scheduled task or a service wrapper. */
#include "config/java_data.h"

#include <string.h>
#include <apr_env.h>
#include <apr_file_info.h>
#include <apr_strings.h>

#include "base/data_place.h"
#include "base/file.h"
#include "base/plat.h"
#include "config/config_internal.h"

enum { PARENTS_MAX = 32, DRIVE_LEVELS = 3, DRIVE_DIRECTORIES_MAX = 2000, DRIVE_MS_MAX = 3000 };

typedef struct java_data_search {
    const char *name; /* relative to the working directory */
    const char *own;  /* the directory as typed, which is never a result */
    const char *found;
    apr_pool_t *pool;
} java_data_search_t;

static char *with_slashes(const char *path, apr_pool_t *pool)
{
    char *copy = apr_pstrdup(pool, path);

    for (char *at = strchr(copy, '\\'); at != NULL; at = strchr(at, '\\'))
        *at = '/';
    return copy;
}

static void try_candidate(java_data_search_t *search, const char *dir)
{
    if (search->found == NULL && !zk_value_same_word(dir, search->own) && zk_config_holds_data(dir, search->pool))
        search->found = dir;
}

/* Search DIR, and the subdirectories in which ZooKeeper and Kafka have their scripts. */
static void search_directory(java_data_search_t *search, const char *dir)
{
    static const char *const places[] = {"/", "/bin/", "/bin/windows/"};

    for (size_t i = 0; i < sizeof(places) / sizeof(places[0]); i++) {
        const char *candidate = apr_pstrcat(search->pool, dir, places[i], search->name, NULL);

        /* Unreadable data counts as data, but an unreadable DIR, which every drive has, does not. */
        if (zk_file_exists(candidate, search->pool))
            try_candidate(search, candidate);
    }
}

static void search_parents(java_data_search_t *search, const char *path)
{
    char *parent = with_slashes(path, search->pool);
    char *slash;

    for (int i = 0; i < PARENTS_MAX && (slash = strrchr(parent, '/')) != NULL; i++) {
        *slash = '\0';
        if (strncmp(parent, "/", 2) == 0 || (strncmp(parent, "//", 2) == 0 && strchr(parent + 2, '/') == NULL))
            break; /* above a share */
        search_directory(search, parent);
    }
}

/* Search installations, and the directories in which prompts, tasks and services start by default. */
static void search_environment(java_data_search_t *search)
{
    static const char *const places[][2] = {
        {"ZOOKEEPER_HOME", "/"},      {"ZK_HOME", "/"},             {"KAFKA_HOME", "/"},         {"JAVA_HOME", "/"},
        {"USERPROFILE", "/Desktop/"}, {"SystemRoot", "/System32/"}, {"SystemRoot", "/SysWOW64/"}};

    for (size_t i = 0; i < sizeof(places) / sizeof(places[0]); i++) {
        char *value;

        if (apr_env_get(&value, places[i][0], search->pool) == APR_SUCCESS && *value != '\0')
            search_parents(search, apr_pstrcat(search->pool, value, places[i][1], NULL));
    }
}

/* Append the subdirectories of DIR to QUEUE, without Windows' own and the recycle bin. */
static void add_subdirectories(apr_array_header_t *queue, const char *dir, int64_t end_ms)
{
    const char *const *names;
    apr_finfo_t info;

    (void)zk_dir_list(&names, apr_pstrcat(queue->pool, dir, "/", NULL), queue->pool, NULL); /* see search_directory */
    for (; *names != NULL && queue->nelts < DRIVE_DIRECTORIES_MAX && plat_monotonic_ms() < end_ms; names++) {
        const char *path = apr_pstrcat(queue->pool, dir, "/", *names, NULL);

        if (strchr(".$", **names) == NULL && !zk_value_same_word(*names, "Windows") &&
            apr_stat(&info, path, APR_FINFO_TYPE | APR_FINFO_LINK, queue->pool) == APR_SUCCESS &&
            info.filetype == APR_DIR)
            APR_ARRAY_PUSH(queue, const char *) = path;
    }
}

/* Search DRIVE breadth-first. */
static void search_drive(java_data_search_t *search, const char *drive)
{
    apr_array_header_t *queue = apr_array_make(search->pool, 64, sizeof(const char *));
    int64_t end_ms = plat_monotonic_ms() + DRIVE_MS_MAX;

    APR_ARRAY_PUSH(queue, const char *) = drive;
    for (int level = 0, next = 0; level <= DRIVE_LEVELS; level++)
        for (int end = queue->nelts; next < end && search->found == NULL && plat_monotonic_ms() < end_ms; next++) {
            const char *dir = APR_ARRAY_IDX(queue, next, const char *);

            search_directory(search, dir);
            if (level < DRIVE_LEVELS)
                add_subdirectories(queue, dir, end_ms);
        }
}

const char *zk_config_find_java_data(const zk_path_reading_t *reading, const char *config_file, bool is_thorough,
                                     apr_pool_t *pool)
{
    bool has_drive = reading->java[0] != '\0' && reading->java[1] == ':';
    java_data_search_t search = {reading->java + (has_drive ? 2 : 0), with_slashes(reading->chosen, pool), NULL, pool};
    char *file;

    try_candidate(&search, with_slashes(zk_data_place(reading->java, pool), pool));
    if (*search.name == '/' || *search.name == '\\')
        return search.found;
    search_parents(&search, search.own);
    if (config_file != NULL && apr_filepath_merge(&file, NULL, config_file, 0, pool) == APR_SUCCESS)
        search_parents(&search, file);
    if (is_thorough)
        search_environment(&search);
    if (is_thorough && has_drive)
        search_drive(&search, apr_pstrmemdup(pool, reading->java, 2));
    return search.found;
}
