/* upgrade_steps.c -- points out the upgrade steps of the changelog that affect a configuration.
 *
 * Each release replaces the table.  A data directory does not record the release that wrote it, so a step is shown
 * until its setting is made.  A step that affects every default configuration is shown only if Paddock has used the
 * data directory. */
#include "zkserver/control/upgrade_steps.h"

#include <string.h>
#include <apr_strings.h>

#include "base/file.h"
#include "base/host.h"
#include "cli/output.h"
#include "server/settings.h"
#include "store/datadir.h"

static bool is_unset(const zk_config_t *config, const char *key)
{
    return zk_config_text(config, key) == NULL;
}

static bool has_paddock_data(const zk_config_t *config, apr_pool_t *scratch)
{
    zk_store_options_t options;
    zk_store_t *store;

    zk_settings_store(&options, config);
    zk_store_describe(&store, &options, scratch);
    return zk_file_exists(apr_pstrcat(scratch, zk_store_snapshot_dir(store), "/" ZK_STORE_LOCK_NAME, NULL), scratch);
}

void zk_upgrade_steps_print(const zk_config_t *config, FILE *out, apr_pool_t *scratch)
{
    const bool has_data = has_paddock_data(config, scratch);
    const struct {
        bool applies;
        const char *text;
    } steps[] = {
        {has_data && is_unset(config, "feed.enabled"),
         "only the superuser can read the change feed and the history. If other clients must read them, set "
         "feed.enabled=true on all servers."},
        {!is_unset(config, "feed.enabled") && !config->feed_enabled,
         "the superuser can read the change feed and the history even with feed.enabled=false."},
        {has_data && config->super_digest == NULL && config->x509_super_user == NULL &&
             zk_config_sasl_supers(config, scratch)[0] == NULL,
         "only the superuser can run commands such as sessions, kick and drain. To run them from another machine or "
         "account, configure a superuser."},
        {has_data && zk_settings_spares_history(config),
         "the data directory keeps up to 1 GiB of older history. If its volume has a quota below 2 GiB that df "
         "does not show, set autopurge.snapRetainCount=3."},
        {!is_unset(config, "maintenance.trustLocal"),
         "maintenance.trustLocal has no effect. Remove it after the upgrade."},
        {config->enforce_auth_enabled && is_unset(config, "4lw.commands.whitelist"),
         "clients must authenticate, so the only four-letter words are srvr, ruok and isro. If you monitor with mntr, "
         "stat or conf, list them with those three in 4lw.commands.whitelist."},
        {config->admin_enabled && !zk_host_is_loopback(config->admin_address) &&
             is_unset(config, "admin.console.enabled"),
         "the console is disabled, because admin.serverAddress is not a loopback address. To keep it, set "
         "admin.console.enabled=true."},
        {config->ipv4_only,
         "java.net.preferIPv4Stack now applies. If clients or members connect over IPv6, remove it."},
        {strcmp(config->ipv6_addresses, "false") != 0,
         "java.net.preferIPv6Addresses now applies. Remove it if the server must listen on the IPv4 address of a "
         "hostname."}};

    for (size_t i = 0; i < sizeof(steps) / sizeof(steps[0]); i++)
        if (steps[i].applies)
            fprintf(out, "note: if you upgrade from 0.7.0: %s\n", steps[i].text);
}
