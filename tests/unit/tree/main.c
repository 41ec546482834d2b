/* main.c -- runs the tests of the module tree, a suite per file. */
#include "lib/zk_test.h"

extern const zk_test_suite_t suite_cells, suite_body, suite_check, suite_path, suite_digest, suite_acl,
    suite_tree, suite_znode, suite_apply, suite_replay, suite_quota, suite_index, suite_reaper,
    suite_scan, suite_sorted, suite_walk, suite_watch, suite_model, suite_golden, suite_kept_list, suite_order,
    suite_memory, suite_segments;

int main(int argc, const char *const *argv)
{
    static const zk_test_suite_t *const suites[] = {
        &suite_cells, &suite_body, &suite_check, &suite_path,   &suite_digest, &suite_acl,    &suite_tree,
        &suite_znode, &suite_apply, &suite_replay, &suite_quota,  &suite_index,  &suite_reaper,
        &suite_scan,  &suite_sorted, &suite_walk,  &suite_watch,  &suite_model,  &suite_golden,
        &suite_kept_list, &suite_order, &suite_memory, &suite_segments, NULL};

    return zk_test_run(argc, argv, suites);
}
