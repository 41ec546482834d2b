/* options.h -- reads the options of the program from its arguments and the environment. */
#ifndef ZK_ZKCLI_OPTIONS_H
#define ZK_ZKCLI_OPTIONS_H

#include <stdbool.h>
#include <stdint.h>
#include <apr_pools.h>

#include "base/buffer.h"
#include "base/log.h"
#include "base/status.h"
#include "cli/connect.h"
#include "zkcli/arguments.h"
#include "zkcli/dialect.h"

typedef struct zk_cli_options {
    const char *connect;
    int32_t timeout_ms;
    bool read_only;
    bool wait_for_connection;
    bool help;
    bool no_colour;
    bool is_quiet; /* -q: results alone, and exit codes by the kind of failure */
    zk_connect_options_t connection;
    zk_dialect_t dialect;
    const char *dialect_name;
    zk_log_level_t log_level;
    bool has_log_level;         /* else it depends on whether output is a terminal */
    zk_command_words_t command; /* empty: read lines */
} zk_cli_options_t;

/* Parse ARGV[1...].  False with a sentence in NOTE; unknown options are named in COMPLAINTS and
 * ignored. */
bool zk_cli_parse_options(zk_cli_options_t *options, int argc, const char *const *argv,
                          zk_buffer_t *complaints, apr_pool_t *pool, zk_note_t *note);

#endif
