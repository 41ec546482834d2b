/* shadow_config.c -- makes the configuration of an observer out of that of a member.
 *
 * Only what is needed to reach the ensemble and to read its records is taken over.  All else has its default or is
 * off, so a key that names a file, a directory or a port of the member has no effect here.
 *
 * The id is far above those of members.  So no other server connects to this one, and none is taken for it. */
#include "zkserver/shadow/shadow.h"

#include <string.h>

#include "base/plat.h"

#define ID_MIN (INT64_C(1) << 40)
#define ID_MASK UINT64_C(0xffffff)

static int64_t choose_id(const zk_server_list_t *servers)
{
    int64_t id = ID_MIN;
    uint64_t random = 0;
    int32_t i;

    for (i = 0; i < servers->count; i++)
        if (servers->members[i].sid >= id)
            id = servers->members[i].sid + 1;
    if (plat_random_bytes(&random, sizeof(random)) != APR_SUCCESS)
        random = (uint64_t)plat_monotonic_ns();
    return id + (int64_t)(random & ID_MASK);
}

static apr_status_t release(void *list)
{
    zk_server_list_release(list);
    return APR_SUCCESS;
}

/* The servers of MEMBER, and the observer ID on its host, where it accepts no connection.  The host is that of the
 * certificate. */
static const zk_server_list_t *add_observer(const zk_config_t *member, int64_t id)
{
    const zk_server_list_t *servers = member->servers;
    const zk_member_t *self = zk_server_list_find(servers, member->server_id);
    zk_member_address_t address = {
        self != NULL ? self->addresses[0].host : servers->members[0].addresses[0].host, 0, 0};
    zk_member_t *all = apr_palloc(member->pool, sizeof(*all) * ((size_t)servers->count + 1));
    zk_server_list_t *list;

    memcpy(all, servers->members, sizeof(*all) * (size_t)servers->count);
    all[servers->count] = (zk_member_t){.sid = id,
                                        .is_observer = true,
                                        .addresses_count = 1,
                                        .addresses = &address,
                                        .client_port = -1,
                                        .weight = 1};
    list = zk_server_list_create(all, servers->count + 1, servers->is_hierarchical, 0);
    apr_pool_cleanup_register(member->pool, list, release, apr_pool_cleanup_null);
    return list;
}

/* How MEMBER reaches the others, and proves who it is. */
static void take_links(zk_config_t *config, const zk_config_t *member)
{
    config->tick_ms = member->tick_ms;
    config->init_limit_ticks = member->init_limit_ticks;
    config->sync_limit_ticks = member->sync_limit_ticks;
    config->connect_limit_ticks = member->connect_limit_ticks;
    config->leader_retry_ms = member->leader_retry_ms;
    config->election_connect_timeout_ms = member->election_connect_timeout_ms;
    config->election_read_timeout_ms = member->election_read_timeout_ms;
    config->election_keepalive = member->election_keepalive;
    config->notification_min_ms = member->notification_min_ms;
    config->notification_max_ms = member->notification_max_ms;
    config->multi_address_enabled = member->multi_address_enabled;
    config->reachability_check = member->reachability_check;
    config->reachability_timeout_ms = member->reachability_timeout_ms;
    config->ssl_quorum = member->ssl_quorum;
    config->ssl_quorum_port_unification = member->ssl_quorum_port_unification;
    config->quorum_tls = member->quorum_tls;
    config->quorum_ssl_verifies = member->quorum_ssl_verifies;
    config->quorum_ssl_verifies_accepted = member->quorum_ssl_verifies_accepted;
    config->quorum_ssl_reverse_lookup = member->quorum_ssl_reverse_lookup;
    config->quorum_sasl = member->quorum_sasl;
    config->quorum_learner_sasl = member->quorum_learner_sasl;
    config->quorum_learner_context = member->quorum_learner_context;
    config->quorum_initiator = member->quorum_initiator;
    config->quorum_initiator_waits = member->quorum_initiator_waits;
    config->quorum_realm = member->quorum_realm;
    memcpy(config->quorum_services, member->quorum_services, sizeof(config->quorum_services));
}

apr_status_t zk_shadow_config(zk_config_t **out, const zk_config_t *member, const char *data_dir,
                              zk_note_t *note)
{
    zk_config_t *config = zk_config_create(member->pool);
    apr_status_t rv = zk_config_default(config, data_dir, note);

    if (rv != APR_SUCCESS)
        return rv;
    take_links(config, member);
    config->frame_bytes_max = member->frame_bytes_max;
    config->record_extra_bytes = member->record_extra_bytes;
    config->memory_limit_mb = member->memory_limit_mb;
    config->emulate_353_ttl = member->emulate_353_ttl;
    config->extended_types_enabled = member->extended_types_enabled;
    config->client_port = -1;
    config->admin_enabled = false;
    config->digest_enabled = true;
    config->reconfig_enabled = false;
    config->distributed = true;
    config->observer = true;
    config->server_id = choose_id(member->servers);
    config->servers = add_observer(member, config->server_id);
    *out = config;
    return APR_SUCCESS;
}
