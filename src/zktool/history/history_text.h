/* history_text.h -- describes changes and znodes of the past to the printers of cli. */
#ifndef ZK_ZKTOOL_HISTORY_HISTORY_TEXT_H
#define ZK_ZKTOOL_HISTORY_HISTORY_TEXT_H

#include "audit/writers.h"
#include "cli/output.h"
#include "cli/print.h"
#include "history/past.h"

/* Longer values are cut in lines of text. */
enum { ZK_TOOL_VALUE_BYTES_MAX = 200 };

/* Write CHANGE, which WRITER has made, as a line (cli/change.h). */
void zk_tool_put_change(FILE *to, const zk_change_t *change, const zk_writer_t *writer, bool as_json);

/* Convert KIND for the printers of cli. */
zk_cli_kind_t zk_tool_kind(zk_znode_kind_t kind);

#endif
