/* import_input.c -- reads the lines of an import, and checks that each is valid and that none is missing. */
#include <inttypes.h>
#include <string.h>
#include <apr_strings.h>

#include "base/charset.h"
#include "base/decode.h"
#include "base/plat.h"
#include "client/path.h"
#include "tree/path.h"
#include "zkcli/tools.h"
#include "zkcli/transfer/import.h"

const char *zk_import_target(const zk_import_t *import)
{
    return import->target != NULL ? import->target : import->root;
}

/* Check that LINE, just read, is at a valid place in the input. */
static void place(zk_import_t *import, const zk_export_line_t *line)
{
    int64_t number = import->lines.number;

    if (import->has_last) {
        zk_import_reject(import, number, "unexpected data after the last line");
    } else if (line->type == ZK_CLI_LINE_FIRST) {
        if (import->root != NULL)
            zk_import_reject(import, number, "a first line in the middle of the file");
        import->has_first = true;
        import->root = apr_pstrdup(import->shell->scratch, line->root.data);
    } else if (line->type == ZK_CLI_LINE_LAST) {
        if (line->znodes != import->znodes)
            zk_import_reject(import, number, "this line counts %" PRId64 " znodes, but %" PRId64 " were read",
                             line->znodes, import->znodes);
        if (line->left_out > 0 && import->prunes)
            zk_import_reject(import, number, "export -k has left out znodes, which --prune would delete");
        import->has_last = true;
    } else {
        if (import->root == NULL)
            import->root = apr_pstrdup(import->shell->scratch, line->path.data);
        import->znodes++;
        if (!zk_path_is_within(line->path, zk_str(import->root)))
            zk_import_reject(import, number, "%s is not below %s", line->path.data, import->root);
    }
}

static void check_end(zk_import_t *import)
{
    int64_t number = import->lines.number;
    zk_note_t note;

    if (import->lines.rv == APR_ENOSPC && !import->lines.is_spool_broken) {
        zk_import_reject(import, number, "the line is longer than any znode");
    } else if (import->lines.rv != APR_SUCCESS) {
        zk_note(&note, import->lines.rv,
                import->lines.is_spool_broken ? "cannot write a temporary copy of the input" : "cannot read on");
        zk_import_reject(import, number, "%s", note.text);
    } else if (import->has_first && !import->has_last) {
        zk_import_reject(import, number, "the file ends without its last line, so it was cut off (to import what "
                                         "there is, remove the first line)");
    } else if (import->znodes == 0 && (!import->has_last || import->prunes)) {
        zk_import_reject(import, number, "no znode in it");
    }
}

/* The path to which PATH of the input is imported. */
static zk_str_t map_path(const zk_import_t *import, zk_str_t path, zk_arena_t *arena)
{
    const char *target = zk_import_target(import);
    const char *rest = path.data + (import->root[1] == '\0' ? 0 : strlen(import->root));

    return zk_client_path_absolute(target[1] == '\0' ? "" : target, zk_str(*rest == '\0' ? "/" : rest), arena);
}

bool zk_import_next(zk_import_t *import, zk_export_line_t *znode, zk_arena_t *arena)
{
    zk_str_t text;
    zk_note_t note;

    while (!import->has_failed && zk_cli_lines_next(&import->lines, &text)) {
        size_t size = zk_str_size(text);
        size_t at = import->lines.number == 1 ? zk_decode_mark_size(text.data, size) : 0;

        while (at < size && (text.data[at] == ' ' || text.data[at] == '\t' || text.data[at] == '\r'))
            at++;
        if (at == size)
            continue;
        text = zk_str_n(text.data + at, size - at);
        if (import->lines.transcoder.is_utf16 && !zk_charset_is_ascii(text))
            zk_import_reject(import, import->lines.number,
                             "the text is in UTF-16 and is not ASCII, so PowerShell's > may have garbled it: give "
                             "`export` a file name, or save the file as UTF-8");
        else if (!zk_export_read(znode, text, arena, &note))
            zk_import_reject(import, import->lines.number, "%s", note.text);
        else
            place(import, znode);
        if (!import->has_failed && znode->type == ZK_CLI_LINE_ZNODE) {
            znode->path = map_path(import, znode->path, arena);
            return true;
        }
    }
    if (!plat_interrupt_seen())
        check_end(import);
    return false;
}
