/* roles.h -- selects the key store and the trust store for accepting and for connecting.
 *
 * A store of a role replaces the shared store as a whole, with its type and password, if its location is set.
 *
 * Facts: the description of upstream's pull request 2429 (ZOOKEEPER-5070). */
#ifndef ZK_TLS_ROLES_H
#define ZK_TLS_ROLES_H

#include "tls/tls.h"

/* The store with the certificate that ROLE presents. */
static inline const zk_tls_store_t *zk_tls_key_store(const zk_tls_settings_t *settings, zk_tls_role_t role)
{
    return role == ZK_TLS_AS_CLIENT && settings->client_key.path != NULL ? &settings->client_key : &settings->key;
}

/* The store with which ROLE verifies its peers. */
static inline const zk_tls_store_t *zk_tls_trust_store(const zk_tls_settings_t *settings, zk_tls_role_t role)
{
    return role == ZK_TLS_AS_SERVER && settings->server_trust.path != NULL ? &settings->server_trust : &settings->trust;
}

/* The name of ROLE's key store in the settings, after the prefix. */
static inline const char *zk_tls_key_name(const zk_tls_settings_t *settings, zk_tls_role_t role)
{
    return settings->is_client_key || zk_tls_key_store(settings, role) != &settings->key ? "client.keyStore"
                                                                                         : "keyStore";
}

/* The name of ROLE's trust store in the settings, after the prefix. */
static inline const char *zk_tls_trust_name(const zk_tls_settings_t *settings, zk_tls_role_t role)
{
    return zk_tls_trust_store(settings, role) != &settings->trust ? "server.trustStore" : "trustStore";
}

/* The role of ROLE's peers. */
static inline zk_tls_role_t zk_tls_peer_role(zk_tls_role_t role)
{
    return role == ZK_TLS_AS_SERVER ? ZK_TLS_AS_CLIENT : ZK_TLS_AS_SERVER;
}

#endif
