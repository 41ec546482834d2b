/* request.c -- keeps the texts of a request and finds them by name. */
#include "http/http_internal.h"

#include <string.h>

#include "base/hex.h"
#include "base/utf8.h"
#include "base/value.h"

/* ---- escapes ---- */

bool zk_http_decode(char *out, const char *text, size_t size, bool is_query)
{
    const char *begun = out;

    for (size_t i = 0; i < size; i++) {
        if (text[i] != '%') {
            *out++ = text[i] == '+' && is_query ? ' ' : text[i];
            continue;
        }
        if (size - i < 3 || zk_hex_value(text[i + 1]) < 0 || zk_hex_value(text[i + 2]) < 0)
            return false;
        *out = (char)(zk_hex_value(text[i + 1]) * 16 + zk_hex_value(text[i + 2]));
        if (*out++ == '\0')
            return false;
        i += 2;
    }
    *out = '\0';
    return zk_utf8_is_valid(begun, (size_t)(out - begun));
}

/* ---- reading ---- */

/* Append SIZE bytes of TEXT to PAIRS without their escapes. */
static bool add_text(zk_http_pairs_t *pairs, const char *text, size_t size)
{
    char *out = (char *)zk_buffer_extend(&pairs->texts, size + 1);

    if (!zk_http_decode(out, text, size, true))
        return false;
    pairs->texts.length -= size - strlen(out);
    return true;
}

static bool read_query(zk_http_pairs_t *pairs, const char *query)
{
    while (*query != '\0') {
        size_t size = strcspn(query, "&");
        const char *equals = memchr(query, '=', size);
        size_t key_size = equals != NULL ? (size_t)(equals - query) : size;

        if (size > 0 && (!add_text(pairs, query, key_size) ||
                         !add_text(pairs, equals != NULL ? equals + 1 : "",
                                   equals != NULL ? size - key_size - 1 : 0)))
            return false;
        query += size;
        query += *query == '&';
    }
    return true;
}

/* TARGET without scheme and host, which it has when it came through a proxy. */
static const char *skip_host(const char *target)
{
    const char *host = strstr(target, "://");

    if (target[0] == '/' || host == NULL)
        return target;
    target = strpbrk(host + 3, "/?");
    return target != NULL ? target : "/";
}

static bool has_controls(const char *text)
{
    for (; *text != '\0'; text++)
        if ((unsigned char)*text < 0x20 || *text == 0x7f)
            return true;
    return false;
}

int zk_http_read_head(zk_http_exchange_t *exchange, zk_http_head_t *head)
{
    const char *target = skip_host(head->target);
    size_t path_size = strcspn(target, "?#");
    const char *query = target[path_size] == '?' ? target + path_size + 1 : "";

    exchange->fields.texts = head->fields;
    head->fields = ZK_BUFFER_INIT;
    exchange->is_old = head->is_old;
    exchange->keeps_alive = head->keeps_alive;
    exchange->body_bytes = head->body_bytes;
    exchange->path = zk_malloc(path_size + 2);
    exchange->below = "";
    if (!zk_http_decode(exchange->path, target, path_size, false) || has_controls(exchange->path) ||
        !read_query(&exchange->query, query))
        return 400;
    return 0;
}

void zk_http_free_texts(zk_http_exchange_t *exchange)
{
    zk_free(exchange->path);
    zk_buffer_free(&exchange->query.texts);
    zk_buffer_free(&exchange->fields.texts);
}

/* ---- finding ---- */

static bool is_same_key(const char *a, const char *b)
{
    return strcmp(a, b) == 0;
}

/* The value of the INDEXth pair named NAME; NULL: there is none. */
static const char *find(const zk_http_pairs_t *pairs, const char *name, size_t index,
                        bool (*is_same)(const char *a, const char *b))
{
    const char *at = (const char *)zk_buffer_bytes(&pairs->texts);
    const char *end = at != NULL ? at + zk_buffer_size(&pairs->texts) : NULL;

    while (at != end) {
        const char *value = at + strlen(at) + 1;

        if (is_same(at, name) && index-- == 0)
            return value;
        at = value + strlen(value) + 1;
    }
    return NULL;
}

const char *zk_http_query(const zk_http_exchange_t *exchange, const char *key, size_t index)
{
    return find(&exchange->query, key, index, is_same_key);
}

const char *zk_http_last_header(const zk_http_exchange_t *exchange, const char *name)
{
    const char *last = NULL;
    const char *value;

    for (size_t i = 0; (value = find(&exchange->fields, name, i, zk_value_same_word)) != NULL; i++)
        last = value;
    return last;
}

bool zk_http_check_headers(zk_http_exchange_t *exchange)
{
    static const char *const single[] = {"Host", "Origin", "Authorization", "Transfer-Encoding"};
    const char *coding = zk_http_header(exchange, "Transfer-Encoding");
    const char *host = zk_http_header(exchange, "Host");

    for (size_t i = 0; i < sizeof(single) / sizeof(single[0]); i++) {
        if (find(&exchange->fields, single[i], 1, zk_value_same_word) == NULL)
            continue;
        zk_http_refuse(exchange, 400, "The request has more than one %s header", single[i]);
        return false;
    }
    if (host != NULL && strpbrk(host, " \t/\\@?#") != NULL)
        zk_http_refuse(exchange, 400, "The Host header is not a valid host and port");
    else if (coding != NULL && exchange->is_old)
        zk_http_refuse(exchange, 400, "HTTP/1.0 has no Transfer-Encoding");
    else if (coding != NULL && !zk_value_same_word(coding, "chunked"))
        zk_http_refuse(exchange, 501, "The only Transfer-Encoding that is served is chunked");
    else
        return true;
    return false;
}

const char *zk_http_header(const zk_http_exchange_t *exchange, const char *name)
{
    return find(&exchange->fields, name, 0, zk_value_same_word);
}

zk_http_method_t zk_http_method(const zk_http_exchange_t *exchange)
{
    return exchange->method;
}

const char *zk_http_path(const zk_http_exchange_t *exchange)
{
    return exchange->path;
}

const char *zk_http_path_below(const zk_http_exchange_t *exchange)
{
    return exchange->below;
}

const char *zk_http_client(const zk_http_exchange_t *exchange)
{
    return exchange->client;
}

const zk_proof_facts_t *zk_http_proof(const zk_http_exchange_t *exchange)
{
    return exchange->proof != NULL ? zk_proof_facts(exchange->proof) : NULL;
}
