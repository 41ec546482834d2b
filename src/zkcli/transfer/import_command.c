/* import_command.c -- creates znodes from the lines of an export (cli/export.h): import.
 *
 * A file is read twice: first to check that every line is valid and that the last one is there, so
 * nothing is imported from a damaged file.  Standard input can only be read once; each of its lines
 * is used only if all of it is valid.
 *
 * Znodes are created in the order of the lines, with many requests under way.  After a failure no
 * more are sent; the import waits for those under way and counts them.
 *
 * Counters of sequential names are raised when all znodes exist (counter.h): each znode has already
 * counted the children created under it, so only the difference is added. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <apr_strings.h>
#include <apr_tables.h>

#include "base/charset.h"
#include "base/decode.h"
#include "base/plat.h"
#include "base/value.h"
#include "client/path.h"
#include "client/requests.h"
#include "zkcli/commands.h"
#include "zkcli/print.h"
#include "zkcli/tools.h"
#include "zkcli/transfer/counter.h"
#include "zkcli/transfer/import.h"
#include "wire/code.h"
#include "wire/opcode.h"

enum {
    REQUESTS_MAX = 256, /* requests under way, and bytes of their lines */
    REQUEST_BYTES_MAX = 8 * 1024 * 1024,
    NOTES_MAX = 10, /* ephemerals that are named individually */
    GAP_DEFAULT = 1000000,
    STEP_MS = 100
};

/* An ancestor of the znode of the current line. */
typedef struct open_znode {
    char *path; /* from malloc: as many as znodes in all, but few at a time */
    int32_t next_sequence;
    int64_t children; /* that were sent: its counter is at least that */
} open_znode_t;

/* ---- failures ---- */

/* A hint for the user about CODE, or NULL. */
static const char *hint_of(int32_t code)
{
    switch (code) {
    case ZK_CODE_NODE_EXISTS:
        return "-s leaves znodes that exist as they are, -o gives them data and ACL of the file";
    case ZK_CODE_NO_NODE:
        return "-p creates the parents of the first znode; others need a line of their own before";
    case ZK_CODE_NO_AUTH:
        return "addauth with an identity that may create there (and change data and ACL, with -o)";
    case ZK_CODE_INVALID_ACL:
        return "the server does not know a scheme of the acl, or does not accept an id";
    case ZK_CODE_UNIMPLEMENTED:
        return "the server has no such kind (for ttl it needs extendedTypesEnabled=true)";
    case ZK_CODE_NO_CHILDREN_FOR_EPHEMERALS:
        return "delete the ephemeral znode above it first";
    case ZK_CODE_CONNECTION_LOSS:
    case ZK_CODE_SESSION_EXPIRED:
        return "it may have been done or not; import again with -s or -o (a server also hangs "
               "up on a znode that is larger than its jute.maxbuffer)";
    default:
        return NULL;
    }
}

static void print_counts(const zk_cli_import_t *import, zk_buffer_t *out)
{
    zk_buffer_printf(out, "%" PRId64 " znodes created", import->created);
    if (import->overwritten > 0)
        zk_buffer_printf(out, ", %" PRId64 " overwritten", import->overwritten);
    if (import->skipped > 0)
        zk_buffer_printf(out, ", %" PRId64 " left as they were", import->skipped);
    if (import->ephemerals > 0)
        zk_buffer_printf(out, ", %" PRId64 " ephemeral left out", import->ephemerals);
}

static int complain_of_znode(zk_cli_import_t *import)
{
    zk_buffer_t *err = &import->shell->err;
    const char *hint = hint_of(import->failed_code);

    zk_buffer_printf(err, "import: %s line %" PRId64 ": ", import->name, import->failed_line);
    zk_cli_print_error(err, import->failed_code, import->failed_path, import->shell->dialect);
    zk_buffer_printf(err, "\n");
    if (hint != NULL)
        zk_buffer_printf(err, "hint: %s\n", hint);
    zk_buffer_printf(err, "import: stopped; ");
    print_counts(import, err);
    zk_buffer_printf(err, "\n");
    return zk_cli_fail_by_code(import->shell, import->failed_code);
}

