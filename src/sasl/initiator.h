/* initiator.h -- proves to a server who we are, by SASL.
 *
 * An initiator holds our credentials.  Each connection needs a login of its own: the caller sends the first token,
 * and then one token for each that it receives, until there is none to send.
 *
 *   zk_sasl_login_begin -> TOKEN -> to the server -> its answer -> zk_sasl_login_step -> TOKEN ...
 *                                                                                     -> null: proved
 *
 * Nothing is negotiated: both sides have to be configured for the same mechanism.  With Kerberos a call may ask a
 * key distribution centre, and waits for its answer.
 *
 * Facts: upstream ZooKeeperSaslClient.java, SaslQuorumAuthLearner.java, zk_sasl.c. */
#ifndef ZK_SASL_INITIATOR_H
#define ZK_SASL_INITIATOR_H

#include "base/bytes.h"
#include "base/status.h"

/* The names by which ZooKeeper's servers know themselves in DIGEST-MD5, whatever their host is. */
#define ZK_SASL_SERVICE "zookeeper"
#define ZK_SASL_DIGEST_HOST "zk-sasl-md5"
#define ZK_SASL_QUORUM_SERVICE "zookeeper-quorum"
#define ZK_SASL_QUORUM_DIGEST_HOST "zk-quorum-sasl-md5"

typedef struct zk_sasl_initiator zk_sasl_initiator_t;
typedef struct zk_sasl_login zk_sasl_login_t;

typedef struct zk_sasl_initiator_settings {
    const char *mechanism; /* "DIGEST-MD5", "SCRAM-SHA-256", "GSSAPI" */
    const char *
        service; /* of the server: ZK_SASL_SERVICE; with Kerberos the first part of its principal */
    const char *host; /* of the server; NULL: that of zk_sasl_login_begin */
    const char
        *user; /* our name; with Kerberos our principal with its realm, NULL: that of the ticket */
    const char *password; /* not with Kerberos */
    /* Kerberos: take tickets from that file, or get them with the keys of this one; both NULL: the user's tickets. */
    const char *ticket_cache, *key_table;
    bool wants_canonical_host; /* Kerberos without HOST: see that field of the initiator */
    /* An array of sasl_callback_t that is asked instead of USER and PASSWORD; it must live as long as the
     * initiator.  NULL: none. */
    const void *callbacks;
} zk_sasl_initiator_settings_t;

/* Copy SETTINGS.  ZK_E_UNSUPPORTED: this build or this system lacks the mechanism; NOTE says what
 * helps.  An initiator may be used by several threads at the same time. */
apr_status_t zk_sasl_initiator_create(zk_sasl_initiator_t **initiator,
                                      const zk_sasl_initiator_settings_t *settings,
                                      zk_note_t *note);

/* Make an initiator whose credentials can be exchanged: at first it uses FIRST, which then belongs to it. */
apr_status_t zk_sasl_initiator_renewable(zk_sasl_initiator_t **initiator,
                                         zk_sasl_initiator_t *first);
/* Let new logins with INITIATOR, which the function above has made, use RENEWED, which then belongs to it. */
void zk_sasl_initiator_renew(zk_sasl_initiator_t *initiator, zk_sasl_initiator_t *renewed);

/* Both begin with their functions, so that a program which never logs in needs no library for it: only
 * zk_sasl_initiator_create has to be linked. */
struct zk_sasl_initiator {
    apr_status_t (*begin)(zk_sasl_login_t **login, const zk_sasl_initiator_t *initiator,
                          const char *host, zk_str_t *token, zk_note_t *note);
    void (*destroy)(zk_sasl_initiator_t *initiator);
    bool
        wants_canonical_host; /* the caller begins with the name that reverse DNS gives the server */
};

struct zk_sasl_login {
    apr_status_t (*step)(zk_sasl_login_t *login, zk_str_t received, zk_str_t *token,
                         zk_note_t *note);
    void (*end)(zk_sasl_login_t *login);
};

/* No login may be left.  NULL is allowed. */
static inline void zk_sasl_initiator_destroy(zk_sasl_initiator_t *initiator)
{
    if (initiator != NULL)
        initiator->destroy(initiator);
}

/* Begin to log in to the server HOST, its name as configured.  TOKEN, valid until the next call for this login, is to
 * be sent even if it is empty. */
static inline apr_status_t zk_sasl_login_begin(zk_sasl_login_t **login,
                                               const zk_sasl_initiator_t *initiator,
                                               const char *host, zk_str_t *token, zk_note_t *note)
{
    *login = NULL;
    *token = ZK_STR_NULL;
    return initiator->begin(login, initiator, host, token, note);
}

/* The server has answered with RECEIVED, which may be null: TOKEN is to be sent next, or is null when the login is
 * complete and the server has proved that it knows us.  On failure NOTE has the cause. */
static inline apr_status_t zk_sasl_login_step(zk_sasl_login_t *login, zk_str_t received,
                                              zk_str_t *token, zk_note_t *note)
{
    *token = ZK_STR_NULL;
    return login->step(login, received, token, note);
}

/* Free LOGIN, complete or not.  NULL is allowed. */
static inline void zk_sasl_login_end(zk_sasl_login_t *login)
{
    if (login != NULL)
        login->end(login);
}

#endif
