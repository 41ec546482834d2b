/* ports_file.c -- publishes the client ports of a private zoo.cfg, so that every account can run `status`. */
#include "config/ports_file.h"

#include <string.h>
#include <apr_strings.h>

#include "base/file.h"
#include "base/log.h"
#include "base/properties.h"
#include "config/survey.h"

#define HEADER "# Written by zkserver, for accounts that cannot read the configuration. Do not edit.\n"

const char *zk_ports_file_path(const char *config_file, apr_pool_t *pool)
{
    return apr_pstrcat(pool, config_file, ".ports", NULL);
}

static const char *port_lines(const char *key, int32_t port, const char *host, apr_pool_t *pool)
{
    const char *address = host != NULL ? apr_psprintf(pool, "%sAddress=%s\n", key, host) : "";

    return port >= 0 ? apr_psprintf(pool, "%s=%d\n%s", key, (int)port, address) : "";
}

void zk_ports_file_update(const char *config_file, apr_pool_t *scratch)
{
    const char *path = zk_ports_file_path(config_file, scratch), *text;
    const zk_config_t *config;
    zk_config_survey_t survey;
    zk_note_t note = {""};
    char *old;

    if (zk_file_read(&old, NULL, path, ZK_CONFIG_FILE_BYTES_MAX, scratch, NULL) != APR_SUCCESS ||
        (*old != '\0' && strncmp(old, HEADER, strlen(HEADER)) != 0) || /* an unrelated file with this name */
        zk_config_survey(&survey, config_file, scratch, &note) != APR_SUCCESS || survey.config->data_dir == NULL)
        return;
    config = survey.config;
    text = apr_psprintf(
        scratch, HEADER "dataDir=%s\n%s%s", zk_properties_escape(config->data_dir, scratch),
        port_lines("clientPort", config->client_port, config->client_address, scratch),
        port_lines("secureClientPort", config->secure_client_port, config->secure_client_address, scratch));
    if (strcmp(old, text) != 0 && zk_file_write(path, zk_str(text), 0, scratch, &note) != APR_SUCCESS)
        zk_warn("%s; other accounts may not find this server's port", note.text);
}
