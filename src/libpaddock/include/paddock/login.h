/* login.h -- creates handles that log in by SASL, without the types of Cyrus SASL.
 *
 * A portable Paddock extension that also works with ZooKeeper servers.  To use the current user's Kerberos ticket:
 *
 *     paddock_login_t login = {"GSSAPI", NULL, NULL, NULL, NULL};
 *     zhandle_t *zh = paddock_init_login("zk1.example.org:2181", NULL, on_event, 30000, NULL, NULL, 0, NULL, &login);
 */
#ifndef PADDOCK_LOGIN_H
#define PADDOCK_LOGIN_H

#include <zookeeper/zookeeper.h>

#ifdef __cplusplus
extern "C" {
#endif

/* How to log in.  The strings are UTF-8, and are copied. */
typedef struct paddock_login {
    /* "DIGEST-MD5", "SCRAM-SHA-256", or "GSSAPI": Kerberos with the account on Windows, elsewhere with the tickets
     * of kinit. */
    const char *mechanism;
    const char *user, *password; /* both NULL with Kerberos */
    const char *service; /* Kerberos: the first part of the server's principal; NULL: "zookeeper" */
    const char *host;    /* its second part; NULL: the server's name in HOST */
} paddock_login_t;

/* Like zookeeper_init2, but each connection first authenticates with LOGIN.  Unless CERT is NULL, it enables TLS as
 * in zookeeper_init_ssl.  If authentication fails, the state becomes ZOO_AUTH_FAILED_STATE.  If LOGIN or CERT is
 * invalid, returns NULL with errno EINVAL.  Both failures are logged. */
ZOOAPI zhandle_t *paddock_init_login(const char *host, const char *cert, watcher_fn fn,
                                     int recv_timeout, const clientid_t *clientid, void *context,
                                     int flags, log_callback_fn log_callback,
                                     const paddock_login_t *login);

#ifdef __cplusplus
}
#endif

#endif
