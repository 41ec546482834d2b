/* logins.c -- lets new logins use a JAAS file that has changed since the start.
 *
 * The file is read as at the start, into a copy of the configuration with a pool of its own; its users and keys then
 * take the place of the former ones.  Whatever the rest of the server was told at its start has to stay: the
 * mechanisms, whether clients and servers log in at all, and the names of Kerberos that servers expect. */
#include "config/config_internal.h"

#include <string.h>
#include <apr_file_info.h>
#include <apr_strings.h>

#include "sasl/credentials.h"

void zk_config_stamp_take(zk_config_stamp_t *stamp, const char *path, apr_pool_t *scratch)
{
    apr_finfo_t info;
    apr_status_t rv;

    memset(stamp, 0, sizeof(*stamp));
    path = zk_jaas_location_path(path);
    rv = apr_stat(&info, path, APR_FINFO_IDENT | APR_FINFO_SIZE | APR_FINFO_MTIME, scratch);
    if (rv != APR_SUCCESS && rv != APR_INCOMPLETE)
        return;
    if ((info.valid & APR_FINFO_IDENT) == APR_FINFO_IDENT) {
        stamp->device = info.device;
        stamp->inode = info.inode;
    }
    stamp->size = info.size;
    stamp->changed = info.mtime;
}

static bool is_equal(const zk_config_stamp_t *left, const zk_config_stamp_t *right)
{
    return left->device == right->device && left->inode == right->inode &&
           left->size == right->size && left->changed == right->changed;
}

/* A copy of CONFIG without what was made of the JAAS file, in a pool of its own. */
static zk_config_t *copy_config(const zk_config_t *config)
{
    apr_pool_t *pool;
    zk_config_t *copy;

    ZK_ASSERT(apr_pool_create_unmanaged_ex(&pool, zk_pool_abort, NULL) == APR_SUCCESS);
    copy = apr_pmemdup(pool, config, sizeof(*config));
    copy->pool = pool;
    copy->messages = apr_array_make(pool, 4, sizeof(zk_config_message_t));
    copy->jaas = NULL;
    copy->sasl_credentials = NULL;
    copy->digest_users = NULL;
    copy->sasl_acceptor = copy->quorum_acceptor = NULL;
    copy->quorum_initiator = NULL;
    copy->quorum_realm = NULL;
    memset(copy->quorum_services, 0, sizeof(copy->quorum_services));
    return copy;
}

static bool is_same_text(const char *left, const char *right)
{
    return left == NULL || right == NULL ? left == right : strcmp(left, right) == 0;
}

/* Do both accept no logins, or logins by the same mechanism? */
static bool is_same_mechanism(const zk_sasl_acceptor_t *left, const zk_sasl_acceptor_t *right)
{
    return left == NULL || right == NULL
               ? left == right
               : strcmp(zk_sasl_acceptor_mechanism(left), zk_sasl_acceptor_mechanism(right)) == 0;
}

static apr_status_t read_for_clients(zk_config_t *copy, const zk_config_t *config, zk_note_t *note)
{
    apr_status_t rv = zk_config_open_sasl(copy, config->file, note);

    if (rv == APR_SUCCESS && !is_same_mechanism(copy->sasl_acceptor, config->sasl_acceptor))
        return zk_note(note, ZK_E_CONFIG,
                       "another mechanism for clients, or their first section, needs a restart");
    return rv == APR_SUCCESS && zk_config_takes_jaas_users(copy) ? zk_config_open_digest_users(copy, config->file, note)
                                                                 : rv;
}

static apr_status_t read_for_servers(zk_config_t *copy, const zk_config_t *config, zk_note_t *note)
{
    apr_status_t rv;
    bool is_same;

    if (!zk_config_has_quorum_sasl(config))
        return APR_SUCCESS;
    rv = zk_config_read_jaas(copy, note);
    if (rv == APR_SUCCESS)
        rv = zk_config_open_quorum_sasl(copy, note);
    is_same = rv == APR_SUCCESS &&
              is_same_mechanism(copy->quorum_acceptor, config->quorum_acceptor) &&
              copy->quorum_initiator_waits == config->quorum_initiator_waits &&
              is_same_text(copy->quorum_realm, config->quorum_realm);
    for (size_t i = 0; i < sizeof(copy->quorum_services) / sizeof(copy->quorum_services[0]); i++)
        is_same = is_same && is_same_text(copy->quorum_services[i], config->quorum_services[i]);
    if (rv == APR_SUCCESS && !is_same)
        return zk_note(note, ZK_E_CONFIG,
                       "another mechanism, service or realm between servers needs a restart");
    return rv;
}

/* Let new logins use what CLIENTS and SERVERS were read for; their pools are freed, at once or by what uses them. */
static void renew(const zk_config_t *config, zk_config_t *clients, zk_config_t *servers)
{
    zk_config_adopt_digest_users(config, clients);
    if (servers->quorum_initiator != NULL)
        zk_sasl_initiator_renew(config->quorum_initiator, zk_config_take_initiator(servers));
    if (servers->quorum_acceptor != NULL)
        zk_sasl_acceptor_renew(config->quorum_acceptor, servers->quorum_acceptor);
    else
        apr_pool_destroy(servers->pool);
    if (clients->sasl_acceptor != NULL)
        zk_sasl_acceptor_renew(config->sasl_acceptor, clients->sasl_acceptor);
    else
        apr_pool_destroy(clients->pool);
}

apr_status_t zk_config_renew_logins(const zk_config_t *config, zk_config_stamp_t *stamp,
                                    bool *has_changed, zk_note_t *note)
{
    zk_config_stamp_t present;
    apr_pool_t *scratch;
    zk_config_t *clients;
    zk_config_t *servers;
    apr_status_t rv;

    ZK_ASSERT(apr_pool_create_unmanaged_ex(&scratch, zk_pool_abort, NULL) == APR_SUCCESS);
    zk_config_stamp_take(&present, config->jaas_file, scratch);
    apr_pool_destroy(scratch);
    *has_changed = !is_equal(stamp, &present);
    if (!*has_changed)
        return APR_SUCCESS;
    *stamp = present;
    clients = copy_config(config);
    servers = copy_config(config);
    rv = read_for_clients(clients, config, note);
    if (rv == APR_SUCCESS)
        rv = read_for_servers(servers, config, note);
    if (rv == APR_SUCCESS) {
        renew(config, clients, servers);
        return APR_SUCCESS;
    }
    apr_pool_destroy(clients->pool);
    apr_pool_destroy(servers->pool);
    return rv;
}
