/* pod_http.c -- sends a request of HTTP for a pod, and answers probes where no server does.
 *
 * Requests are of HTTP/1.0, so an answer has no chunks and ends with its connection. */
#include "zkserver/pod/pod.h"

#include <string.h>
#include <apr_strings.h>

#include "transport/resolver.h"
#include "transport/wait.h"

enum { STEP_MS_MAX = 5000, ANSWER_BYTES_MAX = 512 * 1024, IDLE_MS = 30000, CONNECTIONS_MAX = 16 };

/* ---- asking ---- */

/* Send REQUEST over STREAM, and read the whole ANSWER, which has room for a NUL after ANSWER_BYTES_MAX. */
static apr_status_t exchange(zk_stream_t *stream, const zk_pod_request_t *request, char *answer, apr_pool_t *pool)
{
    const char *login =
        request->token != NULL ? apr_pstrcat(pool, "Authorization: Bearer ", request->token, "\r\n", NULL) : "";
    const char *host = strchr(request->host, ':') != NULL ? apr_pstrcat(pool, "[", request->host, "]", NULL)
                                                          : request->host;
    const char *text = apr_psprintf(pool, "GET %s HTTP/1.0\r\nHost: %s\r\n%s\r\n", request->path, host, login);
    apr_status_t rv = zk_stream_send_wait(stream, text, strlen(text), STEP_MS_MAX);
    size_t got = 0;

    while (rv == APR_SUCCESS && got < ANSWER_BYTES_MAX) {
        size_t size = ANSWER_BYTES_MAX - got;

        rv = zk_stream_receive_wait(stream, answer + got, &size, STEP_MS_MAX);
        got += rv == APR_SUCCESS ? size : 0;
    }
    answer[got] = '\0';
    return rv == APR_SUCCESS ? ZK_E_FULL : APR_STATUS_IS_EOF(rv) ? APR_SUCCESS : rv;
}

const char *zk_pod_parse_response(const char *response, int *status)
{
    const char *end = strstr(response, "\r\n\r\n");

    if (end == NULL || strncmp(response, "HTTP/1.", 7) != 0)
        return NULL;
    *status = (int)apr_atoi64(response + strlen("HTTP/1.0 "));
    return end + 4;
}

apr_status_t zk_pod_get(const zk_pod_request_t *request, int *status, const char **body, apr_pool_t *pool,
                        zk_note_t *note)
{
    char *answer = apr_palloc(pool, ANSWER_BYTES_MAX + 1);
    apr_sockaddr_t *addresses = NULL;
    zk_stream_t stream = {0};
    const char *failure, *content;
    char reason[128];
    apr_status_t rv = zk_lookup_ask_system(&addresses, request->host, request->port, pool);

    if (rv != APR_SUCCESS)
        return zk_note(note, ZK_E_CLOSED, "%s has no address", request->host);
    rv = zk_stream_connect_wait(&stream, addresses, request->layer, request->host, STEP_MS_MAX, pool);
    if (rv == APR_SUCCESS)
        rv = exchange(&stream, request, answer, pool);
    failure = stream.is_open ? apr_pstrdup(pool, zk_stream_failure(&stream)) : NULL;
    zk_stream_close(&stream);
    if (rv != APR_SUCCESS) {
        zk_note(note, ZK_E_CLOSED, "%s:%d: %s", request->host, request->port,
                failure != NULL ? failure : zk_status_text(rv, reason, sizeof(reason)));
        return APR_STATUS_IS_ECONNREFUSED(rv) ? rv : ZK_E_CLOSED;
    }
    content = zk_pod_parse_response(answer, status);
    if (content == NULL)
        return zk_note(note, ZK_E_CLOSED, "%s:%d does not answer with HTTP", request->host, request->port);
    *body = content;
    return APR_SUCCESS;
}

/* ---- answering ---- */

static void answer_text(zk_http_exchange_t *exchange, int status, const char *text)
{
    zk_http_answer(exchange, status, "text/plain; charset=utf-8", text, strlen(text));
}

static void answer_livez(void *baton, zk_http_exchange_t *exchange)
{
    (void)baton;
    answer_text(exchange, 200, "ok\n");
}

static void answer_readyz(void *baton, zk_http_exchange_t *exchange)
{
    zk_pod_probes_t *probes = baton;

    if (atomic_load(&probes->is_ready))
        answer_text(exchange, 200, "ok\n");
    else
        answer_text(exchange, 503, probes->not_ready);
}

apr_status_t zk_pod_probes_start(zk_pod_probes_t *probes, uint16_t port, zk_note_t *note)
{
    const zk_http_options_t options = {.port = port,
                                       .thread_name = "zk-probes",
                                       .allowed_hosts = "*",
                                       .idle_timeout_ms = IDLE_MS,
                                       .connections_max = CONNECTIONS_MAX};
    apr_status_t rv = zk_http_create(&probes->http, &options, note);

    if (rv != APR_SUCCESS)
        return rv;
    zk_http_add(probes->http, &(zk_http_route_t){"/livez", ZK_HTTP_GET, false, 0, answer_livez, probes});
    zk_http_add(probes->http, &(zk_http_route_t){"/readyz", ZK_HTTP_GET, false, 0, answer_readyz, probes});
    rv = zk_http_start(probes->http, note);
    if (rv != APR_SUCCESS)
        zk_http_destroy(probes->http);
    return rv;
}
