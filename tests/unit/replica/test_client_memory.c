/* test_client_memory.c -- tests the limits on the memory that clients need. */
#include "fixture.h"

#include <apr_strings.h>

enum { EPHEMERALS = 1000, CLIENTS = 10 };

static client_t *owner;
static client_t *clients[CLIENTS];

static const char *child(int number)
{
    return apr_psprintf(zk_test_pool(), "/p/instance-%08d", number);
}

static void setup(void)
{
    fixture_setup();
    fixture_options()->read_step_cost = 100;
    fixture_options()->limits.kept_bytes = 0;
    fixture_restart();
    owner = client_connect();
    client_create(owner, "/p", "", 0);
    fixture_check_every_step(false);
    for (int i = 0; i < EPHEMERALS; i++)
        client_create(owner, child(i), "", 1);
    fixture_check_every_step(true);
    for (int i = 0; i < CLIENTS; i++)
        clients[i] = client_connect();
}

static void limit_output(int64_t bytes)
{
    zk_replica_set_limits(fixture_replica(), &(zk_replica_limits_t){.reply_bytes = bytes});
}

static void run(void)
{
    for (int i = 0; i < 1000 && zk_replica_has_more(fixture_replica()); i++)
        fixture_event(ZK_EVENT_TICK);
    CU_ASSERT_FALSE(zk_replica_has_more(fixture_replica()));
}

/* Take all frames of CLIENT, which must be events, and return their number. */
static int take_events(client_t *client)
{
    int count = 0;

    for (; client_has_frame(client); count++)
        CU_ASSERT_EQUAL(client_next(client).xid, ZK_XID_NOTIFICATION);
    return count;
}

static void post_list(client_t *client)
{
    zk_get_children_request_t request = {zk_str("/p"), false};

    client_send(client, ZK_OP_GET_CHILDREN, &zk_record_get_children_request, &request);
}

static void watchers_share_the_events_of_a_txn(void)
{
    limit_output(60000);
    for (int i = 0; i < CLIENTS; i++)
        client_add_watch(clients[i], "/p", ZK_ADD_WATCH_RECURSIVE);
    client_post_close(owner);
    for (int i = 0; i < CLIENTS; i++) {
        CU_ASSERT_EQUAL(take_events(clients[i]), EPHEMERALS);
        CU_ASSERT_FALSE(client_is_closed(clients[i]));
    }
}

static void a_client_that_misses_an_event_gets_no_response(void)
{
    limit_output(1000);
    client_add_watch(clients[0], "/p", ZK_ADD_WATCH_RECURSIVE);
    for (int i = 0; i < EPHEMERALS; i += 100)
        client_exists(clients[1], child(i), true, NULL);
    fixture_auto_sync(false);
    client_post_close(owner);
    client_post_create(clients[0], "/later", "", 0);
    fixture_sync();
    CU_ASSERT_TRUE(take_events(clients[0]) < EPHEMERALS);
    CU_ASSERT_TRUE(client_is_closed(clients[0]));
    CU_ASSERT_EQUAL(take_events(clients[1]), EPHEMERALS / 100);
    CU_ASSERT_FALSE(client_is_closed(clients[1]));
    CU_ASSERT_EQUAL(zk_replica_stats(fixture_replica())->memory_disconnects, 1);
}

static void events_behind_long_reads_are_limited(void)
{
    limit_output(300000);
    for (int i = 0; i < CLIENTS; i++) {
        client_add_watch(clients[i], "/p", ZK_ADD_WATCH_RECURSIVE);
        post_list(clients[i]);
    }
    client_post_close(owner);
    run();
    for (int i = 0; i < CLIENTS; i++)
        CU_ASSERT_TRUE(client_is_closed(clients[i]) && !client_has_frame(clients[i]));
}

static const zk_test_t tests[] = {
    {"watchers share the events of a txn", watchers_share_the_events_of_a_txn},
    {"a client that misses an event gets no response", a_client_that_misses_an_event_gets_no_response},
    {"events behind long reads are limited", events_behind_long_reads_are_limited},
    {NULL, NULL}};

ZK_TEST_SUITE(suite_client_memory, "replica/client_memory", tests, setup, fixture_teardown);
