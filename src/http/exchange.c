/* exchange.c -- takes answers from any thread and hands them to the thread of the server.
 *
 * Whoever answers makes the head and the parts; the server's thread only frames and sends them.  The lock is
 * held for a few assignments, so the main thread never waits for a client. */
#include "http/http_internal.h"

#include <stdio.h>
#include <string.h>
#include <apr_strings.h>
#include <apr_time.h>

#include "base/json.h"

void zk_http_lock(zk_http_t *http)
{
    (void)apr_thread_mutex_lock(http->lock);
}

void zk_http_unlock(zk_http_t *http)
{
    (void)apr_thread_mutex_unlock(http->lock);
}

void zk_http_drop(zk_http_t *http)
{
    bool is_last;

    zk_http_lock(http);
    ZK_ASSERT(http->references > 0);
    is_last = --http->references == 0;
    zk_http_unlock(http);
    if (is_last)
        apr_pool_destroy(http->pool);
}

/* ---- life of an exchange ---- */

zk_http_exchange_t *zk_http_exchange_create(zk_http_t *http)
{
    zk_http_exchange_t *exchange = zk_calloc(1, sizeof(*exchange));

    exchange->http = http;
    exchange->references = 1;
    exchange->last = &exchange->first;
    exchange->left = -1;
    zk_http_lock(http);
    http->references++;
    zk_http_unlock(http);
    return exchange;
}

static void free_exchange(zk_http_exchange_t *exchange)
{
    zk_http_t *http = exchange->http;

    while (exchange->first != NULL) {
        zk_http_part_t *part = exchange->first;

        exchange->first = part->next;
        zk_buffer_free(&part->bytes);
        zk_free(part);
    }
    zk_http_free_texts(exchange);
    zk_buffer_free(&exchange->headers);
    zk_buffer_free(&exchange->waiting);
    zk_proof_release(exchange->proof);
    zk_free(exchange);
    zk_http_drop(http);
}

void zk_http_exchange_drop(zk_http_exchange_t *exchange)
{
    bool is_last;

    zk_http_lock(exchange->http);
    ZK_ASSERT(exchange->references > 0);
    is_last = --exchange->references == 0;
    zk_http_unlock(exchange->http);
    if (is_last)
        free_exchange(exchange);
}

void zk_http_post(zk_http_exchange_t *exchange)
{
    zk_http_t *http = exchange->http;

    if (exchange->is_posted || exchange->is_gone)
        return;
    exchange->is_posted = true;
    exchange->references++;
    exchange->next_posted = http->posted;
    http->posted = exchange;
    if (http->is_asleep)
        (void)apr_pollset_wakeup(http->pollset);
    http->is_asleep = false;
}

zk_http_exchange_t *zk_http_hold(zk_http_exchange_t *exchange)
{
    zk_http_lock(exchange->http);
    exchange->references++;
    exchange->holders++;
    zk_http_unlock(exchange->http);
    return exchange;
}

void zk_http_release(zk_http_exchange_t *exchange)
{
    zk_http_lock(exchange->http);
    ZK_ASSERT(exchange->holders > 0);
    exchange->holders--;
    if (exchange->holders == 0 && !exchange->is_ended)
        zk_http_post(exchange); /* perhaps nobody will answer it */
    zk_http_unlock(exchange->http);
    zk_http_exchange_drop(exchange);
}

/* ---- the answer ---- */

static void append_part(zk_http_exchange_t *exchange, zk_http_part_t *part)
{
    *exchange->last = part;
    exchange->last = &part->next;
    zk_http_post(exchange);
}

void zk_http_add_header(zk_http_exchange_t *exchange, const char *name, const char *value)
{
    zk_http_lock(exchange->http);
    zk_buffer_printf(&exchange->headers, "%s: ", name);
    for (; *value != '\0'; value++)
        zk_buffer_append(&exchange->headers, *value == '\r' || *value == '\n' ? " " : value, 1);
    zk_buffer_append(&exchange->headers, "\r\n", 2);
    zk_http_unlock(exchange->http);
}

static const char *reason(int status)
{
    static const struct {
        int status;
        const char *text;
    } reasons[] = {{200, "OK"},
                   {204, "No Content"},
                   {302, "Found"},
                   {304, "Not Modified"},
                   {400, "Bad Request"},
                   {401, "Unauthorized"},
                   {403, "Forbidden"},
                   {404, "Not Found"},
                   {405, "Method Not Allowed"},
                   {408, "Request Timeout"},
                   {409, "Conflict"},
                   {413, "Payload Too Large"},
                   {415, "Unsupported Media Type"},
                   {421, "Misdirected Request"},
                   {429, "Too Many Requests"},
                   {431, "Request Header Fields Too Large"},
                   {500, "Internal Server Error"},
                   {501, "Not Implemented"},
                   {503, "Service Unavailable"},
                   {505, "HTTP Version Not Supported"}};

    for (size_t i = 0; i < sizeof(reasons) / sizeof(reasons[0]); i++)
        if (reasons[i].status == status)
            return reasons[i].text;
    return status < 400 ? "Success" : "Error";
}

