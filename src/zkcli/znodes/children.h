/* children.h -- lists the children of one znode by pages, over lost connections. */
#ifndef ZK_ZKCLI_ZNODES_CHILDREN_H
#define ZK_ZKCLI_ZNODES_CHILDREN_H

#include "wire/records.h"
#include "zkcli/shell/shell.h"

/* PAGE, which may be empty, is valid during the call. */
typedef void zk_cli_page_fn_t(zk_shell_t *shell, const zk_children_page_response_t *page, void *baton);

/* Pass the children of PATH after the name AFTER (null: all) to TAKE, in the order of their names; with WATCH leave a
 * child watch.  Returns ZK_CODE_OK, also when Ctrl+C or a refused write ended it before the page whose `left` is 0. */
int32_t zk_cli_list_children(zk_shell_t *shell, zk_str_t path, zk_str_t after, bool watch, zk_cli_page_fn_t *take,
                             void *baton);

/* A read in the middle of a listing has failed with CODE, after RETRIES repetitions: is it to be sent again? */
bool zk_cli_reads_again(const zk_shell_t *shell, int32_t code, int retries);

#endif