/* Report what NOTE says about the line that was read last. */
static int complain_of_line(zk_cli_import_t *import, bool was_used)
{
    zk_buffer_t *err = &import->shell->err;

    zk_buffer_printf(err, "import: %s", import->name);
    if (import->lines.number > 0)
        zk_buffer_printf(err, " line %" PRId64, import->lines.number);
    zk_buffer_printf(err, ": %s\n", import->note.text);
    if (was_used) {
        zk_buffer_printf(err, "import: stopped; ");
        print_counts(import, err);
        zk_buffer_printf(err, "\n");
    } else {
        zk_buffer_printf(err, "import: nothing was imported\n");
    }
    return ZK_CLI_FAILED;
}

/* ---- checking lines ---- */

/* The path to which PATH of the file is imported, in the line's arena. */
static const char *map_path(const zk_cli_import_t *import, zk_str_t path)
{
    const char *rest = import->root[1] == '\0' ? path.data : path.data + strlen(import->root);
    const char *target = import->target != NULL ? import->target : import->root;
    zk_buffer_t joined = ZK_BUFFER_INIT;
    const char *mapped;

    if (target[1] == '\0')
        target = "";
    if (rest[0] == '/' && rest[1] == '\0')
        rest = ""; /* the root itself */
    zk_buffer_printf(&joined, "%s%s", target, rest);
    if (zk_buffer_size(&joined) == 0)
        zk_buffer_append(&joined, "/", 1);
    mapped = zk_arena_copy(import->arena, zk_buffer_bytes(&joined), zk_buffer_size(&joined));
    zk_buffer_free(&joined);
    return mapped;
}

/* Check that DUMP, just read, is at a valid place in the file. */
static bool place(zk_cli_import_t *import, const zk_export_line_t *dump)
{
    zk_note_t *note = &import->note;

    if (import->has_last) {
        zk_note(note, APR_SUCCESS, "unexpected data after the last line");
        return false;
    }
    switch (dump->type) {
    case ZK_CLI_LINE_FIRST:
        if (import->has_first || import->root != NULL) {
            zk_note(note, APR_SUCCESS, "a first line in the middle of the file");
            return false;
        }
        import->has_first = true;
        import->root = apr_pstrdup(import->shell->scratch, dump->root.data);
        return true;
    case ZK_CLI_LINE_LAST:
        if (dump->znodes != import->znodes)
            zk_note(note, APR_SUCCESS,
                    "this line counts %" PRId64 " znodes, but %" PRId64 " were read", dump->znodes,
                    import->znodes);
        import->has_last = true;
        return dump->znodes == import->znodes;
    case ZK_CLI_LINE_ZNODE:
        if (import->root == NULL)
            import->root = apr_pstrdup(import->shell->scratch, dump->path.data);
        import->znodes++;
        if (zk_cli_is_below(dump->path, zk_str(import->root)))
            return true;
        zk_note(note, APR_SUCCESS, "%s is not below %s", dump->path.data, import->root);
        return false;
    }
    return false;
}

/* Read the next line that is not empty; false at the end or with a sentence in the note. */
static bool next_dump(zk_cli_import_t *import, zk_export_line_t *dump, zk_str_t *line, bool *is_wrong)
{
    *is_wrong = false;
    while (zk_cli_lines_next(&import->lines, line)) {
        size_t size = zk_str_size(*line);
        size_t at = import->lines.number == 1 ? zk_decode_mark_size(line->data, size) : 0;

        while (at < size && strchr(" \t\r", line->data[at]) != NULL && line->data[at] != '\0')
            at++;
        if (at == size)
            continue;
        *line = zk_str_n(line->data + at, size - at);
        if (import->lines.transcoder.is_utf16 && !zk_charset_is_ascii(*line)) {
            zk_note(&import->note, APR_SUCCESS,
                    "the text is in UTF-16 and is not ASCII, so PowerShell's > may have garbled it: give `export` a "
                    "file name, or save the file as UTF-8");
            *is_wrong = true;
            return false;
        }
        zk_arena_reset(import->arena);
        *is_wrong =
            !zk_export_read(dump, *line, import->arena, &import->note) || !place(import, dump);
        return !*is_wrong;
    }
    return false;
}

