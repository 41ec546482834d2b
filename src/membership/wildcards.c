/* wildcards.c -- keeps wildcard addresses to the server that listens on them.
 *
 * Operators write 0.0.0.0 as the host of a server's own line where its name is no address of its machine.  That says
 * where to listen, and nothing of where others find that server, or of what its certificate is for. */
#include "membership/server_list.h"

#include <apr_strings.h>

#include "base/host.h"

static bool has_wildcard(const zk_member_t *member)
{
    int32_t i;

    for (i = 0; i < member->addresses_count; i++)
        if (zk_host_is_wildcard(member->addresses[i].host))
            return true;
    return false;
}

/* Give the wildcard addresses of MEMBER the hosts of KNOWN, with memory from POOL. */
static void name_hosts(zk_member_t *member, const zk_member_t *known, apr_pool_t *pool)
{
    zk_member_address_t *addresses =
        apr_pmemdup(pool, member->addresses, (size_t)member->addresses_count * sizeof(*addresses));
    int32_t i;

    for (i = 0; i < member->addresses_count; i++) {
        const char *host = zk_member_host_for(known, &addresses[i]);

        if (zk_host_is_wildcard(addresses[i].host) && host != NULL && !zk_host_is_wildcard(host))
            addresses[i].host = host;
    }
    member->addresses = addresses;
    zk_member_sort_addresses(addresses, member->addresses_count);
}

zk_server_list_t *zk_server_list_with_hosts(const zk_server_list_t *list,
                                            const zk_server_list_t *known, const int64_t *self)
{
    zk_server_list_t *result;
    zk_member_t *members;
    bool is_changed = false;
    apr_pool_t *scratch;
    int32_t i;

    apr_pool_create_ex(&scratch, NULL, zk_pool_abort, NULL);
    members = apr_pmemdup(scratch, list->members, (size_t)list->count * sizeof(*members));
    for (i = 0; i < list->count; i++) {
        zk_member_t *member = &members[i];
        const zk_member_t *before = zk_server_list_find(known, member->sid);

        if (before == NULL)
            continue;
        if (self == NULL || member->sid != *self) {
            name_hosts(member, before, scratch);
        } else if (has_wildcard(before) && !zk_member_has_moved(before, member)) {
            member->addresses = before->addresses;
            member->addresses_count = before->addresses_count;
        }
        is_changed |= !zk_member_has_same_addresses(member, &list->members[i]);
    }
    result = is_changed
                 ? zk_server_list_create(members, list->count, list->is_hierarchical, list->version)
                 : zk_server_list_hold(list);
    apr_pool_destroy(scratch);
    return result;
}
