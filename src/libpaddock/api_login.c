/* api_login.c -- creates handles that log in by SASL, for the call of paddock/login.h. */
#include "libpaddock/session.h"

#include <errno.h>
#include <string.h>

#include <paddock/login.h>
#include <zookeeper/zookeeper_log.h>

#include "sasl/credentials.h"

static apr_status_t make_initiator(zk_sasl_initiator_t **initiator, const paddock_login_t *login,
                                   zk_note_t *note)
{
    zk_sasl_initiator_settings_t settings;
    bool is_kerberos;

    if (login == NULL || login->mechanism == NULL)
        return zk_note(note, ZK_E_USAGE, "a mechanism is needed");
    is_kerberos = strcmp(login->mechanism, ZK_SASL_GSSAPI) == 0;
    if (is_kerberos && (login->user != NULL || login->password != NULL))
        return zk_note(note, ZK_E_USAGE,
                       "Kerberos logs in as the user who runs the program, so user and password "
                       "have to be NULL");
    settings = (zk_sasl_initiator_settings_t){
        .mechanism = login->mechanism,
        .service = login->service != NULL ? login->service : ZK_SASL_SERVICE,
        .host = login->host != NULL || is_kerberos ? login->host : ZK_SASL_DIGEST_HOST,
        .user = login->user,
        .password = login->password};
    return zk_sasl_initiator_create(initiator, &settings, note);
}

zhandle_t *paddock_init_login(const char *host, const char *cert, watcher_fn fn, int recv_timeout,
                              const clientid_t *clientid, void *context, int flags,
                              log_callback_fn log_callback, const paddock_login_t *login)
{
    zk_api_target_t target = {
        .host = host, .clientid = clientid, .timeout_ms = recv_timeout, .flags = flags};
    zk_note_t note = {""};

    zk_api_init_library();
    if (make_initiator(&target.initiator, login, &note) != APR_SUCCESS) {
        LOG_ERROR(log_callback, "cannot log in by SASL: %s", note.text);
        errno = EINVAL;
        return NULL;
    }
    if (cert != NULL && !zk_api_read_cert(&target.tls, cert, flags, log_callback)) {
        zk_sasl_initiator_destroy(target.initiator);
        errno = EINVAL;
        return NULL;
    }
    return zk_api_create(&target, fn, context, log_callback);
}
