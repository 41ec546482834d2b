/* cluster_settings.c -- finds the settings that a new server of a pseudo-cluster takes over from the others.
 *
 * Without them it would be the one server that asks for no login, or writes no audit log. */
#include "zkserver/pseudo_cluster/cluster.h"

#include <string.h>
#include <apr_fnmatch.h>
#include <apr_hash.h>
#include <apr_strings.h>

/* The new server gets these from `pseudo-cluster add` and `join`. */
static const char *const written_keys[] = {
    "dataDir",  "clientPort", "admin.serverPort", "server.*",          "group.*",
    "weight.*", "peerType",   "tickTime",         "initLimit",         "syncLimit",
    "dynamicConfigFile",      "reconfigEnabled",  "standaloneEnabled", "DigestAuthenticationProvider.superDigest",
    NULL};

/* No two servers of a machine can have the same value. */
static const char *const own_keys[] = {"*Port", "dataLogDir", "audit.file", NULL};

static bool is_among(const char *key, const char *const *patterns)
{
    while (*patterns != NULL && apr_fnmatch(*patterns, key, 0) != APR_SUCCESS)
        patterns++;
    return *patterns != NULL;
}

static const apr_array_header_t *entries_of(const zk_cluster_t *cluster, int i)
{
    return APR_ARRAY_IDX(cluster->members, i, zk_cluster_member_t).instance->survey.config->entries;
}

static bool is_shared(const zk_cluster_t *cluster, const zk_property_t *entry)
{
    for (int i = 0; i < cluster->members->nelts; i++) {
        const char *value = zk_instance_entry(entries_of(cluster, i), entry->key);

        if (value == NULL || strcmp(value, entry->value) != 0)
            return false;
    }
    return !is_among(entry->key, own_keys) && strpbrk(entry->value, "\r\n") == NULL;
}

zk_cluster_settings_t zk_cluster_settings(const zk_cluster_t *cluster, apr_pool_t *pool)
{
    zk_cluster_settings_t settings = {"", ""};
    apr_hash_t *seen = apr_hash_make(pool);

    for (int i = 0; i < cluster->members->nelts; i++) {
        const apr_array_header_t *entries = entries_of(cluster, i);

        for (int j = 0; j < entries->nelts; j++) {
            const zk_property_t *entry = &APR_ARRAY_IDX(entries, j, zk_property_t);

            if (entry->value[0] == '\0' || is_among(entry->key, written_keys) ||
                apr_hash_get(seen, entry->key, APR_HASH_KEY_STRING) != NULL)
                continue;
            apr_hash_set(seen, entry->key, APR_HASH_KEY_STRING, entry);
            if (is_shared(cluster, entry))
                settings.lines = apr_pstrcat(pool, settings.lines, zk_properties_escape(entry->key, pool), "=",
                                             zk_properties_escape(entry->value, pool), "\n", NULL);
            else if (strcmp(entry->key, "clientPortAddress") == 0) /* without it, the server would be open to all */
                settings.lines = apr_pstrcat(pool, settings.lines, ZK_CLUSTER_LOOPBACK_LINE, NULL);
            else
                settings.left_out =
                    apr_pstrcat(pool, settings.left_out, *settings.left_out != '\0' ? ", " : "", entry->key, NULL);
        }
    }
    return settings;
}
