/* main.c -- runs the tests of the module net, a suite per file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_address, suite_buffers, suite_conn, suite_guest, suite_inside,
    suite_handshakes, suite_layer, suite_loop, suite_ports, suite_rate_log, suite_threads, suite_blobs, suite_activity;

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {
        &suite_address,    &suite_rate_log, &suite_conn,    &suite_ports,
        &suite_loop,       &suite_guest,    &suite_inside,  &suite_buffers,
        &suite_handshakes, &suite_layer,    &suite_threads, &suite_blobs,
        &suite_activity,   NULL};

    return zk_test_run(argc, argv, suites);
}