/* At the end of the lines: check that none is missing. */
static bool check_end(zk_cli_import_t *import)
{
    char why[128];

    if (import->lines.rv == APR_ENOSPC) {
        zk_note(&import->note, APR_SUCCESS, "the line is longer than any znode");
    } else if (import->lines.rv != APR_SUCCESS) {
        apr_strerror(import->lines.rv, why, sizeof(why));
        zk_note(&import->note, APR_SUCCESS, "cannot read on: %s", why);
    } else if (import->has_first && !import->has_last) {
        zk_note(&import->note, APR_SUCCESS,
                "the file ends without its last line, so it was cut off (to import what there is, "
                "remove the first line)");
    } else if (import->znodes == 0 && !import->has_last) {
        zk_note(&import->note, APR_SUCCESS, "no znode in it");
    } else {
        return true;
    }
    return false;
}

static void begin_lines(zk_cli_import_t *import)
{
    import->root = NULL;
    import->has_first = false;
    import->has_last = false;
    import->znodes = 0;
}

/* The first pass over a file. */
static bool check_file(zk_cli_import_t *import)
{
    zk_export_line_t dump;
    zk_str_t line;
    bool is_wrong;

    begin_lines(import);
    while (next_dump(import, &dump, &line, &is_wrong))
        zk_cli_show_progress(import->shell, "import: checked %ld lines",
                             (long)import->lines.number);
    return !is_wrong && (plat_interrupt_seen() || check_end(import));
}

/* ---- waiting ---- */

/* Run the session until fewer than COUNT requests are under way. */
static void wait_below(zk_cli_import_t *import, int count)
{
    while (import->waiting > 0 &&
           (import->waiting >= count || import->waiting_bytes >= REQUEST_BYTES_MAX)) {
        zk_cli_show_progress(import->shell, "import: %ld lines", (long)import->lines.number);
        zk_client_step(import->shell->client, STEP_MS);
        zk_cli_import_resend(import);
    }
}

/* ---- counters ---- */

/* The innermost open znode has all its children: note its counter if they are too few. */
static void close_znode(zk_cli_import_t *import)
{
    open_znode_t *closed = apr_array_pop(import->open);

    if (closed->next_sequence > closed->children)
        APR_ARRAY_PUSH(import->raises, zk_cli_counter_t) = (zk_cli_counter_t){
            .path = apr_pstrdup(import->shell->scratch, closed->path), .target = closed->next_sequence};
    zk_free(closed->path);
}

/* PATH comes next: close what it is not below, count it with its parent, open it. */
static void open_znode(zk_cli_import_t *import, const char *path, int32_t next_sequence)
{
    apr_array_header_t *open = import->open;
    open_znode_t znode = {NULL, next_sequence, 0};
    size_t parent = (size_t)(strrchr(path, '/') - path);

    while (open->nelts > 0 &&
           !zk_cli_is_below(zk_str(path),
                            zk_str(APR_ARRAY_IDX(open, open->nelts - 1, open_znode_t).path)))
        close_znode(import);
    if (open->nelts > 0) {
        open_znode_t *above = &APR_ARRAY_IDX(open, open->nelts - 1, open_znode_t);

        if (strlen(above->path) == (parent > 0 ? parent : 1))
            above->children++;
    }
    znode.path = zk_malloc(strlen(path) + 1);
    memcpy(znode.path, path, strlen(path) + 1);
    APR_ARRAY_PUSH(open, open_znode_t) = znode;
}

