/* test_spared.c -- tests which old snapshots and logs a purge spares. */
#include "store_fixture.h"

#include <apr_file_io.h>

#include "base/plat.h"
#include "store/spared.h"

#define PLENTY (INT64_C(1) << 40)
#define DAY_MS (INT64_C(24) * 3600 * 1000)
#define ALL_SNAPSHOTS "snapshot.18 snapshot.28 snapshot.38 snapshot.48 snapshot.58 snapshot.68 snapshot.78"
#define RETAINED_SNAPSHOTS "snapshot.58 snapshot.68 snapshot.78"

static zk_spared_t spared;

static void setup(void)
{
    spared = (zk_spared_t){.is_one_disk = false};
}

/* Write log.10 to log.70, and a snapshot in the middle of each. */
static void write_history(void)
{
    for (int64_t first = 0x10; first <= 0x70; first += 0x10) {
        fixture_write_log(fixture_store(), first, first + 0xf);
        fixture_write_snapshot(fixture_store(), first + 8, 1, first + 8);
    }
}

static void purge_with(zk_purge_t kind, zk_disk_amount_t snapshots_room, zk_disk_amount_t logs_room)
{
    spared.room[ZK_SPARED_SNAPSHOTS] = snapshots_room;
    spared.room[ZK_SPARED_LOGS] = logs_room;
    CU_ASSERT_EQUAL(zk_store_purge_own(fixture_store(), 3, kind, &spared, NULL, NULL, zk_test_pool(), NULL),
                    APR_SUCCESS);
    CU_ASSERT_FALSE(zk_spared_lacks_room(&spared));
}

static const zk_disk_amount_t plenty = {PLENTY, PLENTY};

static void purge(void)
{
    purge_with(ZK_PURGE_LIGHT, plenty, plenty);
}

static void set_age(const char *name, int days)
{
    apr_file_mtime_set(fixture_path(name), apr_time_from_msec(plat_wall_ms() - days * DAY_MS), zk_test_pool());
}

static void old_files_stay_and_lose_their_padding(void)
{
    fixture_result_t result;
    int64_t padded;

    write_history();
    padded = zk_test_size(fixture_path("log.10"));
    purge_with(ZK_PURGE_THOROUGH, plenty, plenty);
    CU_ASSERT_STRING_EQUAL(fixture_log_names("snapshot"), ALL_SNAPSHOTS);
    CU_ASSERT_EQUAL(spared.files, 8);
    CU_ASSERT(zk_test_size(fixture_path("log.10")) < padded / 2 && zk_test_size(fixture_path("log.40")) < padded / 2);
    CU_ASSERT_EQUAL(zk_test_size(fixture_path("log.70")), padded);
    for (unsigned zxid = 0x28; zxid <= 0x78; zxid += 0x10)
        apr_file_remove(fixture_path(apr_psprintf(zk_test_pool(), "snapshot.%x", zxid)), zk_test_pool());
    CU_ASSERT_EQUAL(fixture_load(fixture_store(), &result), APR_SUCCESS);
    CU_ASSERT(result.in_order && result.txns == 0x7f - 0x18 && !result.loaded.torn_tail);
}

static void the_oldest_files_go_first_when_either_disk_lacks_room(void)
{
    zk_disk_amount_t room = plenty;

    write_history();
    purge();
    room.bytes = spared.taken[ZK_SPARED_LOGS].bytes * ZK_SPARED_ROOM_MULTIPLE - 1;
    purge_with(ZK_PURGE_LIGHT, plenty, room);
    CU_ASSERT_STRING_EQUAL(fixture_log_names("log"), "log.20 log.30 log.40 log.50 log.60 log.70");
    CU_ASSERT_STRING_EQUAL(fixture_log_names("snapshot"), "snapshot.28 snapshot.38 snapshot.48 " RETAINED_SNAPSHOTS);
    room.bytes = spared.taken[ZK_SPARED_SNAPSHOTS].bytes * ZK_SPARED_ROOM_MULTIPLE - 1;
    purge_with(ZK_PURGE_LIGHT, room, plenty);
    CU_ASSERT_STRING_EQUAL(fixture_log_names("log"), "log.30 log.40 log.50 log.60 log.70");
    purge_with(ZK_PURGE_LIGHT, plenty, (zk_disk_amount_t){PLENTY, 2 * ZK_SPARED_ROOM_MULTIPLE - 1});
    CU_ASSERT_STRING_EQUAL(fixture_log_names("log"), "log.40 log.50 log.60 log.70");
    purge_with(ZK_PURGE_LIGHT, plenty, (zk_disk_amount_t){-PLENTY, PLENTY});
    CU_ASSERT_STRING_EQUAL(fixture_log_names("log"), "log.50 log.60 log.70");
    CU_ASSERT_STRING_EQUAL(fixture_log_names("snapshot"), RETAINED_SNAPSHOTS);
    CU_ASSERT_EQUAL(spared.files, 0);
}

static void snapshots_and_logs_share_the_room_of_one_disk(void)
{
    const zk_disk_amount_t room = {PLENTY, 4 * ZK_SPARED_ROOM_MULTIPLE};

    write_history();
    purge_with(ZK_PURGE_LIGHT, room, room);
    CU_ASSERT_EQUAL(spared.files, 8);
    spared.is_one_disk = true;
    purge_with(ZK_PURGE_LIGHT, room, room);
    CU_ASSERT_STRING_EQUAL(fixture_log_names("log"), "log.30 log.40 log.50 log.60 log.70");
}

