/* value.c -- takes the data for create and set from an argument, a file or standard input. */
#include "zkcli/znodes/value.h"

#include <string.h>
#include <apr_lib.h>
#include <apr_strings.h>

#include "base/base64.h"
#include "base/decode.h"
#include "base/plat.h"
#include "zkcli/print.h"
#include "zkcli/shell/lines.h"
#include "zkcli/tools.h"

/* Is NAME a device for standard input, such as /dev/stdin?  Other names are not compared: on Windows, a question about
 * a pipe waits while another thread reads it. */
static bool names_standard_input(const char *name, apr_pool_t *pool)
{
    apr_finfo_t named;
    apr_finfo_t input;
    apr_file_t *file;

    return strncmp(name, "/dev/", 5) == 0 && apr_stat(&named, name, APR_FINFO_IDENT, pool) == APR_SUCCESS &&
           apr_file_open_stdin(&file, pool) == APR_SUCCESS &&
           apr_file_info_get(&input, APR_FINFO_IDENT, file) == APR_SUCCESS && named.device == input.device &&
           named.inode == input.inode;
}

/* Why the file NAME, NULL for standard input, cannot hold a value; NULL if it can. */
static const char *find_obstacle(zk_shell_t *shell, const char *name)
{
    const char *content = zk_cli_input_holds(shell);

    if (content != NULL && (name == NULL || names_standard_input(name, shell->scratch)))
        return apr_psprintf(shell->scratch, "--file: standard input holds %s; name a file", content);
    if (name == NULL && plat_input_is_terminal())
        return "--file -: standard input is a terminal; send the value through a pipe, or name a file";
    return NULL;
}

/* Read the file NAME, or standard input, into *DATA; APR_ENOSPC if it has more than BYTES_MAX. */
static apr_status_t read_file(zk_shell_t *shell, const char *name, size_t bytes_max, zk_str_t *data)
{
    zk_cli_lines_t input;
    apr_status_t rv = zk_cli_lines_open(&input, shell, name);

    if (rv != APR_SUCCESS)
        return rv;
    rv = zk_cli_lines_read_all(&input, bytes_max);
    if (rv == APR_SUCCESS)
        *data = zk_arena_copy_str(shell->arena, zk_buffer_str(&input.buffer));
    zk_cli_lines_close(&input);
    return rv;
}

/* TEXT without the byte-order mark and the line ends that a file of base64 may have. */
static zk_str_t unfold(zk_shell_t *shell, zk_str_t text)
{
    char *joined = zk_arena_calloc(shell->arena, zk_str_size(text) + 1, 1);
    size_t size = 0;

    for (size_t at = zk_decode_mark_size(text.data, zk_str_size(text)); at < zk_str_size(text); at++)
        if (!apr_isspace(text.data[at]))
            joined[size++] = text.data[at];
    return zk_str_n(joined, size);
}

/* Replace *DATA, which a NUL follows, by the bytes that it encodes.  False after printing an error. */
static bool decode(zk_shell_t *shell, zk_str_t *data)
{
    zk_buffer_t decoded = ZK_BUFFER_INIT;
    bool is_base64 = zk_base64_decode(&decoded, *data);

    if (is_base64)
        *data = zk_arena_copy_str(shell->arena, zk_buffer_str(&decoded));
    else
        zk_cli_refuse(shell, "Invalid base64 data");
    zk_buffer_free(&decoded);
    return is_base64;
}

static bool take_file(zk_shell_t *shell, const char *word, bool is_base64, zk_str_t *data)
{
    const char *name = strcmp(word, "-") != 0 ? word : NULL;
    const char *shown = name != NULL ? apr_pstrcat(shell->scratch, "'", name, "'", NULL) : "standard input";
    const char *obstacle = find_obstacle(shell, name);
    size_t bytes_max = zk_cli_request_bytes_max(shell);
    size_t file_bytes_max = is_base64 && bytes_max < INT32_MAX / 2 ? 2 * bytes_max : bytes_max;
    zk_note_t note;
    apr_status_t rv;

    if (obstacle != NULL) {
        zk_cli_refuse(shell, obstacle);
        return false;
    }
    rv = read_file(shell, name, file_bytes_max, data);
    if (rv == APR_SUCCESS && is_base64) {
        *data = unfold(shell, *data);
        if (!decode(shell, data))
            return false;
    }
    if (rv == APR_SUCCESS && zk_str_size(*data) <= bytes_max)
        return true;
    if (rv == APR_SUCCESS || rv == APR_ENOSPC)
        zk_note(&note, APR_SUCCESS,
                "the value in %s has more than %d bytes; if the servers have a larger jute.maxbuffer, set it here too: "
                "CLIENT_JVMFLAGS=-Djute.maxbuffer=BYTES",
                shown, (int)bytes_max);
    else
        zk_note(&note, rv, "cannot read %s", shown);
    zk_cli_complain(shell, note.text);
    return false;
}

bool zk_cli_take_value(zk_shell_t *shell, const zk_arguments_t *arguments, bool is_base64, zk_str_t *data)
{
    const char *file = zk_arguments_value(arguments, "file");

    if (file != NULL)
        return take_file(shell, file, is_base64, data);
    *data = zk_str(arguments->count > 1 ? arguments->words[1] : NULL);
    return !is_base64 || zk_str_is_null(*data) || decode(shell, data);
}
