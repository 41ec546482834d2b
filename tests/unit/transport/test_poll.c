/* test_poll.c -- tests that the results of kqueue get the form of those of epoll and poll. */
#include "transport/poll.h"

#include "lib/zk_test.h"

static char sockets[3]; /* only their addresses are used */

static apr_pollfd_t entry(int number, apr_int16_t events)
{
    return (apr_pollfd_t){.desc.s = (apr_socket_t *)&sockets[number], .client_data = &sockets[number],
                          .rtnevents = events};
}

static void a_socket_has_one_entry_with_all_its_events(void)
{
    apr_pollfd_t found[] = {entry(2, APR_POLLOUT), entry(0, APR_POLLIN), entry(1, APR_POLLOUT), entry(2, APR_POLLIN)};
    const apr_int16_t events[] = {APR_POLLIN, APR_POLLOUT, APR_POLLIN | APR_POLLOUT};

    CU_ASSERT_EQUAL_FATAL(zk_poll_merge(found, 4), 3);
    for (int i = 0; i < 3; i++) {
        CU_ASSERT_PTR_EQUAL(found[i].client_data, &sockets[i]);
        CU_ASSERT_EQUAL(found[i].rtnevents, events[i]);
    }
}

static void only_a_socket_that_cannot_be_written_has_hung_up(void)
{
    apr_pollfd_t found[] = {entry(0, APR_POLLIN | APR_POLLHUP), entry(0, APR_POLLOUT),
                            entry(1, APR_POLLOUT | APR_POLLHUP), entry(1, APR_POLLIN | APR_POLLHUP)};

    CU_ASSERT_EQUAL_FATAL(zk_poll_merge(found, 4), 2);
    CU_ASSERT_EQUAL(found[0].rtnevents, APR_POLLIN | APR_POLLOUT);
    CU_ASSERT_EQUAL(found[1].rtnevents, APR_POLLIN | APR_POLLOUT | APR_POLLHUP);
}

static const zk_test_t tests[] = {
    {"a socket has one entry with all its events", a_socket_has_one_entry_with_all_its_events},
    {"only a socket that cannot be written has hung up", only_a_socket_that_cannot_be_written_has_hung_up},
    {NULL, NULL},
};

ZK_TEST_SUITE(suite_poll, "transport/poll", tests, NULL, NULL);
