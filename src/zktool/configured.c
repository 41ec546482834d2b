/* configured.c -- reads the data directories from a zoo.cfg, for the subcommands that accept
 * one. */
#include "zktool/configured.h"

#include <string.h>

#include "base/decode.h"
#include "base/file.h"
#include "config/survey.h"
#include "zktool/restore/backup_read.h"
#include "zktool/tool.h"

const char *zk_tool_config_value(const zk_tool_config_t *config, const char *key)
{
    return zk_config_text(config->server, key);
}

apr_status_t zk_tool_read_config(zk_tool_config_t *config, const char *path, apr_pool_t *pool,
                                 zk_note_t *note)
{
    zk_config_survey_t survey;
    apr_status_t rv = zk_config_survey(&survey, path, pool, note);
    const zk_config_t *server = survey.config;

    if (APR_STATUS_IS_ENOENT(rv) || APR_STATUS_IS_ENOTDIR(rv))
        return zk_note(note, rv, "cannot read '%s'", path);
    if (rv != APR_SUCCESS)
        return rv;
    if (server->data_dir == NULL)
        return zk_note(note, ZK_E_CONFIG, "dataDir is not set in '%s'", path);
    *config = (zk_tool_config_t){
        .server = server,
        .data_dir = server->data_dir,
        .log_dir = server->data_log_dir,
        .has_mark =
            zk_encoding_of(server->text.data, zk_str_size(server->text)) != ZK_ENCODING_PLAIN};
    return APR_SUCCESS;
}

static bool is_same_file(const char *a, const char *b, apr_pool_t *pool)
{
    return a != NULL && b != NULL && zk_file_is_same(a, b, pool);
}

static bool names_dir(const zk_tool_config_t *config, const char *dir, apr_pool_t *pool)
{
    return is_same_file(config->data_dir, dir, pool) || is_same_file(config->log_dir, dir, pool);
}

apr_status_t zk_tool_check_distinct_configs(const char *const *paths, int count, apr_pool_t *pool, zk_note_t *note)
{
    zk_tool_config_t *configs = apr_pcalloc(pool, ((size_t)count + 1) * sizeof(*configs));

    for (int i = 0; count > 1 && i < count; i++) {
        zk_note_t ignored = {""};

        if (!zk_file_is_regular(paths[i], pool) || zk_tool_looks_like_backup(paths[i], pool) ||
            zk_tool_read_config(&configs[i], paths[i], pool, &ignored) != APR_SUCCESS)
            continue;
        for (int k = 0; k < i; k++) {
            const char *dir = names_dir(&configs[k], configs[i].data_dir, pool) ? configs[i].data_dir
                                                                                : configs[i].log_dir;

            if (names_dir(&configs[k], dir, pool) && !is_same_file(paths[k], paths[i], pool))
                return zk_note(note, ZK_E_USAGE,
                               "'%s' and '%s' name the same directory, '%s'. For a server whose files were copied "
                               "here, pass the copies of its dataDir and dataLogDir instead of its configuration, "
                               "and pass the archive",
                               paths[k], paths[i], dir);
        }
    }
    return APR_SUCCESS;
}
