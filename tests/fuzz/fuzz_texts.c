/* fuzz_texts.c -- parses short texts that come from clients, the console and other servers.
 *
 * Each input is tried as a server list, a connection string, a quota, the name of a lock znode, a time, a rate limit
 * and a response to `srvr`. */
#include "fuzz.h"

#include <string.h>
#include <apr_general.h>

#include "auth/rate_rule.h"
#include "base/moment.h"
#include "client/hosts.h"
#include "membership/server_list.h"
#include "survey/health.h"
#include "tree/quota.h"
#include "wire/contenders.h"

#define NOW_MS INT64_C(1700000000000)

static void parse_bytes(zk_str_t bytes)
{
    zk_server_list_t *list;
    zk_quota_track_t quota;
    zk_contender_t contender;
    zk_note_t note = {""};

    if (zk_server_list_parse(&list, bytes, true, &note) == APR_SUCCESS)
        zk_server_list_release(list);
    else
        ZK_ASSERT(note.text[0] != '\0');
    (void)zk_quota_parse(&quota, bytes);
    (void)zk_contender_parse(&contender, bytes);
}

static void parse_string(const char *text, apr_pool_t *pool)
{
    zk_health_member_t member = {0};
    zk_rate_rule_t rule = {0};
    zk_hosts_t *hosts;
    zk_moment_t moment;
    zk_note_t note = {""};

    if (zk_hosts_parse(&hosts, text, pool, &note) != APR_SUCCESS)
        ZK_ASSERT(note.text[0] != '\0');
    (void)zk_moment_read(&moment, text, NOW_MS);
    (void)zk_rate_rule_parse(&rule, text);
    zk_health_read_srvr(&member, text, pool);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static apr_pool_t *pool;
    char *text;

    if (size == 0)
        return 0;
    if (pool == NULL)
        ZK_ASSERT(apr_initialize() == APR_SUCCESS && apr_pool_create(&pool, NULL) == APR_SUCCESS);
    parse_bytes(zk_str_n((const char *)data, size));
    text = zk_calloc(1, size + 1); /* not from the pool, so that the sanitizer detects reads past the end */
    memcpy(text, data, size);
    parse_string(text, pool);
    apr_pool_clear(pool);
    zk_free(text);
    return 0;
}
