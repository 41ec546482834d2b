/* x509.c -- the scheme `x509`: checks that an ACL id is the name of a certificate's subject.
 *
 * Identities have the name as Java prints it (RFC 2253: "CN=alice,OU=ops,O=Example") and match the same
 * text only.  An ACL may have any name that Java can parse, also one that no identity will ever match,
 * such as "cn=alice" or one with blanks after its commas.
 *
 * Facts: upstream X509AuthenticationProvider.java at 3.9.5; X500Name, RDN, AVA and ObjectIdentifier of
 * OpenJDK 17, whose verdicts are the test vectors of tests/unit/auth/test_x509.c. */
#include <string.h>

#include "auth/provider.h"
#include "base/hex.h"

/* The text that is left; each function below moves AT over what it has read. */
typedef struct x509_text {
    const char *at, *end;
} x509_text_t;

static bool is_blank(char c)
{
    return c == ' ' || c == '\n';
}

static void skip_blanks(x509_text_t *text)
{
    while (text->at < text->end && is_blank(*text->at))
        text->at++;
}

static bool is_digit(char c)
{
    return c >= '0' && c <= '9';
}

static bool is_hex(char c)
{
    return zk_hex_value(c) >= 0;
}

/* Is WORD, in capitals, the SIZE bytes of TEXT in any case? */
static bool is_word(const char *word, const char *text, size_t size)
{
    size_t i;

    for (i = 0; i < size && word[i] != '\0'; i++)
        if (word[i] != (text[i] >= 'a' && text[i] <= 'z' ? text[i] - 0x20 : text[i]))
            return false;
    return i == size && word[i] == '\0';
}

/* ---- the type of a value: a keyword or an object identifier ---- */

/* An identifier in digits: the first component 0 to 2, and under 0 and 1 the second one up to 39. */
static bool is_object_identifier(const char *text, size_t size)
{
    unsigned components[2] = {0, 0};
    size_t count = 0;
    size_t i = 0;

    do {
        size_t begin = i;
        unsigned value = 0;

        for (; i < size && is_digit(text[i]); i++)
            value = value > 1000 ? value : value * 10 + (unsigned)(text[i] - '0');
        if (i == begin)
            return false;
        if (count < 2)
            components[count] = value;
        count++;
    } while (i < size && text[i] == '.' && ++i > 0);
    return i == size && count >= 2 && components[0] <= 2 &&
           (components[0] == 2 || components[1] < 40);
}

static bool is_type(const char *text, size_t size)
{
    static const char *const keywords[] = {
        "CN",        "C",        "L",          "S",     "ST",           "O",   "OU",
        "T",         "IP",       "STREET",     "DC",    "DNQUALIFIER",  "DNQ", "SURNAME",
        "GIVENNAME", "INITIALS", "GENERATION", "EMAIL", "EMAILADDRESS", "UID", "SERIALNUMBER"};
    size_t i;

    for (i = 0; i < sizeof(keywords) / sizeof(keywords[0]); i++)
        if (is_word(keywords[i], text, size))
            return true;
    if (size > 4 && is_word("OID.", text, 4))
        return is_object_identifier(text + 4, size - 4);
    return is_object_identifier(text, size);
}

/* The type and the `=` after it. */
static bool read_type(x509_text_t *text)
{
    const char *equals;
    const char *end;

    skip_blanks(text);
    equals = memchr(text->at, '=', (size_t)(text->end - text->at));
    if (equals == NULL)
        return false;
    for (end = equals; end > text->at && is_blank(end[-1]); end--)
        continue;
    if (!is_type(text->at, (size_t)(end - text->at)))
        return false;
    text->at = equals + 1;
    return true;
}

/* ---- values ---- */

/* Does a value end here? */
static bool is_at_end(const x509_text_t *text)
{
    return text->at == text->end || *text->at == ',' || *text->at == ';' || *text->at == '+';
}

/* One encoded ASN.1 value in hexadecimal digits, after the `#`: its length has to agree. */
static bool read_hex(x509_text_t *text)
{
    const char *begin = text->at;
    size_t bytes, head = 2, length;

    while (text->at < text->end && is_hex(*text->at))
        text->at++;
    bytes = (size_t)(text->at - begin) / 2;
    if ((text->at - begin) % 2 != 0 || bytes < head || !is_at_end(text))
        return false;
    length = (size_t)(zk_hex_value(begin[2]) << 4 | zk_hex_value(begin[3]));
    if (length > 0x80) {
        size_t more = length & 0x7f;
        size_t i;

        head += more;
        if (more > 4 || bytes < head)
            return false;
        for (length = 0, i = 4; i < 4 + 2 * more; i++)
            length = length << 4 | (size_t)zk_hex_value(begin[i]);
    }
    return length == bytes - head;
}

/* What follows a backslash: a special character, or two hexadecimal digits. */
static bool read_escape(x509_text_t *text)
{
    if (text->at == text->end)
        return false;
    if (is_hex(*text->at)) {
        text->at += 2;
        return text->at <= text->end && is_hex(text->at[-1]);
    }
    return memchr(",=\n+<>#;\\\" ", *text->at++, 11) != NULL;
}

static bool read_quoted(x509_text_t *text)
{
    while (text->at < text->end && *text->at != '"')
        if (*text->at++ == '\\' && !read_escape(text))
            return false;
    if (text->at == text->end)
        return false;
    text->at++;
    skip_blanks(text);
    return is_at_end(text);
}

static bool read_plain(x509_text_t *text)
{
    while (!is_at_end(text)) {
        char c = *text->at++;

        if (c == '"' || c == '<' || c == '>' || (c == '\\' && !read_escape(text)))
            return false;
    }
    return true;
}

static bool read_value(x509_text_t *text)
{
    skip_blanks(text);
    if (text->at < text->end && *text->at == '#') {
        text->at++;
        return read_hex(text);
    }
    if (text->at < text->end && *text->at == '"') {
        text->at++;
        return read_quoted(text);
    }
    return read_plain(text);
}

bool zk_x509_id_is_valid(zk_str_t id)
{
    x509_text_t text = {id.data, id.data + zk_str_size(id)};

    if (zk_str_size(id) == 0)
        return true;
    for (;;) {
        if (!read_type(&text) || !read_value(&text))
            return false;
        if (text.at == text.end)
            return true;
        text.at++; /* a separator, after which another part has to follow */
    }
}
