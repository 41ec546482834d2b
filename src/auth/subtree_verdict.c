/* subtree_verdict.c -- decides whether subtree rules allow a request. */
#include "auth/subtree_nodes.h"

#include <string.h>

#include "auth/id_pattern.h"
#include "wire/opcode.h"

#define QUOTA_ROOT "/zookeeper/quota"

typedef struct subtree_judgement {
    const zk_subtree_rules_t *rules;
    const zk_auth_config_t *config;
    zk_identities_t *identities;
    zk_subtree_memo_t *memo; /* may be NULL */
    bool with_trials;
    int64_t searched;
} subtree_judgement_t;

/* ---- one rule ---- */

static bool matches(const subtree_judgement_t *judgement, const zk_subtree_line_t *line)
{
    if (line->is_acl_id)
        return zk_auth_matches(judgement->config, &line->who, judgement->identities);
    if (judgement->config->digest_users == nullptr && zk_str_equal_c(line->who.scheme, "digest"))
        return false; /* anybody can claim a name */
    for (int32_t i = 0; i < zk_identities_count(judgement->identities); i++) {
        zk_id_t identity = zk_identities_at(judgement->identities, i);

        if (zk_id_pattern_match(&line->who, &identity) >= 0)
            return true;
    }
    return false;
}

/* The permissions that RULE grants.  Its number of lines is added to *LINES. */
static int32_t match_lines(const subtree_judgement_t *judgement, const zk_subtree_line_t *rule, int64_t *lines)
{
    int32_t perms = 0;

    for (const zk_subtree_line_t *line = rule; line != nullptr; line = line->next_in_rule, ++*lines)
        if ((line->perms & ~perms) != 0 && matches(judgement, line))
            perms |= line->perms;
    return perms;
}

void zk_subtree_memo_clear(zk_subtree_memo_t *memo)
{
    if (memo->identities != nullptr)
        zk_identities_release(memo->identities);
    *memo = (zk_subtree_memo_t){};
}

static int32_t perms_in(const subtree_judgement_t *judgement, const zk_subtree_line_t *rule)
{
    zk_subtree_memo_t *memo = judgement->memo;
    int64_t lines = 0;

    if (memo == nullptr)
        return match_lines(judgement, rule, &lines);
    if (memo->identities != judgement->identities) {
        zk_subtree_memo_clear(memo);
        memo->identities = zk_identities_hold(judgement->identities);
    }
    if (memo->rule[rule->is_trial] != rule) {
        memo->rule[rule->is_trial] = rule;
        memo->perms[rule->is_trial] = match_lines(judgement, rule, &lines);
    }
    return memo->perms[rule->is_trial];
}

/* ---- the rules below a path ---- */

/* The node after NODE in a walk below TOP; NULL at its end.  Unless IS_DEEP, the walk has only the children of TOP. */
static const zk_subtree_node_t *next_below(const zk_subtree_node_t *top, const zk_subtree_node_t *node, bool is_deep)
{
    if (is_deep && node->first_child != nullptr)
        return node->first_child;
    while (node != top && node->next_sibling == nullptr)
        node = node->parent;
    return node != top ? node->next_sibling : nullptr;
}

/* A rule in that walk that grants one of PERMS, or unless WANTS_GRANT none of them; NULL if there is no such rule. */
static const zk_subtree_line_t *find_below(subtree_judgement_t *judgement, const zk_subtree_node_t *top, bool is_deep,
                                           int32_t perms, bool wants_grant)
{
    for (const zk_subtree_node_t *node = top->first_child; node != nullptr; node = next_below(top, node, is_deep)) {
        const zk_subtree_line_t *rule = zk_subtree_node_rule(node, judgement->with_trials);

        judgement->searched++;
        if (rule != nullptr && ((match_lines(judgement, rule, &judgement->searched) & perms) != 0) == wants_grant)
            return rule;
    }
    return nullptr;
}

