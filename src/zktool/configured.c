/* configured.c -- reads the data directories from a zoo.cfg, for the subcommands that accept
 * one. */
#include "zktool/configured.h"

#include "base/decode.h"
#include "config/survey.h"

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
