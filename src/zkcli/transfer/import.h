/* import.h -- defines the state of an import, shared by import_command.c (reads) and import_send.c
 * (sends). */
#ifndef ZK_ZKCLI_TRANSFER_IMPORT_H
#define ZK_ZKCLI_TRANSFER_IMPORT_H

#include <stdbool.h>
#include <stdint.h>
#include <apr_tables.h>

#include "base/arena.h"
#include "cli/export.h"
#include "zkcli/shell/lines.h"
#include "zkcli/shell/shell.h"

/* A longer line is sent alone: the server may close the connection because of it, which would fail
 * the others. */
enum { ZK_CLI_IMPORT_LARGE_BYTES = 256 * 1024 };

typedef struct zk_cli_import_item zk_cli_import_item_t;

typedef struct zk_cli_import {
    zk_shell_t *shell;
    const char *name; /* of the file, for messages */
    zk_cli_lines_t lines;
    zk_arena_t *arena; /* of one line */
    bool skips;
    bool overwrites;
    bool takes_ephemerals;
    int32_t gap_max;

    /* position in the lines */
    const char *target; /* replaces ROOT; NULL: the same path */
    const char *root;   /* NULL before the first znode */
    bool has_first;
    bool has_last;
    int64_t znodes;

    /* requests and their results */
    zk_cli_import_item_t *lost; /* its connection was lost: to be sent again in two requests; or
                                 * NULL */
    int waiting;
    size_t waiting_bytes;
    int64_t created;
    int64_t overwritten;
    int64_t skipped;
    int64_t ephemerals;
    apr_array_header_t *open;   /* of open_znode_t */
    apr_array_header_t *raises; /* of raise_t */

    /* the failure with the lowest line */
    bool has_failed;
    int64_t failed_line;
    int32_t failed_code;
    const char *failed_path;
    zk_note_t note;
} zk_cli_import_t;

/* Record the failure of LINE with CODE at PATH, unless an earlier line failed. */
void zk_cli_import_fail(zk_cli_import_t *import, int64_t line, int32_t code, const char *path);

/* Send the requests that create the znode of DUMP, whose text is LINE, at PATH; the answers are
 * counted in IMPORT. */
void zk_cli_import_send(zk_cli_import_t *import, const zk_export_line_t *dump, const char *path,
                        zk_str_t line);

/* Send again a request that was lost with its connection and may have been longer than the server
 * accepts.  Not from a callback. */
void zk_cli_import_resend(zk_cli_import_t *import);

#endif
