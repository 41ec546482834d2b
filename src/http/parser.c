/* parser.c -- collects what llhttp reports of a request until its head is complete.
 *
 * The texts of a head are copied, because they may come in any number of pieces.  All of them count against the
 * limit, with the separators that llhttp leaves out; blanks that it skips do not, so the bytes that were fed have
 * a limit as well. */
#include "http/parser.h"

#include <string.h>
#include <llhttp.h>

#include "http/http.h"

struct zk_http_parser {
    llhttp_t llhttp;
    llhttp_settings_t settings;
    const zk_http_parser_calls_t *calls;
    void *baton;
    zk_buffer_t target;
    zk_buffer_t fields;
    bool wants_value; /* the last name in FIELDS has no value yet */
    bool has_head;
    size_t head_bytes; /* of the request line and the headers */
    size_t fed;        /* since the request began, while its head is not complete */
    int refusal;
};

/* The separators of a request line, and those of a header line. */
enum { LINE_EXTRA = sizeof("GET  HTTP/1.1\r\n\r\n") - 1, FIELD_EXTRA = sizeof(": \r\n") - 1 };

static int refuse(zk_http_parser_t *parser, int status)
{
    if (parser->refusal == 0)
        parser->refusal = status;
    return HPE_USER;
}

static int append(zk_http_parser_t *parser, zk_buffer_t *to, const char *bytes, size_t size)
{
    parser->head_bytes += size;
    if (parser->head_bytes > ZK_HTTP_HEAD_BYTES_MAX)
        return refuse(parser, 431);
    zk_buffer_append(to, bytes, size);
    return 0;
}

static int on_url(llhttp_t *llhttp, const char *bytes, size_t size)
{
    zk_http_parser_t *parser = llhttp->data;

    return append(parser, &parser->target, bytes, size);
}

static int on_name(llhttp_t *llhttp, const char *bytes, size_t size)
{
    zk_http_parser_t *parser = llhttp->data;

    return append(parser, &parser->fields, bytes, size);
}

static int on_name_end(llhttp_t *llhttp)
{
    zk_http_parser_t *parser = llhttp->data;

    parser->wants_value = true;
    parser->head_bytes += FIELD_EXTRA;
    return append(parser, &parser->fields, "", 1);
}

static int on_value(llhttp_t *llhttp, const char *bytes, size_t size)
{
    zk_http_parser_t *parser = llhttp->data;

    return append(parser, &parser->fields, bytes, size);
}

static int on_value_end(llhttp_t *llhttp)
{
    zk_http_parser_t *parser = llhttp->data;
    zk_buffer_t *fields = &parser->fields;

    if (!parser->wants_value)
        return 0;
    /* llhttp leaves blanks at the end; the NUL of the name ends this loop. */
    while (memchr(" \t", zk_buffer_bytes(fields)[zk_buffer_size(fields) - 1], 2) != NULL)
        fields->length--;
    zk_buffer_append(fields, "", 1);
    parser->wants_value = false;
    return 0;
}

static int on_head(llhttp_t *llhttp)
{
    zk_http_parser_t *parser = llhttp->data;
    bool is_chunked = (llhttp->flags & F_CHUNKED) != 0;
    zk_http_head_t head;

    if (llhttp->http_major != 1)
        return refuse(parser, 505);
    if (llhttp->content_length > INT64_MAX)
        return refuse(parser, 413);
    (void)on_value_end(llhttp);
    zk_buffer_append(&parser->target, "", 1);
    head = (zk_http_head_t){
        .method = llhttp_method_name((llhttp_method_t)llhttp->method),
        .target = (const char *)zk_buffer_bytes(&parser->target),
        .fields = parser->fields,
        .is_old = llhttp->http_minor == 0,
        .keeps_alive = llhttp_should_keep_alive(llhttp) != 0,
        .body_bytes = is_chunked ? -1 : (int64_t)llhttp->content_length,
    };
    llhttp->upgrade = 0; /* to another protocol: none is offered */
    parser->has_head = true;
    parser->calls->head(parser->baton, &head);
    parser->fields = head.fields;
    return 0;
}

static int on_body(llhttp_t *llhttp, const char *bytes, size_t size)
{
    zk_http_parser_t *parser = llhttp->data;

    parser->calls->body(parser->baton, bytes, size);
    return 0;
}

static int on_end(llhttp_t *llhttp)
{
    zk_http_parser_t *parser = llhttp->data;

    parser->calls->end(parser->baton);
    return HPE_PAUSED;
}

static void forget_request(zk_http_parser_t *parser)
{
    zk_buffer_clear(&parser->target);
    zk_buffer_clear(&parser->fields);
    parser->wants_value = false;
    parser->has_head = false;
    parser->head_bytes = LINE_EXTRA;
    parser->fed = 0;
}

zk_http_parser_t *zk_http_parser_create(const zk_http_parser_calls_t *calls, void *baton)
{
    zk_http_parser_t *parser = zk_calloc(1, sizeof(*parser));

    llhttp_settings_init(&parser->settings);
    parser->settings.on_url = on_url;
    parser->settings.on_header_field = on_name;
    parser->settings.on_header_field_complete = on_name_end;
    parser->settings.on_header_value = on_value;
    parser->settings.on_header_value_complete = on_value_end;
    parser->settings.on_headers_complete = on_head;
    parser->settings.on_body = on_body;
    parser->settings.on_message_complete = on_end;
    llhttp_init(&parser->llhttp, HTTP_REQUEST, &parser->settings);
    parser->llhttp.data = parser;
    parser->calls = calls;
    parser->baton = baton;
    forget_request(parser);
    return parser;
}

void zk_http_parser_free(zk_http_parser_t *parser)
{
    if (parser == NULL)
        return;
    zk_buffer_free(&parser->target);
    zk_buffer_free(&parser->fields);
    zk_free(parser);
}

size_t zk_http_parser_feed(zk_http_parser_t *parser, const char *bytes, size_t size, int *refusal)
{
    llhttp_errno_t rv;

    *refusal = parser->refusal;
    if (parser->refusal != 0)
        return size;
    rv = llhttp_execute(&parser->llhttp, bytes, size);
    if (rv == HPE_PAUSED)
        return (size_t)(llhttp_get_error_pos(&parser->llhttp) - bytes);
    if (rv != HPE_OK)
        (void)refuse(parser, 400);
    else if (!parser->has_head && (parser->fed += size) > 2 * ZK_HTTP_HEAD_BYTES_MAX)
        (void)refuse(parser, 431);
    *refusal = parser->refusal;
    return size;
}

void zk_http_parser_next(zk_http_parser_t *parser)
{
    forget_request(parser);
    llhttp_resume(&parser->llhttp);
}
