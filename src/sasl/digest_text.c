/* digest_text.c -- reads and computes what both sides of DIGEST-MD5 send.
 *
 * Facts: RFC 2831; the JDK's com.sun.security.sasl.digest.DigestMD5Base. */
#include "sasl/digest_text.h"

#include <string.h>

#include "base/hex.h"
#include "base/plat.h"
#include "base/utf8.h"

enum { MD5_BYTES = 16 };

static const char *const field_names[ZK_DIGEST_FIELDS] = {
    "username", "realm",      "nonce",    "cnonce",  "nc",
    "qop",      "digest-uri", "response", "charset", "authzid"};

/* ---- hashes ---- */

/* Hash TEXT and remove it. */
static void hash(uint8_t out[PLAT_DIGEST_BYTES_MAX], zk_buffer_t *text)
{
    size_t size = 0;

    ZK_ASSERT(plat_digest_kind(PLAT_DIGEST_MD5, zk_buffer_bytes(text), zk_buffer_size(text), out,
                               &size) == APR_SUCCESS &&
              size == MD5_BYTES);
    memset(text->data, 0, text->length);
    zk_buffer_clear(text);
}

static void put(zk_buffer_t *text, zk_str_t part)
{
    zk_buffer_append(text, part.data, zk_str_size(part));
}

/* Append TEXT as it is hashed: in ISO-8859-1 if that has all its characters, else in UTF-8. */
static void put_name(zk_buffer_t *out, zk_str_t text)
{
    size_t before = zk_buffer_size(out);

    for (size_t at = 0; at < zk_str_size(text);) {
        uint32_t c;

        at += zk_utf8_next(text.data + at, zk_str_size(text) - at, &c);
        if (c > 0xff) {
            out->length = out->start + before;
            put(out, text);
            return;
        }
        *zk_buffer_extend(out, 1) = (uint8_t)c;
    }
}

void zk_digest_respond(char out[ZK_DIGEST_CHARS + 1], const zk_digest_t *answer,
                       const char *password, const char *method)
{
    const zk_str_t *fields = answer->fields;
    zk_buffer_t text = ZK_BUFFER_INIT;
    uint8_t digest[PLAT_DIGEST_BYTES_MAX];
    char secret[ZK_DIGEST_CHARS + 1], place[ZK_DIGEST_CHARS + 1];

    put_name(&text, fields[ZK_DIGEST_USERNAME]);
    zk_buffer_append(&text, ":", 1);
    put(&text, fields[ZK_DIGEST_REALM]);
    zk_buffer_append(&text, ":", 1);
    put_name(&text, zk_str(password));
    hash(digest, &text);
    zk_buffer_append(&text, digest, MD5_BYTES);
    for (zk_digest_field_t i = ZK_DIGEST_NONCE; i <= ZK_DIGEST_CNONCE; i++) {
        zk_buffer_append(&text, ":", 1);
        put(&text, fields[i]);
    }
    if (!zk_str_is_null(fields[ZK_DIGEST_AUTHZID])) {
        zk_buffer_append(&text, ":", 1);
        put(&text, fields[ZK_DIGEST_AUTHZID]);
    }
    hash(digest, &text);
    zk_hex_write(secret, digest, MD5_BYTES);

    zk_buffer_printf(&text, "%s:", method);
    put(&text, fields[ZK_DIGEST_URI]);
    hash(digest, &text);
    zk_hex_write(place, digest, MD5_BYTES);

    zk_buffer_printf(&text, "%s:", secret);
    put(&text, fields[ZK_DIGEST_NONCE]);
    zk_buffer_append(&text, ":00000001:", 10);
    put(&text, fields[ZK_DIGEST_CNONCE]);
    zk_buffer_printf(&text, ":auth:%s", place);
    hash(digest, &text);
    zk_hex_write(out, digest, MD5_BYTES);
    zk_buffer_free(&text);
}

/* ---- directives ---- */

static bool is_blank(char c)
{
    return c == ' ' || c == '\t' || c == '\r' || c == '\n';
}

static void skip_blanks(zk_str_t *rest)
{
    while (rest->length > 0 && is_blank(*rest->data)) {
        rest->data++;
        rest->length--;
    }
}

/* Take the first character off REST; -1: there is none. */
static int take(zk_str_t *rest)
{
    if (rest->length <= 0)
        return -1;
    rest->length--;
    return (uint8_t)*rest->data++;
}

/* Read a value, quoted or not, into ANSWER's text; false: its quotes do not match. */
static bool read_value(zk_digest_t *answer, zk_str_t *rest, zk_str_t *value)
{
    char *start = answer->text + answer->size;
    bool is_quoted = rest->length > 0 && *rest->data == '"';
    int c = 0;

    if (is_quoted)
        (void)take(rest);
    while (rest->length > 0) {
        if (!is_quoted && (is_blank(*rest->data) || *rest->data == ','))
            break;
        c = take(rest);
        if (is_quoted && c == '"')
            break;
        if (is_quoted && c == '\\')
            c = take(rest);
        if (c < 0)
            return false;
        answer->text[answer->size++] = (char)c;
    }
    *value = zk_str_n(start, (size_t)(answer->text + answer->size - start));
    return !is_quoted ||
           (c == '"' && (rest->length == 0 || is_blank(*rest->data) || *rest->data == ','));
}

bool zk_digest_same_letters(zk_str_t a, const char *b)
{
    int32_t i;

    for (i = 0; i < a.length && b[i] != '\0'; i++) {
        char c = a.data[i] >= 'A' && a.data[i] <= 'Z' ? (char)(a.data[i] + 'a' - 'A') : a.data[i];

        if (c != b[i])
            return false;
    }
    return i == a.length && b[i] == '\0';
}

/* Store VALUE if the directive NAME counts; false: it is there twice. */
static bool store(zk_digest_t *answer, zk_str_t name, zk_str_t value)
{
    for (int i = 0; i < ZK_DIGEST_FIELDS; i++) {
        if (!zk_digest_same_letters(name, field_names[i]))
            continue;
        if (!zk_str_is_null(answer->fields[i]))
            return false;
        answer->fields[i] = value;
    }
    return true;
}

bool zk_digest_parse(zk_digest_t *answer, zk_str_t token)
{
    answer->size = 0;
    for (int i = 0; i < ZK_DIGEST_FIELDS; i++)
        answer->fields[i] = ZK_STR_NULL;
    for (;;) {
        zk_str_t name, value;

        while (skip_blanks(&token), token.length > 0 && *token.data == ',')
            (void)take(&token);
        if (token.length == 0)
            return true;
        name = zk_str_n(token.data, 0);
        while (token.length > 0 && *token.data != '=' && *token.data != ',' &&
               !is_blank(*token.data)) {
            (void)take(&token);
            name.length++;
        }
        skip_blanks(&token);
        if (name.length == 0 || take(&token) != '=')
            return false;
        skip_blanks(&token);
        if (token.length == 0 || !read_value(answer, &token, &value) || !store(answer, name, value))
            return false;
    }
}
