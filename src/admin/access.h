/* access.h -- decides who may see or change znodes over HTTP.
 *
 * Whoever does has to show what the client ports ask of every client: a certificate, a login.  Beside the console, a
 * request says who asks in its header `Authorization`, in one of these forms:
 *
 *   digest USER:PASSWORD     as in an auth packet
 *   sasl USER:PASSWORD       a user of the JAAS file
 *   x509                     the certificate of the TLS connection
 *   ip                       the address of the client
 *
 * To read or replace the whole tree, that identity alone needs all five permissions on the root.
 *
 * Facts: upstream Commands.java (handleAuthentication, handleAuthorization). */
#ifndef ZK_ADMIN_ACCESS_H
#define ZK_ADMIN_ACCESS_H

#include <stdatomic.h>

#include "auth/admission.h"
#include "base/log_limit.h"
#include "http/http.h"
#include "replica/replica.h"
#include "sasl/acceptor.h"
#include "sasl/initiator.h"

/* ---- what the client ports ask; any thread ---- */

/* Wrong passwords in the header `Authorization`. */
typedef struct zk_access_failures {
    _Atomic int64_t digest_count; /* the acceptor counts those of SASL */
    zk_log_limit_t log_limit;
} zk_access_failures_t;

typedef struct zk_access_rules {
    zk_auth_config_t auth;
    atomic_int certified;               /* a zk_certified_t; a reconfig can change it */
    const zk_sasl_acceptor_t *acceptor; /* NULL: clients do not log in by SASL with passwords */
    const char *mechanism;              /* of that */
    const char *allowed_words;          /* of dump, wchc and wchp, those in 4lw.commands.whitelist */
    zk_access_failures_t *failures;
} zk_access_rules_t;

/* Do the client ports require a certificate from the sender of EXCHANGE? */
bool zk_access_needs_certificate(const zk_access_rules_t *rules, const zk_http_exchange_t *exchange);

/* The subject of the certificate of EXCHANGE; NULL: it has none, or this server has no scheme `x509`. */
const char *zk_access_subject(const zk_access_rules_t *rules, const zk_http_exchange_t *exchange);

/* Would a client port serve who has sent EXCHANGE, after a login of SCHEME (NULL: none)?  The status of HTTP with which
 * to refuse it, and in *ERROR the reason; 0: yes. */
int zk_access_check(const zk_access_rules_t *rules, const zk_http_exchange_t *exchange,
                    const char *scheme, const char **error);

/* The same with the login in its header `Authorization`.  A wrong password is counted and logged here. */
int zk_access_admit(const zk_access_rules_t *rules, const zk_http_exchange_t *exchange,
                    const char **error);

/* Would the server accept CREDENTIAL, which is USER:PASSWORD, for SCHEME now?  A SASL password is expensive to check,
 * so *CHECKED, which starts at -1, remembers the version of the users that last accepted it. */
bool zk_access_accepts(const zk_access_rules_t *rules, const char *scheme, const char *credential, int64_t *checked);

/* Make the client's side of a login by SASL with CREDENTIAL, which is USER:PASSWORD; NULL: there can be none. */
zk_sasl_initiator_t *zk_access_initiator(const zk_access_rules_t *rules, zk_str_t credential);

/* ---- the whole tree; the main thread ---- */

typedef struct zk_access_claim {
    const char *authorization; /* the header; NULL: none */
    const char *address;       /* of the client */
    const char *subject;       /* of its certificate; NULL: none */
} zk_access_claim_t;

/* The status of HTTP with which to refuse CLAIM, and in *ERROR the reason; 0: it is granted.  Its request must have
 * passed zk_access_admit. */
int zk_access_refuse(zk_replica_t *replica, const zk_access_claim_t *claim, const char **error);

/* Is CLAIM, which was granted, the superuser's? */
bool zk_access_is_super(const zk_replica_t *replica, const zk_access_claim_t *claim);

/* The name of the identity that CLAIM, which was granted, has proved; never the password. */
zk_str_t zk_access_user(const zk_access_claim_t *claim);

#endif