/* Raise the counters that are too low.  False if one could not be raised. */
static bool raise_counters(zk_cli_import_t *import)
{
    zk_buffer_t *err = &import->shell->err;
    zk_cli_counter_t *counters = (void *)import->raises->elts;
    bool is_done = true;

    zk_cli_raise_counters(import->shell, counters, (size_t)import->raises->nelts, import->gap_max);
    for (int i = 0; i < import->raises->nelts && !plat_interrupt_seen(); i++) {
        const zk_cli_counter_t *counter = &counters[i];
        int64_t gap = (int64_t)counter->target - counter->found;

        if (counter->code == ZK_CODE_OK && gap <= import->gap_max)
            continue;
        is_done = false;
        zk_buffer_printf(err, "import: the counter of %s is not %" PRId32 " as in the file: ", counter->path,
                         counter->target);
        if (counter->code == ZK_CODE_OK)
            zk_buffer_printf(err, "it is %" PRId32 ", and -g %" PRId64 " would be needed\n", counter->found, gap);
        else
            zk_cli_finish(import->shell, counter->code, counter->path);
    }
    return is_done;
}

/* ---- the command ---- */

static void leave_ephemeral(zk_cli_import_t *import, const char *path)
{
    zk_buffer_t *err = &import->shell->err;

    if (import->ephemerals++ < NOTES_MAX)
        zk_buffer_printf(err, "import: %s line %" PRId64 ": %s is ephemeral and left out\n",
                         import->name, import->lines.number, path);
    else if (import->ephemerals == NOTES_MAX + 1)
        zk_buffer_printf(err, "import: more ephemerals are left out (-e makes them persistent)\n");
}

/* With -p: create the missing parents of PATH. */
static int32_t make_parents(zk_cli_import_t *import, const char *path)
{
    const char *where = path;
    int32_t code = zk_cli_create_parents(import->shell, path, zk_client_acl_open(), &where);

    if (code != ZK_CODE_OK)
        zk_cli_import_fail(import, import->lines.number, code, where);
    return code;
}

/* The second pass over a file, or the only one over standard input. */
static bool import_lines(zk_cli_import_t *import, bool makes_parents)
{
    zk_export_line_t dump;
    zk_str_t line;
    bool is_wrong = false;
    bool is_large;

    begin_lines(import);
    while (!import->has_failed && next_dump(import, &dump, &line, &is_wrong)) {
        const char *path;

        if (dump.type != ZK_CLI_LINE_ZNODE)
            continue;
        path = map_path(import, dump.path);
        if (makes_parents && make_parents(import, path) != ZK_CODE_OK)
            break;
        makes_parents = false;
        if (dump.kind == ZK_CLI_KIND_EPHEMERAL && !import->takes_ephemerals) {
            leave_ephemeral(import, path);
            continue;
        }
        open_znode(import, path, dump.next_sequence);
        is_large = zk_str_size(line) > ZK_CLI_IMPORT_LARGE_BYTES;
        wait_below(import, is_large ? 1 : REQUESTS_MAX);
        if (import->has_failed)
            break;
        zk_cli_import_send(import, &dump, path, line);
        wait_below(import, is_large ? 1 : REQUESTS_MAX);
    }
    wait_below(import, 1);
    while (import->open->nelts > 0)
        close_znode(import);
    return !is_wrong;
}

