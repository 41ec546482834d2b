/* print.c -- prints a configuration for the four-letter word conf.
 *
 * Facts: ZooKeeperServer.dumpConf, QuorumPeer.dumpConf and the replies captured from running
 * servers.
 */
#include "config/config_internal.h"

#include <inttypes.h>
#include <string.h>
#include <apr_file_info.h>
#include <apr_strings.h>

/* Print DIRECTORY/version-2 with the system's separator. */
static void print_version_dir(const char *key, const char *directory, zk_buffer_t *out)
{
    const char *separator = strchr(directory, '\\') != NULL ? "\\" : "/";
    size_t size = strlen(directory);

    if (size > 0 && (directory[size - 1] == '/' || directory[size - 1] == '\\'))
        separator = "";
    zk_buffer_printf(out, "%s=%s%sversion-2\n", key, directory, separator);
}

static void print_ports(const zk_member_t *me, bool election, zk_buffer_t *out)
{
    int32_t i;

    zk_buffer_printf(out, "%s=", election ? "electionPort" : "quorumPort");
    for (i = 0; me != NULL && i < me->addresses_count; i++)
        zk_buffer_printf(out, "%s%d", i > 0 ? "|" : "",
                         election ? me->addresses[i].election_port : me->addresses[i].quorum_port);
    zk_buffer_printf(out, "\n");
}

void zk_config_print(const zk_config_t *config, const zk_config_facts_t *facts, zk_buffer_t *out)
{
    const zk_server_list_t *servers = facts->servers != NULL ? facts->servers : config->servers;
    const zk_member_t *me;

    zk_buffer_printf(out, "clientPort=%" PRId32 "\nsecureClientPort=%" PRId32 "\n",
                     facts->client_port, facts->secure_client_port);
    print_version_dir("dataDir", config->data_dir_absolute, out);
    zk_buffer_printf(out, "dataDirSize=%" PRId64 "\n", facts->data_dir_bytes);
    print_version_dir("dataLogDir", config->data_log_dir_absolute, out);
    zk_buffer_printf(out, "dataLogSize=%" PRId64 "\n", facts->data_log_dir_bytes);
    zk_buffer_printf(out,
                     "tickTime=%" PRId32 "\nmaxClientCnxns=%" PRId32 "\nminSessionTimeout=%" PRId32
                     "\nmaxSessionTimeout=%" PRId32 "\nclientPortListenBacklog=%" PRId32
                     "\nserverId=%" PRId64 "\n",
                     config->tick_ms, config->connections_per_ip_max,
                     config->session_timeout_min_ms, config->session_timeout_max_ms,
                     config->listen_backlog, facts->server_id);
    if (!config->distributed)
        return;
    me = zk_server_list_find(servers, config->server_id);
    zk_buffer_printf(out, "initLimit=%" PRId32 "\nsyncLimit=%" PRId32 "\nelectionAlg=%" PRId32 "\n",
                     config->init_limit_ticks, config->sync_limit_ticks,
                     config->election_algorithm);
    print_ports(me, true, out);
    print_ports(me, false, out);
    zk_buffer_printf(out, "peerType=%d\n", me != NULL && me->is_observer ? 1 : 0);
    if (facts->read_only)
        return;
    zk_buffer_printf(out, "membership: \n");
    zk_write_raw(out, servers->text.data, zk_str_size(servers->text));
}

bool zk_config_allows_word(const zk_config_t *config, const char *word)
{
    const char *at = config->fourlw_words;

    if (strcmp(word, "srvr") == 0 || (strcmp(word, "isro") == 0 && config->read_only_mode))
        return true;
    while (*at != '\0') {
        size_t size = strcspn(at, ",");
        const char *start = at;
        const char *end = at + size;

        while (start < end && (unsigned char)*start <= 0x20)
            start++;
        while (end > start && (unsigned char)end[-1] <= 0x20)
            end--;
        if ((end - start == 1 && *start == '*') ||
            ((size_t)(end - start) == strlen(word) && memcmp(start, word, strlen(word)) == 0))
            return true;
        at += size + (at[size] == ',' ? 1 : 0);
    }
    return false;
}

const char *zk_config_describe_ports(const zk_config_t *config, apr_pool_t *pool)
{
    if (config->secure_client_port < 0)
        return apr_psprintf(pool, "client port %" PRId32, config->client_port);
    if (config->client_port < 0)
        return apr_psprintf(pool, "client port %" PRId32 " (TLS)", config->secure_client_port);
    return apr_psprintf(pool, "client ports %" PRId32 " and %" PRId32 " (TLS)", config->client_port,
                        config->secure_client_port);
}

void zk_config_check_whitelist(zk_config_t *config)
{
    static const char words[] = ",*,conf,cons,crst,dirs,dump,envi,gtmk,hash,isro,mntr,ruok,srst,srvr,stat,stmk,wchc,"
                                "wchp,wchs,,";
    const apr_array_header_t *entries = zk_value_split(config->fourlw_words, ',', config->pool);

    for (int i = 0; i < entries->nelts; i++) {
        const char *entry = zk_value_trim(APR_ARRAY_IDX(entries, i, const char *), config->pool);

        if (strstr(words, apr_pstrcat(config->pool, ",", entry, ",", NULL)) == NULL)
            zk_config_say(config, ZK_LOG_WARN,
                          "4lw.commands.whitelist: '%s' is not a command, and enables nothing. Write * or a list such "
                          "as ruok,mntr in lower case, without quotes or a comment",
                          entry);
    }
}
