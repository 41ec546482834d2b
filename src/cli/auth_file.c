/* auth_file.c -- reads the files of --auth and --password-file. */
#include "cli/auth_file.h"

#include <string.h>
#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/decode.h"
#include "base/pasted.h"
#include "base/plat.h"
#include "base/utf8.h"
#include "base/value.h"
#include "cli/prompt.h"
#include "config/config.h"

#define DIGEST "digest "
#define HADOOP_DIGEST "digest:"
#define SUPER_WITH_WIDE_COLON "super\xef\xbc\x9a"

enum { INPUT_BYTES_MAX = 1022 };

/* ---- text ---- */

/* The SIZE bytes at *TEXT, from PATH, as a string in UTF-8.  Valid UTF-8 is never taken for the system's code page: a
 * password has no words by which to tell them apart. */
static apr_status_t decode(const char **text, size_t size, const char *path, apr_pool_t *pool, zk_note_t *note)
{
    const char *decoded;

    zk_decode_to_utf8(text, &size, pool);
    while (size > 0 && (*text)[size - 1] == '\0')
        size--;
    if (strlen(*text) < size)
        return zk_note(note, ZK_E_USAGE, "'%s' contains %s: save it as UTF-8", path, zk_pasted_describe(0, pool));
    decoded = zk_utf8_is_valid(*text, size) ? NULL : plat_code_page_text(*text, pool);
    if (decoded != NULL)
        *text = decoded;
    return APR_SUCCESS;
}

static apr_status_t read_file(const char **text, const char *path, apr_pool_t *pool, zk_note_t *note)
{
    char *whole = NULL;
    size_t size = 0;
    apr_status_t rv = zk_config_read_whole(path, &whole, &size, pool, note);

    *text = whole;
    return rv == APR_SUCCESS ? decode(text, size, path, pool, note) : rv;
}

/* Does not read ahead: the rest of the input may be for a child process. */
static size_t read_piped_line(char *line, size_t size, apr_pool_t *pool)
{
    zk_transcoder_t transcoder = {0};
    zk_buffer_t text = ZK_BUFFER_INIT;
    bool has_more = true;
    apr_file_t *input;
    size_t length = 0;
    char byte = 0;

    if (apr_file_open_stdin(&input, pool) != APR_SUCCESS)
        return 0;
    while (has_more && length < size) {
        has_more = apr_file_getc(&byte, input) == APR_SUCCESS && (transcoder.is_utf16 || byte != '\n');
        zk_transcoder_feed(&transcoder, &text, &byte, has_more ? 1 : 0);
        length = zk_buffer_size(&text);
        if (length > 0 && zk_buffer_bytes(&text)[length - 1] == '\n') {
            length--;
            break;
        }
    }
    if (length > 0 && length < size && zk_buffer_bytes(&text)[length - 1] == '\r')
        length--;
    length = length < size ? length : size;
    if (length > 0)
        memcpy(line, zk_buffer_bytes(&text), length);
    zk_buffer_free(&text);
    return length;
}

static apr_status_t read_input(const char **text, apr_pool_t *pool, zk_note_t *note)
{
    const char *typed = zk_prompt_secret("Credential as user:password (not shown as you type): ", pool);
    char *line = apr_palloc(pool, INPUT_BYTES_MAX + 2);
    size_t length = typed != NULL ? strlen(typed) : 0;

    if (!plat_input_is_terminal())
        length = read_piped_line(line, INPUT_BYTES_MAX + 1, pool);
    if (length > INPUT_BYTES_MAX)
        return zk_note(note, ZK_E_USAGE, "the line of standard input has more than %d bytes", INPUT_BYTES_MAX);
    *text = typed != NULL ? typed : line;
    return decode(text, length, "-", pool, note);
}

/* The line at *TEXT, which moves past its end. */
static const char *take_line(const char **text, apr_pool_t *pool)
{
    size_t length = strcspn(*text, "\r\n");
    const char *line = apr_pstrmemdup(pool, *text, length);

    *text += length;
    *text += **text == '\r' ? 1 : 0;
    *text += **text == '\n' ? 1 : 0;
    return line;
}

static apr_status_t read_auth(const char **text, const char *path, apr_pool_t *pool, zk_note_t *note)
{
    apr_status_t rv = strcmp(path, "-") == 0 ? read_input(text, pool, note) : read_file(text, path, pool, note);

    return rv == APR_SUCCESS ? rv : zk_note_prefix(note, rv, "--auth");
}

apr_status_t zk_password_file_read(const char **password, const char *path, apr_pool_t *pool, zk_note_t *note)
{
    const char *text = "";
    apr_status_t rv = read_file(&text, path, pool, note);

    if (rv != APR_SUCCESS)
        return zk_note_prefix(note, rv, "--password-file");
    *password = take_line(&text, pool);
    return **password != '\0' ? rv : zk_note(note, ZK_E_USAGE, "there is no password in the first line of '%s'", path);
}

/* ---- credentials ---- */

/* Move *TEXT past its first comments, and return their number.  A file with nothing else has a password with #. */
static int skip_comments(const char **text, apr_pool_t *pool)
{
    const char *rest = *text;
    int count = 0;

    for (; *rest == '#'; count++)
        (void)take_line(&rest, pool);
    if (rest[strspn(rest, " \t\r\n")] == '\0')
        return 0;
    *text = rest;
    return count;
}

