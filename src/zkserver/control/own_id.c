/* own_id.c -- detects a myid file that names the server line of another machine.
 *
 * A foreign address alone proves nothing: behind NAT, no line has an address of this machine.  Callers only report the
 * result, because a configuration may be checked on another machine than its own. */
#include "zkserver/control/own_id.h"

#include <apr_strings.h>

#include "base/plat.h"
#include "cli/output.h"
#include "transport/resolver.h"

enum { LOOKUP_MS_MAX = 2000, POLL_MS = 2 };

typedef enum line_location { LINE_UNKNOWN, LINE_HERE, LINE_ELSEWHERE } line_location_t;

static void ignore_wake(void *baton)
{
    (void)baton;
}

/* Does not listen, which would make a desktop firewall prompt the user. */
static bool can_bind(apr_sockaddr_t *address, apr_pool_t *pool)
{
    bool is_bound = false;
    apr_socket_t *socket;

    for (; address != NULL && !is_bound; address = address->next) {
        if (apr_socket_create(&socket, address->family, SOCK_STREAM, APR_PROTO_TCP, pool) != APR_SUCCESS)
            continue;
        is_bound = apr_socket_bind(socket, address) == APR_SUCCESS;
        (void)apr_socket_close(socket);
    }
    return is_bound;
}

static line_location_t locate(const zk_member_t *member, zk_resolver_t *resolver, int64_t end_ms, apr_pool_t *pool)
{
    line_location_t location = LINE_ELSEWHERE;

    for (int32_t i = 0; i < member->addresses_count && location != LINE_HERE; i++) {
        const zk_lookup_name_t name = {member->addresses[i].host, 0};
        zk_lookup_t *lookup = zk_lookup_start(resolver, zk_lookup_ask_system, &name, 1);
        apr_sockaddr_t *address = NULL;

        while (!zk_lookup_is_done(lookup) && plat_monotonic_ms() < end_ms)
            apr_sleep(apr_time_from_msec(POLL_MS));
        if (!zk_lookup_is_done(lookup) || zk_lookup_result(lookup, 0, &address) != APR_SUCCESS)
            location = LINE_UNKNOWN;
        else if (can_bind(address, pool))
            location = LINE_HERE;
        zk_lookup_drop(lookup);
    }
    return location;
}

const char *zk_own_id_find_mismatch(const zk_config_t *config, apr_pool_t *pool)
{
    const zk_server_list_t *list = config != NULL ? config->servers : NULL;
    const zk_member_t *self = list != NULL ? zk_server_list_find(list, config->server_id) : NULL, *local = NULL;
    int64_t end_ms = plat_monotonic_ms() + LOOKUP_MS_MAX;
    zk_resolver_t *resolver;

    if (self == NULL || self->addresses_count == 0)
        return NULL;
    resolver = zk_resolver_create(list->count, ignore_wake, NULL);
    if (locate(self, resolver, end_ms, pool) == LINE_ELSEWHERE)
        for (int32_t i = 0; i < list->count && local == NULL; i++)
            if (&list->members[i] != self && locate(&list->members[i], resolver, end_ms, pool) == LINE_HERE)
                local = &list->members[i];
    zk_resolver_destroy(resolver);
    if (local == NULL)
        return NULL;
    return apr_psprintf(pool,
                        "'%s/myid' contains %" APR_INT64_T_FMT ", but this machine has the address of server.%"
                        APR_INT64_T_FMT " (%s), not that of server.%" APR_INT64_T_FMT " (%s)",
                        config->data_dir, (apr_int64_t)self->sid, (apr_int64_t)local->sid, local->addresses[0].host,
                        (apr_int64_t)self->sid, self->addresses[0].host);
}

void zk_own_id_warn(const zk_config_t *config, FILE *out, apr_pool_t *pool)
{
    const char *mismatch = zk_own_id_find_mismatch(config, pool);

    if (mismatch != NULL)
        fprintf(out, "warning: %s. " ZK_OWN_ID_HELP "\n", mismatch);
}