/* ---- a request ---- */

static const zk_subtree_line_t *find_denying(subtree_judgement_t *judgement, zk_str_t path, int32_t perm,
                                             zk_subtree_scope_t scope)
{
    const zk_subtree_node_t *node = zk_subtree_node_nearest(judgement->rules, path);
    const zk_subtree_line_t *rule = zk_subtree_node_covering(node, judgement->with_trials);
    bool has_rules_below = node->path.length >= path.length; /* "" is the root too */

    if (rule != nullptr && (perms_in(judgement, rule) & perm) == 0) {
        bool is_on_the_way = scope == ZK_SUBTREE_EXISTENCE && has_rules_below &&
                             find_below(judgement, node, true, ZK_PERM_ALL, true) != nullptr;

        return is_on_the_way ? nullptr : rule;
    }
    if (has_rules_below && (scope == ZK_SUBTREE_CHILDREN || scope == ZK_SUBTREE_ALL))
        return find_below(judgement, node, scope == ZK_SUBTREE_ALL, perm, false);
    return nullptr;
}

/* Cut SUFFIX off *TEXT if that ends in it. */
static bool take_suffix(zk_str_t *text, const char *suffix)
{
    size_t size = zk_str_size(*text), suffix_size = strlen(suffix);
    bool has_suffix = size >= suffix_size && memcmp(text->data + size - suffix_size, suffix, suffix_size) == 0;

    if (has_suffix)
        *text = zk_str_n(text->data, size - suffix_size);
    return has_suffix;
}

/* A request below QUOTA_ROOT also needs the rule of the znode that it stands for: r to read, and a to write.  A quota
 * limits and counts all below that. */
static const zk_subtree_line_t *find_denying_quota(subtree_judgement_t *judgement, const zk_subtree_request_t *request)
{
    zk_str_t path = zk_str_n(request->path.data + strlen(QUOTA_ROOT), zk_str_size(request->path) - strlen(QUOTA_ROOT));
    bool is_quota = take_suffix(&path, "/zookeeper_limits") || take_suffix(&path, "/zookeeper_stats");

    if ((request->perm & ZK_PERM_READ) != 0)
        return is_quota ? find_denying(judgement, path, request->perm, ZK_SUBTREE_ZNODE) : nullptr;
    return find_denying(judgement, path, ZK_PERM_ADMIN, is_quota ? ZK_SUBTREE_ALL : request->scope);
}

static const zk_subtree_line_t *judge(subtree_judgement_t *judgement, const zk_subtree_request_t *request)
{
    const zk_subtree_line_t *rule = find_denying(judgement, request->path, request->perm, request->scope);
    bool tracks_server_list = rule != nullptr && (request->perm & ZK_PERM_READ) != 0 &&
                              zk_str_equal_c(request->path, "/zookeeper/config");

    if (rule == nullptr && zk_str_starts_with(request->path, QUOTA_ROOT "/"))
        return find_denying_quota(judgement, request);
    return tracks_server_list ? nullptr : rule;
}

zk_subtree_verdict_t zk_subtree_rules_judge(const zk_subtree_rules_t *rules, const zk_auth_config_t *config,
                                            const zk_subtree_request_t *request, zk_subtree_memo_t *memo)
{
    subtree_judgement_t judgement = {rules, config, request->identities, memo, false, 0};
    const zk_subtree_line_t *rule;

    if (zk_identities_is_super(request->identities))
        return (zk_subtree_verdict_t){.rule = ZK_STR_NULL};
    rule = judge(&judgement, request);
    if (rule != nullptr)
        return (zk_subtree_verdict_t){true, rule->path, judgement.searched};
    judgement.with_trials = true;
    rule = rules->has_trials ? judge(&judgement, request) : nullptr;
    return (zk_subtree_verdict_t){false, rule != nullptr ? rule->path : ZK_STR_NULL, judgement.searched};
}