static void the_last_seven_days_stay_with_the_snapshot_before_them(void)
{
    write_history();
    set_age("snapshot.18", 9);
    set_age("snapshot.28", 8);
    set_age("snapshot.38", 6);
    purge();
    CU_ASSERT_STRING_EQUAL(fixture_log_names("snapshot"), "snapshot.28 snapshot.38 snapshot.48 " RETAINED_SNAPSHOTS);
    CU_ASSERT_STRING_EQUAL(fixture_log_names("log"), "log.20 log.30 log.40 log.50 log.60 log.70");
}

static void migrate(int days_ago)
{
    zk_store_kept_t kept;

    write_history();
    set_age("snapshot.18", 90);
    set_age("snapshot.28", 80);
    CU_ASSERT_EQUAL(
        zk_store_keep(fixture_store(), true, plat_wall_ms() - days_ago * DAY_MS, &kept, zk_test_pool(), NULL),
        APR_SUCCESS);
}

static void files_of_another_server_have_no_age_limit_and_stay_unchanged(void)
{
    migrate(30);
    purge();
    CU_ASSERT_STRING_EQUAL(fixture_log_names("snapshot"), ALL_SNAPSHOTS);
    CU_ASSERT_EQUAL(zk_test_size(fixture_path("log.10")), zk_test_size(fixture_path("log.70")));
    purge_with(ZK_PURGE_LIGHT, plenty, (zk_disk_amount_t){PLENTY, 2 * ZK_SPARED_ROOM_MULTIPLE});
    CU_ASSERT_STRING_EQUAL(fixture_log_names("log"), "log.30 log.40 log.50 log.60 log.70");
}

static void files_that_a_purge_must_keep_do_not_count_as_spared(void)
{
    write_history();
    zk_store_protect(fixture_store(), 0x30);
    purge();
    CU_ASSERT_EQUAL(spared.files, 4);
    purge_with(ZK_PURGE_LIGHT, plenty, (zk_disk_amount_t){-PLENTY, 0});
    CU_ASSERT_STRING_EQUAL(fixture_log_names("log"), "log.30 log.40 log.50 log.60 log.70");
}

static void the_first_day_after_a_migration_needs_no_room(void)
{
    migrate(0);
    purge_with(ZK_PURGE_LIGHT, plenty, (zk_disk_amount_t){-PLENTY, 0});
    CU_ASSERT_STRING_EQUAL(fixture_log_names("snapshot"), ALL_SNAPSHOTS);
    CU_ASSERT_EQUAL(spared.files, 0);
}

static void superseded_files_count_and_go_with_the_first_snapshot(void)
{
    enum { BYTES = 2 << 20 };

    write_history();
    fixture_write_noise("snapshot-5.superseded", BYTES);
    purge();
    CU_ASSERT_TRUE(zk_test_exists(fixture_path("snapshot-5.superseded")));
    purge_with(ZK_PURGE_LIGHT, (zk_disk_amount_t){BYTES, PLENTY}, plenty);
    CU_ASSERT_STRING_EQUAL(fixture_log_names("snapshot"), "snapshot.28 snapshot.38 snapshot.48 " RETAINED_SNAPSHOTS);
}

static void the_number_of_files_is_limited(void)
{
    enum { COUNT = ZK_SPARED_FILES_MAX };
    zk_data_file_t *files = apr_pcalloc(zk_test_pool(), (COUNT + 1) * sizeof(*files));
    const zk_old_files_t old = {files, files, COUNT, COUNT, .kept_zxid = -1, .foreign_zxid = INT64_MAX};

    for (int i = 0; i <= COUNT; i++)
        files[i] = (zk_data_file_t){.path = zk_test_path("absent"), .zxid = i};
    spared.room[ZK_SPARED_SNAPSHOTS] = spared.room[ZK_SPARED_LOGS] = plenty;
    CU_ASSERT_EQUAL(zk_spared_choose(&spared, &old, zk_test_pool()), COUNT / 2);
    CU_ASSERT_EQUAL(spared.files, ZK_SPARED_FILES_MAX);
}

static const zk_test_t tests[] = {
    {"old files stay, and lose their padding", old_files_stay_and_lose_their_padding},
    {"the oldest files go first when either disk lacks room", the_oldest_files_go_first_when_either_disk_lacks_room},
    {"snapshots and logs share the room of one disk", snapshots_and_logs_share_the_room_of_one_disk},
    {"the last seven days stay, with the snapshot before them", the_last_seven_days_stay_with_the_snapshot_before_them},
    {"files of another server have no age limit, and stay unchanged",
     files_of_another_server_have_no_age_limit_and_stay_unchanged},
    {"files that a purge must keep do not count as spared", files_that_a_purge_must_keep_do_not_count_as_spared},
    {"the first day after a migration needs no room", the_first_day_after_a_migration_needs_no_room},
    {"superseded files count, and go with the first snapshot", superseded_files_count_and_go_with_the_first_snapshot},
    {"the number of files is limited", the_number_of_files_is_limited},
    {NULL, NULL}};

ZK_TEST_SUITE(suite_spared, "store/spared", tests, setup, fixture_close);
