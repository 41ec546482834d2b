/* login.h -- creates handles that log in by SASL, without the types of Cyrus SASL.
 *
 * Paddock's own, and the same on every system; it works with ZooKeeper's servers too.  As the user of the program:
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

/* zookeeper_init2 with LOGIN on every connection, before anything else is sent; over TLS unless CERT, which is as in
 * zookeeper_init_ssl, is NULL.  If a login fails, the state is ZOO_AUTH_FAILED_STATE and the log has the reason.
 * Returns NULL with errno EINVAL, and the reason in the log, if LOGIN or CERT cannot be used. */
ZOOAPI zhandle_t *paddock_init_login(const char *host, const char *cert, watcher_fn fn,
                                     int recv_timeout, const clientid_t *clientid, void *context,
                                     int flags, log_callback_fn log_callback,
                                     const paddock_login_t *login);

#ifdef __cplusplus
}
#endif

#endif