static void write_head(zk_buffer_t *out, const zk_http_exchange_t *exchange, int status,
                       const char *type, int64_t length)
{
    char date[APR_RFC822_DATE_LEN];

    (void)apr_rfc822_date(date, apr_time_now());
    zk_buffer_printf(out, "HTTP/1.1 %d %s\r\nDate: %s\r\nServer: Paddock/" PADDOCK_VERSION "\r\n",
                     status, reason(status), date);
    if (type != NULL)
        zk_buffer_printf(out, "Content-Type: %s\r\n", type);
    if (exchange->is_chunked)
        zk_buffer_printf(out, "Transfer-Encoding: chunked\r\n");
    else if (length >= 0 && status != 204 && status != 304)
        zk_buffer_printf(out, "Content-Length: %" PRId64 "\r\n", length);
    if (!exchange->keeps_alive)
        zk_buffer_printf(out, "Connection: close\r\n");
    else if (exchange->is_old)
        zk_buffer_printf(out, "Connection: keep-alive\r\n");
    if (exchange->proof != NULL && exchange->http->options.is_strict)
        zk_buffer_printf(out, "Strict-Transport-Security: max-age=86400; includeSubDomains\r\n");
    zk_buffer_printf(out, "X-Content-Type-Options: nosniff\r\n");
    zk_buffer_append(out, zk_buffer_bytes(&exchange->headers), zk_buffer_size(&exchange->headers));
    zk_buffer_append(out, "\r\n", 2);
}

/* To be called with the lock. */
static void begin(zk_http_exchange_t *exchange, int status, const char *type, int64_t length)
{
    zk_http_part_t *part;

    if (exchange->is_begun || exchange->is_gone)
        return;
    part = zk_calloc(1, sizeof(*part));
    exchange->is_begun = true;
    exchange->is_chunked = length < 0 && !exchange->is_old;
    exchange->left = length;
    if (length < 0 && exchange->is_old)
        exchange->keeps_alive = false;
    part->is_head = true;
    write_head(&part->bytes, exchange, status, type, length);
    append_part(exchange, part);
}

void zk_http_begin(zk_http_exchange_t *exchange, int status, const char *type, int64_t length)
{
    zk_http_lock(exchange->http);
    begin(exchange, status, type, length);
    zk_http_unlock(exchange->http);
}

/* Append PART.  More than the announced length would look like the next answer, so it ends the connection.  To be
 * called with the lock. */
static void write_part(zk_http_exchange_t *exchange, zk_http_part_t *part)
{
    int64_t size = (int64_t)zk_buffer_size(&part->bytes);
    bool is_wanted = !exchange->is_gone && !exchange->is_ended && size > 0;

    ZK_ASSERT(exchange->is_begun || exchange->is_gone);
    if (is_wanted && exchange->left >= 0 && size > exchange->left) {
        exchange->is_aborted = true;
        zk_http_post(exchange);
        is_wanted = false;
    }
    if (!is_wanted) {
        zk_buffer_free(&part->bytes);
        zk_free(part);
        return;
    }
    if (exchange->left >= 0)
        exchange->left -= size;
    append_part(exchange, part);
}

void zk_http_write_buffer(zk_http_exchange_t *exchange, zk_buffer_t *bytes)
{
    zk_http_part_t *part = zk_calloc(1, sizeof(*part));

    part->bytes = *bytes;
    *bytes = ZK_BUFFER_INIT;
    zk_http_lock(exchange->http);
    write_part(exchange, part);
    zk_http_unlock(exchange->http);
}

void zk_http_write(zk_http_exchange_t *exchange, const void *bytes, size_t size)
{
    zk_buffer_t copy = ZK_BUFFER_INIT;

    zk_buffer_append(&copy, bytes, size);
    zk_http_write_buffer(exchange, &copy);
}

void zk_http_end(zk_http_exchange_t *exchange)
{
    zk_http_lock(exchange->http);
    ZK_ASSERT(exchange->is_begun || exchange->is_gone);
    exchange->is_ended = true;
    if (exchange->left > 0 && exchange->method != ZK_HTTP_HEAD)
        exchange->is_aborted = true;
    zk_http_post(exchange);
    zk_http_unlock(exchange->http);
}

void zk_http_abort(zk_http_exchange_t *exchange)
{
    zk_http_lock(exchange->http);
    exchange->is_ended = true;
    exchange->is_aborted = true;
    zk_http_post(exchange);
    zk_http_unlock(exchange->http);
}

void zk_http_go_on(zk_http_exchange_t *exchange)
{
    zk_http_lock(exchange->http);
    exchange->is_resumed = true;
    zk_http_post(exchange);
    zk_http_unlock(exchange->http);
}

void zk_http_answer(zk_http_exchange_t *exchange, int status, const char *type, const void *bytes,
                    size_t size)
{
    zk_http_part_t *part = zk_calloc(1, sizeof(*part));

    zk_buffer_append(&part->bytes, bytes, size);
    zk_http_lock(exchange->http);
    if (exchange->is_begun || exchange->is_gone) {
        zk_buffer_free(&part->bytes);
        zk_free(part);
    } else {
        begin(exchange, status, type, (int64_t)size);
        write_part(exchange, part);
        exchange->is_ended = true;
    }
    zk_http_unlock(exchange->http);
}

/* ---- errors ---- */

void zk_http_refuse(zk_http_exchange_t *exchange, int status, const char *format, ...)
{
    char text[ZK_NOTE_BYTES];
    zk_buffer_t body = ZK_BUFFER_INIT;
    zk_json_writer_t json;
    va_list arguments;

    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    zk_json_begin(&json, &body);
    zk_json_open_object(&json, NULL);
    zk_json_text(&json, "error", text);
    zk_json_close(&json);
    zk_http_answer(exchange, status, "application/json", zk_buffer_bytes(&body),
                   zk_buffer_size(&body));
    zk_buffer_free(&body);
}
