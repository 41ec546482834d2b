/* login.c -- lets servers prove to each other who they are, by SASL, before anything else passes their link.
 *
 *   long magic, int status (0: goes on, 1: success, -1: refused), buffer token
 *
 * The server that connects begins, and on the election port its initial message comes before that.  A server that
 * does not log in begins with something else; whether it is served is for the options to decide.
 *
 * With Kerberos a step may wait for a key distribution centre, so each has a thread of its own.  The login is
 * counted: one reference is the link's, one the thread's.
 *
 * Facts: upstream QuorumAuth.java, SaslQuorumAuthLearner.java, SaslQuorumAuthServer.java,
 * SaslQuorumServerCallbackHandler.java. */
#include "peer/peer_internal.h"

#include <string.h>

#include "base/log.h"
#include "base/plat.h"
#include "base/text.h"

#define MAGIC UINT64_C(0x5f2435013501edcc)

enum { GOES_ON = 0, SUCCESS = 1, REFUSED = -1 };
enum { HEAD_BYTES = 16, ROUNDS_MAX = 5 };

struct zk_peer_login {
    zk_peers_t *peers;
    char host[ZK_PEER_HOST_BYTES]; /* that we log in to; "": the other side logs in */
    zk_sasl_login_t *ours;
    zk_sasl_accept_t *theirs;
    int32_t status; /* of the last packet received */
    int rounds;
    bool is_busy; /* a thread has it */
    /* Input and result of a step. */
    zk_buffer_t received, token;
    bool received_null, token_null;
    apr_status_t rv;
    zk_note_t note;
    atomic_bool is_done;
    atomic_int references;
};

static void drop(zk_peer_login_t *login)
{
    if (atomic_fetch_sub(&login->references, 1) != 1)
        return;
    zk_sasl_login_end(login->ours);
    zk_sasl_accept_end(login->theirs);
    zk_buffer_free(&login->received);
    zk_buffer_free(&login->token);
    zk_free(login);
}

/* ---- one step, in either thread ---- */

static void step(zk_peer_login_t *login)
{
    const zk_peers_sasl_t *sasl = &login->peers->options.sasl;
    zk_str_t received = login->received_null
                            ? ZK_STR_NULL
                            : zk_buffer_str(&login->received);
    zk_str_t token = ZK_STR_NULL;

    if (login->host[0] == '\0')
        login->rv = zk_sasl_accept_step(login->theirs, received, &token, &login->note);
    else if (login->ours == NULL)
        login->rv =
            zk_sasl_login_begin(&login->ours, sasl->initiator, login->host, &token, &login->note);
    else
        login->rv = zk_sasl_login_step(login->ours, received, &token, &login->note);
    zk_buffer_clear(&login->token);
    login->token_null = zk_str_is_null(token);
    if (!login->token_null && zk_str_size(token) > 0)
        zk_buffer_append(&login->token, token.data, zk_str_size(token));
}

static void run(void *baton)
{
    zk_peer_login_t *login = baton;
    zk_peers_t *peers = login->peers;

    plat_thread_set_name("zk-peer-login");
    step(login);
    atomic_store(&login->is_done, true);
    drop(login);
    zk_net_wake(peers->net);
    atomic_fetch_sub(&peers->login_threads, 1); /* from here on PEERS may be gone */
}

/* Begin a step.  One that is quick is done on return. */
static void begin_step(zk_peer_login_t *login)
{
    const zk_peers_sasl_t *sasl = &login->peers->options.sasl;
    bool is_slow =
        login->host[0] != '\0' ? sasl->initiator_is_slow : zk_sasl_acceptor_is_slow(sasl->acceptor);
    plat_thread_t thread;

    login->is_busy = true;
    atomic_store(&login->is_done, false);
    if (!is_slow) {
        step(login);
        atomic_store(&login->is_done, true);
        return;
    }
    atomic_fetch_add(&login->references, 1);
    if (atomic_fetch_add(&login->peers->login_threads, 1) < ZK_PEER_LOGINS_MAX &&
        plat_thread_start(&thread, run, login) == APR_SUCCESS) {
        plat_thread_detach(thread);
        return;
    }
    atomic_fetch_sub(&login->peers->login_threads, 1);
    atomic_fetch_sub(&login->references, 1);
    login->rv = zk_note(&login->note, ZK_E_FULL, "too many logins are under way");
    atomic_store(&login->is_done, true);
}

