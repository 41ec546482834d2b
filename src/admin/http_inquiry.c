/* http_inquiry.c -- sends an answer that the main thread writes in parts to an HTTP client.
 *
 *   main thread: step, step, take -> HTTP: part sent -> main thread: step ...
 *
 * The inquiry may end in the main thread while HTTP still sends its last part.  What HTTP calls back therefore
 * knows the inquiry by its number only. */
#include "admin/http_inquiry.h"

/* What the thread of HTTP keeps of an inquiry. */
typedef struct link {
    zk_inquiries_t *inquiries;
    uint64_t id;
} link_t;

static void sent(void *baton, zk_http_exchange_t *exchange)
{
    const link_t *link = baton;

    (void)exchange;
    zk_inquiries_go_on(link->inquiries, link->id);
}

static void closed(void *baton, zk_http_exchange_t *exchange)
{
    link_t *link = baton;

    (void)exchange;
    zk_inquiries_cancel(link->inquiries, link->id);
    zk_free(link);
}

static void take(zk_inquiry_t *base, zk_buffer_t *part, bool is_last)
{
    zk_http_inquiry_t *inquiry = (zk_http_inquiry_t *)base;
    int status = inquiry->status != 0 ? inquiry->status : 200;
    const char *type = inquiry->type != NULL ? inquiry->type : "application/json";

    if (!inquiry->has_begun)
        zk_http_begin(inquiry->exchange, status, type,
                      is_last ? (int64_t)zk_buffer_size(part) : -1);
    inquiry->has_begun = true;
    zk_http_write_buffer(inquiry->exchange, part);
    if (is_last)
        zk_http_end(inquiry->exchange);
}

static void destroy(zk_inquiry_t *base)
{
    zk_http_inquiry_t *inquiry = (zk_http_inquiry_t *)base;
    zk_http_exchange_t *exchange = inquiry->exchange;

    inquiry->destroy(base);
    zk_http_release(exchange);
}

void zk_http_inquire(zk_http_inquiry_t *inquiry, zk_inquiries_t *inquiries,
                     zk_http_exchange_t *exchange)
{
    static const zk_http_events_t events = {sent, NULL, closed};
    link_t *link = zk_calloc(1, sizeof(*link));

    link->inquiries = inquiries;
    inquiry->exchange = zk_http_hold(exchange);
    inquiry->destroy = inquiry->inquiry.destroy;
    inquiry->inquiry.take = take;
    inquiry->inquiry.destroy = destroy;
    if (zk_inquiries_ask(inquiries, &inquiry->inquiry, &link->id) == APR_SUCCESS) {
        zk_http_set_events(exchange, &events, link);
        return;
    }
    zk_free(link);
    zk_http_refuse(exchange, 503, "Too many requests in progress: try again later");
    destroy(&inquiry->inquiry);
}
