/* server_list.c -- creates, shares and frees lists of servers. */
#include "membership/server_list.h"

#include <stdlib.h>
#include <string.h>
#include <apr_strings.h>

static int by_sid(const void *a, const void *b)
{
    const zk_member_t *x = a;
    const zk_member_t *y = b;

    return (x->sid > y->sid) - (x->sid < y->sid);
}

/* Copy what MEMBER points to into POOL. */
static void own(zk_member_t *member, apr_pool_t *pool)
{
    size_t size = (size_t)member->addresses_count * sizeof(*member->addresses);
    zk_member_address_t *addresses = apr_palloc(pool, size);
    int32_t i;

    for (i = 0; i < member->addresses_count; i++) {
        addresses[i] = member->addresses[i];
        addresses[i].host = apr_pstrdup(pool, addresses[i].host);
    }
    member->addresses = addresses;
    member->client_host = apr_pstrdup(pool, member->client_host);
    member->secure_host = apr_pstrdup(pool, member->secure_host);
}

static void find_voters(zk_server_list_t *list)
{
    const zk_member_t **voters = apr_palloc(list->pool, (size_t)list->count * sizeof(*voters));
    int32_t i;

    for (i = 0; i < list->count; i++)
        if (!list->members[i].is_observer)
            voters[list->voters_count++] = &list->members[i];
    ZK_ASSERT(list->voters_count <= ZK_VOTERS_MAX);
    list->voters = voters;
}

zk_server_list_t *zk_server_list_create(const zk_member_t *members, int32_t count,
                                        bool is_hierarchical, int64_t version)
{
    zk_server_list_t *list;
    zk_member_t *sorted;
    apr_pool_t *pool;
    int32_t i;

    apr_pool_create_ex(&pool, NULL, zk_pool_abort, NULL);
    list = apr_pcalloc(pool, sizeof(*list));
    sorted = apr_palloc(pool, (size_t)count * sizeof(*sorted));
    for (i = 0; i < count; i++) {
        sorted[i] = members[i];
        own(&sorted[i], pool);
    }
    if (count > 1)
        qsort(sorted, (size_t)count, sizeof(*sorted), by_sid);
    for (i = 1; i < count; i++)
        ZK_ASSERT(sorted[i - 1].sid < sorted[i].sid);
    list->references = 1;
    list->pool = pool;
    list->members = sorted;
    list->count = count;
    list->is_hierarchical = is_hierarchical;
    list->version = version;
    find_voters(list);
    list->text = zk_server_list_print(list->members, count, is_hierarchical, version, pool);
    return list;
}

zk_server_list_t *zk_server_list_with_version(const zk_server_list_t *list, int64_t version)
{
    return zk_server_list_create(list->members, list->count, list->is_hierarchical, version);
}

/* The count is the only part of a shared list that changes. */
static uint32_t *references(const zk_server_list_t *list)
{
    return &((zk_server_list_t *)(uintptr_t)list)->references;
}

zk_server_list_t *zk_server_list_hold(const zk_server_list_t *list)
{
    ZK_ASSERT(list->references > 0 && list->references < UINT32_MAX);
    ++*references(list);
    return (zk_server_list_t *)(uintptr_t)list;
}

void zk_server_list_release(const zk_server_list_t *list)
{
    if (list == NULL)
        return;
    ZK_ASSERT(list->references > 0);
    if (--*references(list) == 0)
        apr_pool_destroy(list->pool);
}

const zk_member_t *zk_server_list_find(const zk_server_list_t *list, int64_t sid)
{
    int32_t low = 0;
    int32_t high = list->count - 1;

    while (low <= high) {
        int32_t middle = low + (high - low) / 2;

        if (list->members[middle].sid == sid)
            return &list->members[middle];
        if (list->members[middle].sid < sid)
            low = middle + 1;
        else
            high = middle - 1;
    }
    return NULL;
}

bool zk_server_list_has_secure_ports(const zk_server_list_t *list)
{
    for (int32_t i = 0; i < list->count; i++)
        if (list->members[i].secure_host != NULL)
            return true;
    return false;
}