static int finish(zk_cli_import_t *import, bool is_understood)
{
    zk_buffer_t *err = &import->shell->err;
    bool counters_are_kept;

    if (import->has_failed)
        return complain_of_znode(import);
    if (plat_interrupt_seen())
        is_understood = true; /* so far */
    else if (is_understood)
        is_understood = check_end(import);
    if (!is_understood)
        return complain_of_line(import, true);
    counters_are_kept = raise_counters(import);
    if (counters_are_kept && import->shell->options.is_quiet && !plat_interrupt_seen())
        return ZK_CLI_OK;
    zk_buffer_printf(err, plat_interrupt_seen() ? "import: interrupted; " : "Imported ");
    if (!plat_interrupt_seen())
        zk_buffer_printf(err, "%s: ", import->name);
    print_counts(import, err);
    zk_buffer_printf(err, "\n");
    return counters_are_kept ? ZK_CLI_OK : ZK_CLI_FAILED;
}

static int run(zk_cli_import_t *import, const zk_arguments_t *arguments)
{
    bool only_checks = zk_arguments_has(arguments, "n");

    if (import->lines.file != NULL || only_checks) {
        if (!check_file(import))
            return complain_of_line(import, false);
        if (only_checks) {
            if (!import->shell->options.is_quiet)
                zk_buffer_printf(&import->shell->err, "%s: %" PRId64 " znodes below %s, all well\n",
                                 import->name, import->znodes, import->root);
            return ZK_CLI_OK;
        }
        if (zk_cli_lines_rewind(&import->lines) != APR_SUCCESS)
            return zk_cli_complain(import->shell, "import: the file cannot be read twice");
    }
    return finish(import, import_lines(import, zk_arguments_has(arguments, "p")));
}

static bool take_arguments(zk_cli_import_t *import, const zk_arguments_t *arguments,
                           const char **file)
{
    zk_shell_t *shell = import->shell;
    const char *gap = zk_arguments_value(arguments, "g");
    int64_t gap_max = GAP_DEFAULT;

    if (arguments->count == 0 && plat_input_is_terminal()) {
        zk_cli_usage(shell, "import");
        return false;
    }
    *file = arguments->count > 0 && strcmp(arguments->words[0], "-") != 0 ? arguments->words[0] : NULL;
    if (*file == NULL && zk_cli_input_holds(shell) != NULL) {
        zk_cli_refuse(shell, apr_psprintf(shell->scratch, "import: standard input holds %s; name a file",
                                          zk_cli_input_holds(shell)));
        return false;
    }
    if (gap != NULL && !zk_value_parse_int(gap, &gap_max, 0, INT32_MAX)) {
        zk_cli_refuse(shell, "-g argument must be an int value");
        return false;
    }
    import->skips = zk_arguments_has(arguments, "s");
    import->overwrites = zk_arguments_has(arguments, "o");
    import->takes_ephemerals = zk_arguments_has(arguments, "e");
    import->gap_max = (int32_t)gap_max;
    import->target = arguments->count > 1 ? arguments->words[1] : NULL;
    import->name = *file != NULL ? *file : "standard input";
    if (import->skips && import->overwrites) {
        zk_cli_refuse(shell, "import: -s and -o exclude each other");
        return false;
    }
    return import->target == NULL || zk_cli_path_is_valid(shell, import->target, false);
}

int zk_cli_run_import(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    zk_cli_import_t import = {.shell = shell};
    const char *file;
    apr_status_t rv;
    char why[128];
    int exit_code;

    if (!take_arguments(&import, arguments, &file))
        return ZK_CLI_FAILED;
    rv = zk_cli_lines_open(&import.lines, shell, file);
    if (rv != APR_SUCCESS) {
        apr_strerror(rv, why, sizeof(why));
        zk_buffer_printf(&shell->err, "import: cannot read '%s': %s\n", import.name, why);
        return ZK_CLI_FAILED;
    }
    import.arena = zk_arena_create();
    import.open = apr_array_make(shell->scratch, 16, sizeof(open_znode_t));
    import.raises = apr_array_make(shell->scratch, 16, sizeof(zk_cli_counter_t));
    exit_code = run(&import, arguments);
    zk_cli_lines_close(&import.lines);
    zk_arena_destroy(import.arena);
    return exit_code;
}
