/* print.c -- prints a list of servers as Java's servers write it.
 *
 * Members are in the order of a Java HashMap of their numbers, which is ascending up to 15; where
 * two of them share a bucket, Java's order depends on the other keys of its zoo.cfg, and ours is
 * ascending.  Several addresses of one member are sorted by host.  An IPv6 address is written out
 * in full.
 *
 * Facts: upstream QuorumMaj.toString, QuorumHierarchical.toString, QuorumPeer.QuorumServer.toString;
 * the JDK's HashMap and Inet6Address. */
#include "membership/server_list.h"

#include <inttypes.h>
#include <string.h>
#include <apr_strings.h>

#include "base/buffer.h"
#include "base/host.h"

/* The bucket of SID in a HashMap of BUCKETS. */
static uint32_t bucket_of(int64_t sid, uint32_t buckets)
{
    uint32_t hash = (uint32_t)((uint64_t)sid ^ (uint64_t)sid >> 32);

    return (hash ^ hash >> 16) & (buckets - 1);
}

static void print_addresses(zk_buffer_t *out, const zk_member_t *member, apr_pool_t *pool)
{
    size_t size = (size_t)member->addresses_count * sizeof(zk_member_address_t);
    zk_member_address_t *sorted = apr_palloc(pool, size);
    int32_t i, at;

    for (i = 0; i < member->addresses_count; i++) {
        zk_member_address_t address = member->addresses[i];

        address.host = zk_host_in_full(address.host, pool);
        for (at = i; at > 0 && strcmp(sorted[at - 1].host, address.host) > 0; at--)
            sorted[at] = sorted[at - 1];
        sorted[at] = address;
    }
    for (i = 0; i < member->addresses_count; i++) {
        const char *address = zk_host_with_port(sorted[i].host, sorted[i].quorum_port, pool);

        zk_buffer_printf(out, "%s%s:%u", i > 0 ? "|" : "", address, (unsigned)sorted[i].election_port);
    }
}

/* A semicolon, and the address for clients unless HOST is NULL. */
static void print_client(zk_buffer_t *out, const char *host, int32_t port, apr_pool_t *pool)
{
    zk_buffer_printf(out, ";%s", host != NULL ? zk_host_with_port(zk_host_in_full(host, pool), port, pool) : "");
}

static void print_member(zk_buffer_t *out, const zk_member_t *member, apr_pool_t *pool)
{
    zk_buffer_printf(out, "server.%" PRId64 "=", member->sid);
    print_addresses(out, member, pool);
    zk_buffer_printf(out, ":%s", member->is_observer ? "observer" : "participant");
    if (member->client_port >= 0 || member->secure_host != NULL)
        print_client(out, member->client_host, member->client_port, pool);
    if (member->secure_host != NULL)
        print_client(out, member->secure_host, member->secure_port, pool);
    zk_buffer_printf(out, "\n");
}

static void print_members(zk_buffer_t *out, const zk_member_t *members, int32_t count,
                          apr_pool_t *pool)
{
    uint32_t buckets = 16;
    uint32_t bucket;
    int32_t i;

    while ((uint32_t)count > buckets / 4 * 3)
        buckets *= 2;
    for (bucket = 0; bucket < buckets; bucket++)
        for (i = 0; i < count; i++)
            if (bucket_of(members[i].sid, buckets) == bucket)
                print_member(out, &members[i], pool);
}

/* Find the first member of the lowest group above LAST, or with IS_FIRST of the lowest group of
 * all; -1 at the end. */
static int32_t next_group(const zk_member_t *members, int32_t count, bool is_first, int64_t last)
{
    int32_t best = -1;
    int32_t i;

    for (i = 0; i < count; i++)
        if (members[i].has_group && (is_first || members[i].group > last) &&
            (best < 0 || members[i].group < members[best].group))
            best = i;
    return best;
}

static void print_groups(zk_buffer_t *out, const zk_member_t *members, int32_t count)
{
    int32_t first = next_group(members, count, true, 0);
    int32_t i;

    while (first >= 0) {
        int64_t group = members[first].group;
        const char *separator = "=";

        zk_buffer_printf(out, "group.%" PRId64, group);
        for (i = first; i < count; i++)
            if (members[i].has_group && members[i].group == group) {
                zk_buffer_printf(out, "%s%" PRId64, separator, members[i].sid);
                separator = ":";
            }
        zk_buffer_printf(out, "\n");
        first = next_group(members, count, false, group);
    }
    for (i = 0; i < count; i++)
        if (!members[i].is_observer || members[i].has_weight)
            zk_buffer_printf(out, "weight.%" PRId64 "=%" PRId64 "\n", members[i].sid,
                             members[i].weight);
}

zk_str_t zk_server_list_print(const zk_member_t *members, int32_t count, bool is_hierarchical,
                              int64_t version, apr_pool_t *pool)
{
    zk_buffer_t text = ZK_BUFFER_INIT;
    const char *copy;
    size_t size;

    print_members(&text, members, count, pool);
    if (is_hierarchical)
        print_groups(&text, members, count);
    zk_buffer_printf(&text, "version=%" PRIx64, (uint64_t)version);
    size = zk_buffer_size(&text);
    copy = apr_pstrmemdup(pool, (const char *)zk_buffer_bytes(&text), size);
    zk_buffer_free(&text);
    return zk_str_n(copy, size);
}