/* ---- packets ---- */

static void send_packet(zk_peer_link_t *link, int32_t status, const zk_buffer_t *token)
{
    zk_write_long(&link->out, (int64_t)MAGIC);
    zk_write_int(&link->out, status);
    zk_write_int(&link->out, token != NULL ? (int32_t)zk_buffer_size(token) : -1);
    if (token != NULL)
        zk_write_raw(&link->out, zk_buffer_bytes(token), zk_buffer_size(token));
}

typedef enum scan { PARTIAL, WHOLE, FOREIGN, MALFORMED } scan_t;

/* Take the next packet from IN into LOGIN. */
static scan_t take_packet(zk_peer_login_t *login, zk_buffer_t *in)
{
    const uint8_t *data = zk_buffer_bytes(in);
    size_t size = zk_buffer_size(in);
    int32_t length;

    if (size < sizeof(int64_t))
        return PARTIAL;
    if (zk_get_u64(data) != MAGIC)
        return FOREIGN;
    if (size < HEAD_BYTES)
        return PARTIAL;
    length = (int32_t)zk_get_u32(data + 12);
    if (length < -1 || length > ZK_SASL_KERBEROS_TOKEN_BYTES_MAX)
        return MALFORMED;
    if (length > 0 && size - HEAD_BYTES < (size_t)length)
        return PARTIAL;
    login->status = (int32_t)zk_get_u32(data + 8);
    login->received_null = length < 0;
    zk_buffer_clear(&login->received);
    if (length > 0)
        zk_buffer_append(&login->received, data + HEAD_BYTES, (size_t)length);
    zk_buffer_consume(in, HEAD_BYTES + (length > 0 ? (size_t)length : 0));
    return WHOLE;
}

/* ---- results ---- */

/* What we sent is answered, or the first token is ready. */
static zk_peer_login_state_t answer_server(zk_peer_link_t *link)
{
    zk_peer_login_t *login = link->login;

    if (login->rv != APR_SUCCESS)
        return ZK_PEER_LOGIN_FAILED;
    if (login->status == SUCCESS && login->token_null)
        return ZK_PEER_LOGIN_OVER;
    if (login->status == SUCCESS || login->token_null) {
        zk_note(&login->note, APR_SUCCESS, "the two sides do not agree on when the login is over");
        return ZK_PEER_LOGIN_FAILED;
    }
    send_packet(link, GOES_ON, &login->token);
    return ZK_PEER_LOGIN_UNDER_WAY;
}

static zk_peer_login_state_t answer_client(zk_peer_link_t *link)
{
    zk_peer_login_t *login = link->login;
    const char *name = login->rv == APR_SUCCESS ? zk_sasl_accept_name(login->theirs) : NULL;
    const char *wanted = name != NULL ? zk_sasl_accept_wanted(login->theirs) : "";

    if (*wanted != '\0' && strcmp(wanted, name) != 0)
        login->rv = zk_note(&login->note, ZK_E_CONFIG, "'%s' wants to be '%s'", name, wanted);
    if (login->rv != APR_SUCCESS) {
        send_packet(link, REFUSED, NULL);
        return ZK_PEER_LOGIN_FAILED;
    }
    send_packet(link, name != NULL ? SUCCESS : GOES_ON, login->token_null ? NULL : &login->token);
    if (name == NULL)
        return ZK_PEER_LOGIN_UNDER_WAY;
    link->principal = zk_text_copy(name);
    return ZK_PEER_LOGIN_OVER;
}

/* The other side has sent something that is not a login. */
static zk_peer_login_state_t go_without(const zk_peer_link_t *link)
{
    zk_peer_login_t *login = link->login;

    if (login->host[0] == '\0' && login->rounds == 0 && !login->peers->options.sasl.is_required)
        return ZK_PEER_LOGIN_OVER;
    zk_note(&login->note, APR_SUCCESS,
            login->host[0] != '\0'
                ? "it does not answer our login by SASL: set quorum.auth.enableSasl=true there"
                : "it does not log in by SASL, and quorum.auth.serverRequireSasl is true here: set "
                  "quorum.auth.learnerRequireSasl=true there");
    return ZK_PEER_LOGIN_FAILED;
}

