/* session_log.c -- logs the states of a handle, in the words of upstream's library, which people
 * and programs search for.
 *
 * First come eight lines about host, system and user, unless the flags of the handle contain
 * ZOO_NO_LOG_CLIENTENV. */
#include "libpaddock/session.h"

#include <errno.h>
#include <string.h>

#include <zookeeper/zookeeper_log.h>
#include <zookeeper/zookeeper_version.h>

#include "base/host_facts.h"
#include "wire/code.h"
#include "wire/opcode.h"

/* The error that upstream's library logs as the cause of a lost connection and of an expired
 * session. */
#ifndef EHOSTDOWN
#define EHOSTDOWN ECONNRESET
#endif
#ifndef ESTALE
#define ESTALE EINVAL
#endif

static void say(zhandle_t *zh, const char *key, const char *value)
{
    zk_api_log(zh, ZOO_LOG_LEVEL_INFO, "Client environment:%s=%s", key,
               value != NULL ? value : "<NA>");
}

static void say_environment(zhandle_t *zh)
{
    zk_host_facts_t host;
    apr_pool_t *pool;

    if (logLevel < ZOO_LOG_LEVEL_INFO)
        return;
    apr_pool_create(&pool, zh->pool);
    zk_host_facts_read(&host, pool);
    say(zh, "zookeeper.version",
        "zookeeper C client " ZOO_VERSION " (libpaddock " PADDOCK_VERSION ")");
    say(zh, "host.name", host.host_name);
    say(zh, "os.name", host.os_name);
    say(zh, "os.arch", host.os_arch);
    say(zh, "os.version", host.os_version);
    say(zh, "user.name", host.user_name);
    say(zh, "user.home", host.user_home);
    say(zh, "user.dir", host.user_dir);
    apr_pool_destroy(pool);
}

void zk_api_say_begin(zhandle_t *zh, const char *host, const clientid_t *clientid, int flags)
{
    bool has_password = clientid != NULL && clientid->passwd[0] != 0;

    if ((flags & ZOO_NO_LOG_CLIENTENV) == 0)
        say_environment(zh);
    zk_api_log(zh, ZOO_LOG_LEVEL_INFO,
               "Initiating client connection, host=%s sessionTimeout=%d watcher=%p "
               "sessionId=%#llx sessionPasswd=%s context=%p flags=%d",
               host, zh->timeout_ms, (void *)(uintptr_t)zh->watcher,
               clientid == NULL ? 0 : (unsigned long long)clientid->client_id,
               has_password ? "<hidden>" : "<null>", zh->context, flags);
}

void zk_api_say_state(zhandle_t *zh, int state)
{
    unsigned long long session_id = (unsigned long long)zh->client_id.client_id;

    if (state == ZOO_CONNECTED_STATE || state == ZOO_READONLY_STATE)
        zk_api_log(zh, ZOO_LOG_LEVEL_INFO,
                   "session establishment complete on server %s, sessionId=%#llx, negotiated "
                   "timeout=%d %s",
                   zh->server, session_id, zh->timeout_ms,
                   state == ZOO_READONLY_STATE ? "(READ-ONLY mode)" : "");
    else if (state == ZOO_EXPIRED_SESSION_STATE)
        zk_api_log(zh, ZOO_LOG_LEVEL_ERROR,
                   "Socket %s zk retcode=%d, errno=%d(%s): sessionId=%#llx has expired.",
                   zh->server, ZSESSIONEXPIRED, ESTALE, strerror(ESTALE), session_id);
    else if (state == ZOO_CONNECTING_STATE)
        zk_api_log(zh, ZOO_LOG_LEVEL_ERROR,
                   "Socket %s zk retcode=%d, errno=%d(%s): the connection was lost", zh->server,
                   ZCONNECTIONLOSS, EHOSTDOWN, strerror(EHOSTDOWN));
}

void zk_api_say_failure(zhandle_t *zh, const zk_client_failure_t *failure)
{
    int code = failure->is_layers                       ? ZSSLCONNECTIONERROR
               : zoo_state(zh) == ZOO_AUTH_FAILED_STATE ? ZAUTHFAILED
                                                        : ZCONNECTIONLOSS;

    zk_api_log(zh, ZOO_LOG_LEVEL_ERROR, "Socket %s zk retcode=%d: %s", zh->server, code,
               failure->text);
}

void zk_api_say_auth(zhandle_t *zh, const char *scheme, int32_t code)
{
    if (code == ZK_CODE_OK)
        zk_api_log(zh, ZOO_LOG_LEVEL_INFO, "Authentication scheme %s succeeded", scheme);
    else if (code == ZK_CODE_AUTH_FAILED)
        zk_api_log(zh, ZOO_LOG_LEVEL_ERROR, "Authentication scheme %s failed. Connection closed.",
                   scheme);
}

/* The server's path in REQUEST, or "" if its body does not begin with a path. */
static zk_str_t path_of(const zk_api_request_t *request)
{
    zk_reader_t reader;

    if (request->opcode == ZK_OP_MULTI || request->opcode == ZK_OP_MULTI_READ || request->opcode == ZK_OP_RECONFIG ||
        zk_buffer_size(&request->body) == 0)
        return zk_str("");
    reader = zk_reader(zk_buffer_bytes(&request->body), zk_buffer_size(&request->body));
    return zk_read_str(&reader);
}

void zk_api_say_request(zhandle_t *zh, const zk_api_request_t *request, bool has_result)
{
    const char *name;
    zk_str_t path;

    if (logLevel < ZOO_LOG_LEVEL_DEBUG || request->errand != ZK_ERRAND_REQUEST) /* never a credential */
        return;
    name = zk_opcode_name(request->opcode) != NULL ? zk_opcode_name(request->opcode) : "unknown";
    path = path_of(request);
    if (has_result)
        zk_api_log(zh, ZOO_LOG_LEVEL_DEBUG, "Completed request %s for path [%.*s] rc=%d", name, (int)zk_str_size(path),
                   path.data, (int)request->code);
    else
        zk_api_log(zh, ZOO_LOG_LEVEL_DEBUG, "Sending request %s for path [%.*s] to %s", name, (int)zk_str_size(path),
                   path.data, zh->server);
}

/* These lines name the public function, as upstream's do. */
void zk_api_say_end(zhandle_t *zh)
{
    unsigned long long session_id = (unsigned long long)zoo_client_id(zh)->client_id;

    if (logLevel < ZOO_LOG_LEVEL_INFO)
        return;
    if (zoo_state(zh) == ZOO_CONNECTED_STATE)
        log_message(zoo_get_log_callback(zh), ZOO_LOG_LEVEL_INFO, __LINE__, "zookeeper_close",
                    "Closing zookeeper sessionId=%#llx to %s", session_id, zoo_get_current_server(zh));
    else
        log_message(zoo_get_log_callback(zh), ZOO_LOG_LEVEL_INFO, __LINE__, "zookeeper_close",
                    "Freeing zookeeper resources for sessionId=%#llx", session_id);
}