/* The USER:PASSWORD of a LINE that begins with the scheme digest; NULL for other lines. */
static const char *after_digest(const char *line)
{
    line += strspn(line, " \t");
    if (strncmp(line, HADOOP_DIGEST, strlen(HADOOP_DIGEST)) == 0 && strchr(line + strlen(HADOOP_DIGEST), ':') != NULL)
        return line + strlen(HADOOP_DIGEST);
    return strncmp(line, DIGEST, strlen(DIGEST)) == 0 && strchr(line, ':') != NULL ? line + strlen(DIGEST) : NULL;
}

/* Reject LINE if its scheme or user has a pasted character.  If MAY_BE_PASSWORD, a line without a colon has neither. */
static apr_status_t check_line(const char *line, bool may_be_password, int number, const char *path, apr_pool_t *pool,
                               zk_note_t *note)
{
    const char *trimmed = zk_value_trim(line, pool), *user = after_digest(line);
    int32_t pasted = ZK_PASTED_NONE;

    if (user != NULL)
        pasted = zk_pasted_in_name(user, strcspn(user, ":"));
    else if (strncmp(trimmed, DIGEST, strlen(DIGEST)) == 0 ||
             strncmp(trimmed, SUPER_WITH_WIDE_COLON, strlen(SUPER_WITH_WIDE_COLON)) == 0)
        pasted = zk_pasted_in_word(trimmed, strcspn(trimmed, ":"));
    else if (strchr(trimmed, ':') != NULL)
        pasted = zk_pasted_in_name(trimmed, strcspn(trimmed, " :"));
    else if (!may_be_password)
        pasted = zk_pasted_in_word(trimmed, strcspn(trimmed, " "));
    if (pasted == ZK_PASTED_NONE)
        return APR_SUCCESS;
    return zk_note(note, ZK_E_USAGE, "--auth: line %d of '%s' contains %s before the password: type it again in ASCII",
                   number, path, zk_pasted_describe(pasted, pool));
}

const char *zk_auth_line_superuser(const char *line, apr_pool_t *pool)
{
    if (after_digest(line) != NULL)
        return after_digest(line);
    line = zk_value_trim(line, pool); /* editors leave blanks */
    return strchr(line, ':') != NULL ? line : apr_pstrcat(pool, "super:", line, NULL);
}

apr_status_t zk_auth_file_read_superuser(const char **credential, const char *path, apr_pool_t *pool, zk_note_t *note)
{
    const char *text = "";
    const char *first;
    int number;
    apr_status_t rv = read_auth(&text, path, pool, note);

    if (rv != APR_SUCCESS)
        return rv;
    number = 1 + skip_comments(&text, pool);
    first = take_line(&text, pool);
    if (*zk_value_trim(first, pool) == '\0')
        return zk_note(note, ZK_E_USAGE, "--auth: the first line of '%s' is empty; it must be super:PASSWORD", path);
    *credential = zk_auth_line_superuser(first, pool);
    rv = check_line(first, true, number, path, pool, note);
    while (rv == APR_SUCCESS && after_digest(first) != NULL && strncmp(*credential, "super:", 6) != 0 &&
           *text != '\0') {
        const char *line = take_line(&text, pool), *later = after_digest(line);

        rv = check_line(*line != '#' ? line : "", true, ++number, path, pool, note);
        if (later != NULL && strncmp(later, "super:", 6) == 0)
            *credential = later;
    }
    return rv;
}

apr_status_t zk_auth_file_read(const apr_array_header_t **lines, const char *path, apr_pool_t *pool, zk_note_t *note)
{
    apr_array_header_t *found = apr_array_make(pool, 2, sizeof(zk_auth_line_t));
    const char *text = "";
    apr_status_t rv = read_auth(&text, path, pool, note);
    int first = rv == APR_SUCCESS ? 1 + skip_comments(&text, pool) : 1;

    for (int number = first; rv == APR_SUCCESS && *text != '\0'; number++) {
        const char *line = take_line(&text, pool);
        const char *trimmed = zk_value_trim(line, pool);
        size_t word = strcspn(trimmed, " :");

        if (*line == '#' && number > first)
            continue;
        rv = check_line(line, number == first && trimmed[word] != ' ', number, path, pool, note);
        if (rv != APR_SUCCESS)
            break;
        if (trimmed[word] == ' ')
            APR_ARRAY_PUSH(found, zk_auth_line_t) =
                (zk_auth_line_t){apr_pstrmemdup(pool, trimmed, word), strstr(line, trimmed) + word + 1};
        else if (trimmed[word] == ':' || (word > 0 && number == first))
            APR_ARRAY_PUSH(found, zk_auth_line_t) = (zk_auth_line_t){"digest", zk_auth_line_superuser(line, pool)};
        else if (word > 0)
            rv = zk_note(note, ZK_E_USAGE, "--auth: line %d of '%s' is not a credential; " ZK_AUTH_FILE_FORMS, number,
                         path);
    }
    *lines = found;
    return rv;
}
