/* fuzz_subtree_rules.c -- reads the input after its first line as subtree rules, and judges that line as a path.
 *
 * A rejected text must have a reason.  A verdict must not depend on the memo, and a request that touches more must not
 * be allowed if one that touches less is denied. */
#include "fuzz.h"

#include <string.h>

#include "auth/subtree_rules.h"
#include "wire/opcode.h"

static void judge(const zk_subtree_rules_t *rules, zk_str_t path)
{
    const zk_auth_config_t config = {.digest_enabled = true, .digest_algorithm = "SHA1"};
    zk_identities_t *identities = zk_identities_for_address(zk_str("10.0.0.1"));
    zk_subtree_memo_t memo = {};

    for (int32_t perm = ZK_PERM_READ; perm <= ZK_PERM_ADMIN; perm <<= 1) {
        bool is_denied[ZK_SUBTREE_ALL + 1];

        for (zk_subtree_scope_t scope = ZK_SUBTREE_ZNODE; scope <= ZK_SUBTREE_ALL; scope++) {
            const zk_subtree_request_t request = {identities, path, perm, scope};

            is_denied[scope] = zk_subtree_rules_judge(rules, &config, &request, &memo).is_denied;
            ZK_ASSERT(is_denied[scope] == zk_subtree_rules_judge(rules, &config, &request, nullptr).is_denied);
        }
        ZK_ASSERT(is_denied[ZK_SUBTREE_EXISTENCE] <= is_denied[ZK_SUBTREE_ZNODE]);
        ZK_ASSERT(is_denied[ZK_SUBTREE_ZNODE] <= is_denied[ZK_SUBTREE_CHILDREN]);
        ZK_ASSERT(is_denied[ZK_SUBTREE_CHILDREN] <= is_denied[ZK_SUBTREE_ALL]);
    }
    zk_subtree_memo_clear(&memo);
    zk_identities_release(identities);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const char *input = (const char *)data, *line_end = size > 0 ? memchr(input, '\n', size) : nullptr, *fault;
    zk_buffer_t lines = ZK_BUFFER_INIT;
    zk_subtree_rules_t *rules;
    zk_str_t path;
    int32_t number;

    if (line_end == nullptr)
        return 0;
    path = zk_str_n(input, (size_t)(line_end - input));
    rules = zk_subtree_rules_parse(zk_str_n(line_end, size - zk_str_size(path)), &number, &fault);
    ZK_ASSERT((rules == nullptr) == (fault != nullptr));
    if (rules == nullptr)
        return 0;
    judge(rules, path);
    zk_subtree_rules_describe(rules, path, &lines);
    zk_buffer_free(&lines);
    zk_subtree_rules_destroy(rules);
    return 0;
}
