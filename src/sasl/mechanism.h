/* mechanism.h -- private to sasl/: what a mechanism does for acceptor.c.
 *
 *   digest_md5.c   DIGEST-MD5, by the users of a JAAS file
 *   scram.c        SCRAM-SHA-256, the same users
 *   gssapi.c       GSSAPI, by a Kerberos key; gssapi_none.c in builds without it */
#ifndef ZK_SASL_MECHANISM_H
#define ZK_SASL_MECHANISM_H

#include <stdatomic.h>
#include <apr_thread_mutex.h>

#include "base/buffer.h"
#include "sasl/acceptor.h"

typedef struct zk_sasl_mechanism {
    const char *name;
    size_t token_bytes_max;
    bool is_slow;
    /* Can this build and this system do it?  If not, NOTE says what is missing. */
    bool (*can)(zk_note_t *note);
    /* Set ACCEPTOR->shared, which all logins share. */
    apr_status_t (*prepare)(zk_sasl_acceptor_t *acceptor, zk_note_t *note);
    /* Return the state of one login, NULL for a failure that the first step reports. */
    void *(*begin)(const zk_sasl_acceptor_t *acceptor);
    /* As zk_sasl_accept_step; the answer is put into LOGIN->token, and a complete login ends with
     * zk_sasl_accept_prove. */
    apr_status_t (*step)(zk_sasl_accept_t *login, zk_str_t received, zk_note_t *note);
    void (*end)(void *state);
} zk_sasl_mechanism_t;

extern const zk_sasl_mechanism_t zk_sasl_mechanism_digest_md5;
extern const zk_sasl_mechanism_t zk_sasl_mechanism_scram;
extern const zk_sasl_mechanism_t zk_sasl_mechanism_gssapi;

/* What new logins use instead of an acceptor. */
typedef struct zk_sasl_renewal {
    apr_thread_mutex_t *lock;
    zk_sasl_acceptor_t *newest; /* NULL: the acceptor itself */
    int64_t count;              /* of renewals */
    _Atomic int64_t wrong_passwords; /* across all renewals */
} zk_sasl_renewal_t;

struct zk_sasl_acceptor {
    const zk_sasl_mechanism_t *mechanism;
    const zk_sasl_credentials_t *credentials;
    const char *service, *realm, *cache_dir;
    const char *cache_path; /* the replay cache, if the mechanism keeps one in `cache_dir` */
    void *shared; /* belongs to the mechanism */
    zk_sasl_renewal_t *renewal;
    int logins; /* of one that is used instead of another; under the lock of that */
    apr_pool_t *pool;
};

struct zk_sasl_accept {
    const zk_sasl_acceptor_t *acceptor; /* whose users and keys count */
    const zk_sasl_acceptor_t *first;    /* with which it was begun */
    void *state;                        /* belongs to the mechanism */
    zk_buffer_t token;                  /* the answer to the last token */
    bool has_no_token;                  /* that answer is null */
    bool is_over;                       /* proved or refused */
    char *name, *wanted;
};

/* The other side of LOGIN has proved that it is NAME, and asked to be WANTED ("": nobody else). */
void zk_sasl_accept_prove(zk_sasl_accept_t *login, zk_str_t name, zk_str_t wanted);

/* The other side of LOGIN does not have the password of USER.  Counts that, fills NOTE, and returns the failure. */
apr_status_t zk_sasl_accept_deny(const zk_sasl_accept_t *login, zk_str_t user, zk_note_t *note);

/* The password of user NAME; not set: there is no such user. */
zk_secret_t zk_sasl_acceptor_password(const zk_sasl_acceptor_t *acceptor, zk_str_t name);

#endif