/* Take the next packet of the other side, and begin the step that it needs. */
static zk_peer_login_state_t take_next(zk_peer_link_t *link, zk_buffer_t *in)
{
    zk_peer_login_t *login = link->login;

    switch (take_packet(login, in)) {
    case PARTIAL:
        return ZK_PEER_LOGIN_UNDER_WAY;
    case FOREIGN:
        return go_without(link);
    case MALFORMED:
        zk_note(&login->note, APR_SUCCESS, "a token of its login has an impossible length");
        return ZK_PEER_LOGIN_FAILED;
    case WHOLE:
        break;
    }
    if (login->host[0] != '\0' && login->status == REFUSED) {
        zk_note(
            &login->note, APR_SUCCESS,
            "it refuses our login by SASL, and its log tells why; the JAAS section '%s' has our "
            "user or key",
            login->peers->options.sasl.initiator_section);
        return ZK_PEER_LOGIN_FAILED;
    }
    if (++login->rounds > ROUNDS_MAX) {
        zk_note(&login->note, APR_SUCCESS, "its login does not end");
        return ZK_PEER_LOGIN_FAILED;
    }
    begin_step(login);
    return ZK_PEER_LOGIN_UNDER_WAY;
}

/* A server whose login fails stays, as one without a login, where that is allowed. */
static zk_peer_login_state_t end_login(zk_peer_link_t *link, zk_peer_login_state_t state,
                                       int64_t sid, const char *port)
{
    zk_peer_login_t *login = link->login;

    bool is_kept = login->host[0] == '\0' && !login->peers->options.sasl.is_required;

    if (state == ZK_PEER_LOGIN_FAILED) {
        zk_peer_link_refuse(link, sid, port, is_kept, login->note.text);
        state = is_kept ? ZK_PEER_LOGIN_OVER : state;
    }
    link->login = NULL;
    drop(login);
    return state;
}

/* ---- interface ---- */

void zk_peer_login_begin(zk_peer_link_t *link, const char *host)
{
    const zk_peers_sasl_t *sasl = &link->peers->options.sasl;
    zk_peer_login_t *login;

    if (host != NULL ? sasl->initiator == NULL : sasl->acceptor == NULL)
        return;
    login = zk_calloc(1, sizeof(*login));
    atomic_init(&login->references, 1);
    atomic_init(&login->is_done, false);
    login->peers = link->peers;
    link->login = login;
    if (host == NULL) {
        login->theirs = zk_sasl_accept_begin(sasl->acceptor);
        return;
    }
    apr_cpystrn(login->host, host, sizeof(login->host));
    login->received_null = true;
    begin_step(login);
}

zk_peer_login_state_t zk_peer_login_continue(zk_peer_link_t *link, zk_buffer_t *in, int64_t sid,
                                             const char *port)
{
    zk_peer_login_t *login = link->login;
    zk_peer_login_state_t state = ZK_PEER_LOGIN_UNDER_WAY;

    if (login == NULL)
        return ZK_PEER_LOGIN_OVER;
    while (state == ZK_PEER_LOGIN_UNDER_WAY) {
        size_t left = zk_buffer_size(in);

        if (login->is_busy && !atomic_load(&login->is_done))
            return state;
        if (login->is_busy) {
            login->is_busy = false;
            state = login->host[0] != '\0' ? answer_server(link) : answer_client(link);
            continue;
        }
        state = take_next(link, in);
        if (state == ZK_PEER_LOGIN_UNDER_WAY && zk_buffer_size(in) == left)
            return state;
    }
    return end_login(link, state, sid, port);
}

bool zk_peer_login_is_awaited(const zk_peer_link_t *link)
{
    const zk_peer_login_t *login = link->login;

    return login != NULL && login->host[0] == '\0' && login->rounds == 0;
}

bool zk_peer_login_is_busy(const zk_peer_link_t *link)
{
    return link->login != NULL && link->login->is_busy;
}

void zk_peer_login_drop(zk_peer_link_t *link)
{
    if (link->login != NULL)
        drop(link->login);
    link->login = NULL;
}

void zk_peers_await_logins(zk_peers_t *peers)
{
    while (atomic_load(&peers->login_threads) > 0) /* a library ends each of them */
        apr_sleep(1000);
}
