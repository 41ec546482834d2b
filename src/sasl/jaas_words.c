/* jaas_words.c -- cuts the text of a JAAS file into words, quoted texts and signs.
 *
 * This is java.io.StreamTokenizer as sun.security.provider.ConfigFile sets it up, with its oddities, because
 * files that work with Java must mean the same here:
 *
 *   - a single '/' outside quotes begins a comment, like "//";
 *   - a quoted text that is not closed ends with its line;
 *   - what begins with a digit, '.' or '-' is a number, which the grammar has no use for.
 *
 * Bytes that are not UTF-8 become U+FFFD, as in Java. */
#include "sasl/jaas_words.h"

#include <string.h>

#include "base/buffer.h"
#include "base/utf8.h"

#define END (-1)

/* ---- characters ---- */

static int32_t read_char(zk_jaas_words_t *words)
{
    uint32_t code;
    bool is_valid;

    if (words->at == words->end)
        return END;
    words->at += zk_utf8_scan(words->at, (size_t)(words->end - words->at), &code, &is_valid);
    return (int32_t)code;
}

/* The next character, which stays. */
static int32_t peek_char(const zk_jaas_words_t *words)
{
    zk_jaas_words_t copy = *words;

    return read_char(&copy);
}

static void put_char(zk_buffer_t *text, int32_t code)
{
    zk_utf8_append(text, (uint32_t)code);
}

/* Move what was gathered in TEXT to the pool; it may have been a password. */
static const char *keep_text(const zk_jaas_words_t *words, zk_buffer_t *text)
{
    char *kept = apr_palloc(words->pool, zk_buffer_size(text) + 1);

    if (zk_buffer_size(text) > 0) {
        memcpy(kept, zk_buffer_bytes(text), zk_buffer_size(text));
        memset(text->data, 0, text->length);
    }
    kept[zk_buffer_size(text)] = '\0';
    zk_buffer_free(text);
    return kept;
}

static bool is_digit(int32_t c)
{
    return (c >= '0' && c <= '9') || c == '.' || c == '-';
}

static bool is_line_end(int32_t c)
{
    return c == '\n' || c == '\r';
}

/* Characters of words, beside digits. */
static bool is_letter(int32_t c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c >= 160 || c == '$' || c == '_' ||
           c == '-' || c == '*';
}

/* ---- lines and comments ---- */

/* The line of the character at WORDS->at. */
static int line_here(zk_jaas_words_t *words)
{
    for (; words->counted < words->at; words->counted++)
        if (*words->counted == '\n' ||
            (*words->counted == '\r' &&
             !(words->counted + 1 < words->end && words->counted[1] == '\n')))
            words->line++;
    return words->line;
}

static void skip_line(zk_jaas_words_t *words)
{
    while (peek_char(words) != END && !is_line_end(peek_char(words)))
        (void)read_char(words);
}

/* Skip to the end of a comment whose beginning was read.  Java takes the first character of each line without
 * looking whether it ends the comment. */
static void skip_block(zk_jaas_words_t *words)
{
    int32_t before = 0;
    int32_t c;

    while ((c = read_char(words)) != '/' || before != '*') {
        if (c == '\r') {
            c = read_char(words);
            if (c == '\n')
                c = read_char(words);
        } else if (c == '\n') {
            c = read_char(words);
        }
        if (c == END)
            return;
        before = c;
    }
}

/* Skip white space and comments; *IS_SINGLE: one of them began with a single slash. */
static void skip_space(zk_jaas_words_t *words, bool *is_single)
{
    int32_t c;

    *is_single = false;
    while ((c = peek_char(words)) != END && (c <= ' ' || c == '/')) {
        (void)read_char(words);
        if (c != '/')
            continue;
        c = read_char(words);
        if (c == '*') {
            skip_block(words);
        } else { /* where a line ends with a single slash, Java skips the next line too */
            *is_single |= c != '/';
            skip_line(words);
        }
    }
}

/* ---- words ---- */

/* The character that follows a backslash, whose octal form has up to three digits. */
static int32_t read_escaped(zk_jaas_words_t *words)
{
    static const char letters[] = "abfnrtv";
    static const char meanings[] = "\a\b\f\n\r\t\v";
    int32_t c = read_char(words);
    const char *letter = c > 0 && c < 128 ? strchr(letters, c) : NULL;
    int digits = c >= '0' && c <= '3' ? 2 : 1;

    if (letter != NULL)
        return meanings[letter - letters];
    if (c < '0' || c > '7')
        return c;
    for (c -= '0'; digits > 0; digits--) {
        int32_t next = peek_char(words);

        if (next < '0' || next > '7')
            break;
        c = c << 3 | (read_char(words) - '0');
    }
    return c;
}

static void read_quoted(zk_jaas_words_t *words, zk_jaas_word_t *word, int32_t quote)
{
    zk_buffer_t text = ZK_BUFFER_INIT;
    int32_t c;

    while ((c = peek_char(words)) != END && c != quote && !is_line_end(c)) {
        (void)read_char(words);
        if (c == '\\')
            c = read_escaped(words);
        word->has_nul |= c == 0;
        if (c > 0)
            put_char(&text, c);
    }
    word->is_open = c != quote;
    if (c == quote)
        (void)read_char(words);
    word->text = keep_text(words, &text);
}

static void read_plain(zk_jaas_words_t *words, zk_jaas_word_t *word)
{
    zk_buffer_t text = ZK_BUFFER_INIT;

    while (is_letter(peek_char(words)) || is_digit(peek_char(words)))
        put_char(&text, read_char(words));
    word->text = keep_text(words, &text);
}

/* Digits with at most one point; the first character may be a minus. */
static void skip_number(zk_jaas_words_t *words)
{
    bool has_point = false;
    int32_t c;

    if (peek_char(words) == '-')
        (void)read_char(words);
    while ((c = peek_char(words)) != END && is_digit(c) && c != '-' && !(c == '.' && has_point)) {
        has_point |= c == '.';
        (void)read_char(words);
    }
}

zk_jaas_word_t zk_jaas_words_next(zk_jaas_words_t *words)
{
    zk_jaas_word_t word = {.kind = ZK_JAAS_END};
    int32_t c;

    skip_space(words, &word.is_after_comment);
    word.line = line_here(words);
    c = peek_char(words);
    if (c == END)
        return word;
    if (is_digit(c)) {
        zk_jaas_words_t after = *words;

        (void)read_char(&after);
        word.kind = ZK_JAAS_NUMBER;
        if (c == '-' && (!is_digit(peek_char(&after)) || peek_char(&after) == '-')) {
            word.kind = ZK_JAAS_SIGN;
            word.sign = (uint32_t)read_char(words);
        } else {
            skip_number(words);
        }
    } else if (is_letter(c)) {
        word.kind = ZK_JAAS_WORD;
        read_plain(words, &word);
    } else if (c == '"' || c == '\'') {
        word.kind = c == '"' ? ZK_JAAS_QUOTED : ZK_JAAS_APOSTROPHIZED;
        (void)read_char(words);
        read_quoted(words, &word, c);
    } else {
        word.kind = ZK_JAAS_SIGN;
        word.sign = (uint32_t)read_char(words);
    }
    return word;
}
