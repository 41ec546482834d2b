/* counter.h -- raises the counters of sequential names by creating and deleting children.
 *
 * The server counts the children ever created under a znode and does not let clients set that
 * count; it can only be raised by creating a child and deleting it again.  Both are done in one
 * transaction, many times over, so that no other client ever sees the child. */
#ifndef ZK_ZKCLI_TRANSFER_COUNTER_H
#define ZK_ZKCLI_TRANSFER_COUNTER_H

#include <stdint.h>

#include "zkcli/shell/shell.h"

typedef struct zk_cli_counter {
    const char *path;
    int32_t target; /* the least number that the next sequential child must get */
    int32_t found;  /* result: the number that it would have got */
    int32_t code;   /* result: the first failure */
} zk_cli_counter_t;

/* Raise the COUNT COUNTERS, except those that are more than GAP_MAX below their target.  Ctrl+C stops it early. */
void zk_cli_raise_counters(zk_shell_t *shell, zk_cli_counter_t *counters, size_t count, int32_t gap_max);

#endif
