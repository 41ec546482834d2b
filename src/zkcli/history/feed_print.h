/* feed_print.h -- prints changes of znodes as lines, with the data that was there before where it is known. */
#ifndef ZK_ZKCLI_HISTORY_FEED_PRINT_H
#define ZK_ZKCLI_HISTORY_FEED_PRINT_H

#include "audit/writers.h"
#include "base/map.h"
#include "zkcli/shell/shell.h"

/* Data that is remembered to be printed as the old one; what comes after that many bytes is forgotten. */
#define ZK_CLI_FEED_OLD_BYTES_MAX ((size_t)64 * 1024 * 1024)

typedef struct zk_cli_feed_printer {
    zk_shell_t *shell;
    bool as_json;
    bool wants_data;
    bool wants_old;
    zk_map_str_t values; /* path -> its data after the last change */
    size_t bytes;        /* of paths and data in it */
} zk_cli_feed_printer_t;

/* Print CHANGE, which comes after those of earlier calls; WRITER may be NULL.  IS_SILENT: only remember its data. */
void zk_cli_feed_print(zk_cli_feed_printer_t *printer, const zk_znode_change_t *change, const zk_writer_t *writer,
                       bool is_silent);

void zk_cli_feed_printer_free(zk_cli_feed_printer_t *printer);

/* Does CHANGE stand for ephemerals that were deleted with its session, and that the log does not list? */
bool zk_cli_feed_is_gap(const zk_znode_change_t *change);

#endif
