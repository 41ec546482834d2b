/* import_state.h -- declares the state of a running import, and what its files call in each other.  See import.h. */
#ifndef ZK_ZKCLI_TRANSFER_IMPORT_STATE_H
#define ZK_ZKCLI_TRANSFER_IMPORT_STATE_H

#include "wire/batch.h"
#include "zkcli/transfer/import.h"
#include "zkcli/transfer/import_decide.h"
#include "zkcli/transfer/import_parents.h"

typedef struct zk_import_change {
    zk_batch_change_t write; /* its item is the number of the line, or 0 */
    zk_str_t old_data;       /* only for a diff */
    zk_acl_vector_t old_acl;
} zk_import_change_t;

/* How far the input has been read. */
typedef enum zk_import_position {
    ZK_IMPORT_AT_START,
    ZK_IMPORT_IN_LINES,  /* of a file without a first line, which needs no last line either */
    ZK_IMPORT_IN_EXPORT, /* after the first line */
    ZK_IMPORT_AT_END     /* after the last line */
} zk_import_position_t;

typedef enum zk_import_phase {
    ZK_IMPORT_PLANNING, /* the first pass: it collects one transaction, and sends it if all changes fit */
    ZK_IMPORT_STREAMING /* the second pass: it sends a series of transactions */
} zk_import_phase_t;

/* What a pass over the input starts anew. */
typedef struct zk_import_pass {
    zk_import_phase_t phase;
    zk_arena_t *arena;

    /* import_input.c */
    zk_import_position_t position;
    const char *root; /* of the input; NULL at its start */
    int64_t znodes;

    /* import_compare.c */
    zk_import_parents_t parents;
    int64_t unchanged, kept_acls, ephemerals;

    /* import_prune.c */
    zk_map64_t new_values; /* where each value is written, by its hash */
    bool creates_without_acl;

    /* import_counters.c */
    zk_map_str_t counters;   /* the increase that each counter still needs, by path */
    zk_map_str_t containers; /* the same for empty containers, until they get a child */

    /* import_write.c */
    zk_batch_t batch;
    apr_array_header_t *acl_changes;   /* of zk_batch_change_t; they come last, when they cannot deny another write */
    apr_array_header_t *first_creates; /* of zk_batch_change_t: the first create with each ACL */
    zk_map64_t created_acls;           /* the ACLs of those, by their address */
    zk_batch_change_t first_ttl;       /* the first create with a TTL; all zeros if there is none */
    zk_batch_change_t longest;         /* the change with the longest setData; all zeros if all are short */
    size_t longest_bytes;              /* of that request */
    size_t whole_bytes_max;            /* of a request, unless creates are split into a create and a setData */
} zk_import_pass_t;

typedef struct zk_import {
    zk_shell_t *shell;
    const zk_import_options_t *options;
    zk_import_input_t *input;
    const char *chroot;
    zk_import_pass_t pass;

    /* import_write.c */
    bool splits_long_creates; /* the server has a lower jute.maxbuffer than this client */

    /* import_report.c */
    int64_t changes[ZK_BATCH_ACTIONS]; /* that were applied or shown */
    bool has_failed;
    int32_t failed_code; /* of the first failure; OK if it has none */
} zk_import_t;

/* ---- import_input.c ---- */

/* The path to which the root of the input is imported. */
zk_str_t zk_import_target(const zk_import_t *import);

/* The inverse of that mapping for a directory: the path, relative to the target, of PATH, which is at or below it. */
zk_str_t zk_import_relative_path(const zk_import_t *import, zk_str_t path);

/* Read the next znode into ARENA, with the path that it gets.  False at the end, and after a failure. */
bool zk_import_next(zk_import_t *import, zk_export_line_t *znode, zk_arena_t *arena);

/* ---- import_compare.c ---- */

/* Read all of the input, and pass each difference to zk_import_write. */
void zk_import_compare(zk_import_t *import);

/* ---- import_prune.c ---- */

/* Remember that ACTION writes the value of LINE under ACL, which LINE lacks, and which must outlive the pass.  If a
 * znode that the input lacks has the same value, its file was moved. */
void zk_import_note_new_value(zk_import_t *import, zk_import_action_t action, const zk_export_line_t *line,
                              const zk_acl_vector_t *acl);

/* Without --prune: after the comparison, reject a value that was moved to more readers. */
void zk_import_check_moves(zk_import_t *import);

/* After the comparison, pass the deletion of each znode that the input lacks to zk_import_write. */
void zk_import_prune(zk_import_t *import);

/* ---- import_counters.c ---- */

/* The counter of the znode PATH is INCREASE behind that of its line. */
void zk_import_counter_lags(zk_import_t *import, zk_str_t path, int64_t increase, bool is_empty_container);

/* A child of PARENT is created, which raises its counter. */
void zk_import_count_child(zk_import_t *import, zk_str_t parent);

/* Raise the counters if too many are waiting, except those at or above CURRENT, which may get further children. */
void zk_import_limit_counters(zk_import_t *import, zk_str_t current);

/* At the end of the input, raise all counters. */
void zk_import_raise_counters(zk_import_t *import);

/* ---- import_write.c ---- */

/* Prepare and release the fields of this file in the pass. */
void zk_import_begin_writes(zk_import_t *import);
void zk_import_end_writes(zk_import_t *import);

/* False after a failure, also of a request, and after Ctrl+C. */
bool zk_import_goes_on(zk_import_t *import);

/* Remember CHANGE if its value may be too long for the server.  zk_import_write does that too. */
void zk_import_note_length(zk_import_t *import, const zk_batch_change_t *change);

/* Wait for the responses to the requests in flight.  False after a failure. */
bool zk_import_await(zk_import_t *import);

/* Show CHANGE, or add it to the next request.  Its ACL must be one of the `parents` of the pass. */
void zk_import_write(zk_import_t *import, const zk_import_change_t *change);

/* Complete the writes of the pass.  In the first pass, write nothing if they need a series. */
void zk_import_commit(zk_import_t *import);

/* ---- import_report.c ---- */

/* Count and print CHANGE, which was written or is only shown. */
void zk_import_report(zk_import_t *import, const zk_import_change_t *change);

/* Record and print the first failure: a mistake in LINE, the response CODE for its PATH, or the REJECTION of PATH.
 * OTHER is the second znode that the message of some rejections names. */
void zk_import_reject(zk_import_t *import, int64_t line, const char *format, ...) ZK_PRINTF(3, 4);
void zk_import_fail(zk_import_t *import, int64_t line, int32_t code, zk_str_t path);
void zk_import_explain(zk_import_t *import, int64_t line, zk_import_rejection_t rejection, zk_str_t path,
                       zk_str_t other);

/* Print the counts, and return the exit code. */
int zk_import_finish(zk_import_t *import);

#endif
