/* test_removal.c -- tests that large files are freed in pieces, in bounded time, and never under a reader. */
#include "store_fixture.h"

#include <string.h>

#include <apr_file_io.h>

#include "store/removal.h"

#define MB ((int64_t)1 << 20)

static zk_data_file_t write_file(const char *name, int64_t bytes)
{
    zk_data_file_t file = {.bytes = bytes};

    fixture_store();
    file.path = fixture_path(name);
    zk_test_write(file.path, memset(apr_palloc(zk_test_pool(), (size_t)bytes), 'x', (size_t)bytes), (size_t)bytes);
    return file;
}

/* Remove FILE; returns the number of pieces. */
static int64_t remove_file(const zk_data_file_t *file)
{
    zk_removal_t removal = {.count = 0};

    CU_ASSERT_EQUAL(zk_removal_add(&removal, file, zk_test_pool()), APR_SUCCESS);
    return zk_removal_finish(&removal, fixture_store());
}

static void a_large_file_loses_its_name_first_and_then_its_space(void)
{
    zk_data_file_t file = write_file("snapshot.1", 3 * MB + 1);
    zk_removal_t removal = {.count = 0};

    CU_ASSERT_EQUAL(zk_removal_add(&removal, &file, zk_test_pool()), APR_SUCCESS);
    CU_ASSERT_FALSE(zk_test_exists(file.path));
#ifdef __linux__
    CU_ASSERT(zk_removal_finish(&removal, fixture_store()) >= 2); /* 4, or fewer on a slow disk */
#endif
    CU_ASSERT_EQUAL(removal.count, 0);
}

static void a_small_file_is_removed_at_once(void)
{
    zk_data_file_t file = write_file("log.1", MB);

    CU_ASSERT_EQUAL(remove_file(&file), 0);
    CU_ASSERT_FALSE(zk_test_exists(file.path));
}

static void a_file_that_is_being_read_stays_whole(void)
{
    zk_data_file_t file = write_file("snapshot.1", 3 * MB);
    char *bytes = apr_pcalloc(zk_test_pool(), (size_t)file.bytes);
    apr_file_t *reader;

    CU_ASSERT_EQUAL_FATAL(apr_file_open(&reader, file.path, APR_FOPEN_READ, 0, zk_test_pool()), APR_SUCCESS);
    CU_ASSERT_EQUAL(remove_file(&file), 0);
    CU_ASSERT_EQUAL(apr_file_read_full(reader, bytes, (size_t)file.bytes, NULL), APR_SUCCESS);
    CU_ASSERT_EQUAL(bytes[file.bytes - 1], 'x');
    apr_file_close(reader);
    CU_ASSERT_FALSE(zk_test_exists(file.path));
}

static void a_file_with_a_second_name_stays_whole(void)
{
    zk_data_file_t file = write_file("snapshot.1", 3 * MB);
    size_t size;

    CU_ASSERT_EQUAL_FATAL(apr_file_link(file.path, fixture_path("backup")), APR_SUCCESS);
    CU_ASSERT_EQUAL(remove_file(&file), 0);
    CU_ASSERT_FALSE(zk_test_exists(file.path));
    (void)zk_test_read(fixture_path("backup"), &size);
    CU_ASSERT_EQUAL(size, 3 * MB);
}

static void more_files_than_are_kept_open_are_removed_too(void)
{
    zk_removal_t removal = {.count = 0};
    int i;

    for (i = 1; i <= ZK_REMOVAL_FILES_MAX + 2; i++) {
        zk_data_file_t file = write_file(apr_psprintf(zk_test_pool(), "log.%x", i), MB + 1);

        CU_ASSERT_EQUAL(zk_removal_add(&removal, &file, zk_test_pool()), APR_SUCCESS);
        CU_ASSERT(removal.count <= ZK_REMOVAL_FILES_MAX);
    }
    (void)zk_removal_finish(&removal, fixture_store());
    CU_ASSERT_STRING_EQUAL(fixture_log_names("log"), "");
}

static void pieces_grow_when_time_runs_out_or_the_log_grows_fast(void)
{
    CU_ASSERT_EQUAL(zk_removal_piece_bytes(1000 * MB, 0, 0, 0), MB);
    CU_ASSERT_EQUAL(zk_removal_piece_bytes(1000 * MB, 600 * MB, 1000, MB), MB);
    CU_ASSERT_EQUAL(zk_removal_piece_bytes(1000 * MB, 100 * MB, 1000, MB), 400 * MB);
    CU_ASSERT_EQUAL(zk_removal_piece_bytes(1000 * MB, 100 * MB, 2000, MB), 900 * MB);
    CU_ASSERT_EQUAL(zk_removal_piece_bytes(1000 * MB, 10 * MB, 10, 5 * MB), 30 * MB);
}

static const zk_test_t tests[] = {
    {"a large file loses its name first and then its space", a_large_file_loses_its_name_first_and_then_its_space},
    {"a small file is removed at once", a_small_file_is_removed_at_once},
    {"a file that is being read stays whole", a_file_that_is_being_read_stays_whole},
    {"a file with a second name stays whole", a_file_with_a_second_name_stays_whole},
    {"more files than are kept open are removed too", more_files_than_are_kept_open_are_removed_too},
    {"pieces grow when time runs out or the log grows fast", pieces_grow_when_time_runs_out_or_the_log_grows_fast},
    {NULL, NULL}};

ZK_TEST_SUITE(suite_removal, "store/removal", tests, NULL, NULL);
