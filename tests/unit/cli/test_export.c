/* test_export.c -- tests the reader of JSON, and the lines of an export. */
#include "cli/export.h"

#include <string.h>
#include <apr_strings.h>

#include "cli/json_reader.h"
#include "lib/json.h"
#include "lib/texts.h"
#include "lib/zk_test.h"
#include "wire/opcode.h"

static zk_buffer_t out;
static zk_arena_t *arena;
static zk_note_t note;

static void setup(void)
{
    out = ZK_BUFFER_INIT;
    arena = zk_arena_create();
    note.text[0] = '\0';
}

static void teardown(void)
{
    zk_buffer_free(&out);
    zk_arena_destroy(arena);
}

static bool read_string(const char *text, zk_str_t *value)
{
    zk_cli_json_t json = zk_cli_json_reader(zk_str(text), arena, &note);

    *value = zk_cli_json_take_string(&json);
    return zk_cli_json_finish(&json);
}

static void strings_are_read_with_their_escapes(void)
{
    zk_str_t value;

    CU_ASSERT_TRUE(read_string(" \"a\\\"\\\\\\/\\b\\f\\n\\r\\t\\u00e9\\ud83d\\ude00\" ", &value));
    CU_ASSERT_STRING_EQUAL(value.data, "a\"\\/\b\f\n\r\t\xc3\xa9\xf0\x9f\x98\x80");
    CU_ASSERT_TRUE(read_string("\"a\\u0000b\"", &value));
    CU_ASSERT_EQUAL(value.length, 3);
}

static void malformed_strings_are_refused(void)
{
    static const char *const cases[] = {"",
                                        "\"",
                                        "\"a",
                                        "\"\\",
                                        "\"\\\"",
                                        "\"\\x\"",
                                        "\"\\u12\"",
                                        "\"\\u12g4\"",
                                        "\"\\ud800\"",
                                        "\"\\ud800\\n\"",
                                        "\"\\ud800\\u0041\"",
                                        "\"\\udc00\"",
                                        "\"\xff\"",
                                        "\"\n\"",
                                        "\"\\u123",
                                        "a"};
    zk_str_t value;
    size_t i;

    for (i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        note.text[0] = '\0';
        CU_ASSERT_FALSE(read_string(cases[i], &value));
        CU_ASSERT_EQUAL(strncmp(note.text, "column ", 7), 0);
    }
}

static bool read_integer(const char *text, int64_t *value)
{
    zk_cli_json_t json = zk_cli_json_reader(zk_str(text), arena, &note);

    *value = zk_cli_json_take_integer(&json, -5, INT32_MAX);
    return zk_cli_json_finish(&json);
}

static void integers_are_decimal_and_have_limits(void)
{
    static const char *const wrong[] = {
        "", "-", "1.0", "1e3", "-6", "007", "0x1", "2147483648", "99999999999999999999"};
    int64_t value;
    size_t i;

    CU_ASSERT_TRUE(read_integer("2147483647", &value));
    CU_ASSERT_EQUAL(value, INT32_MAX);
    CU_ASSERT_TRUE(read_integer("-5", &value));
    CU_ASSERT_EQUAL(value, -5);
    CU_ASSERT_TRUE(read_integer("0", &value));
    for (i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++)
        CU_ASSERT_FALSE(read_integer(wrong[i], &value));
}

/* ---- lines of an export ---- */

static zk_acl_t acl_entries[] = {{ZK_PERM_ALL, {{"world", 5}, {"anyone", 6}}},
                                 {ZK_PERM_READ, {{"digest", 6}, {"u:a,b=", 6}}}};

static zk_export_line_t make_dump(void)
{
    zk_export_line_t dump = {.type = ZK_CLI_LINE_ZNODE, .kind = ZK_CLI_KIND_TTL, .ttl_ms = 77};

    dump.path = zk_str("/a/\xe6\x95\xb0 \"q\"");
    dump.data = zk_str_n("\0\x01", 2);
    dump.acl.count = 2;
    dump.acl.items = acl_entries;
    dump.next_sequence = 12;
    return dump;
}

static void a_line_of_an_export_is_read_to_the_same_values(void)
{
    zk_export_line_t dump = make_dump();
    zk_export_line_t read;

    zk_export_write(&out, &dump);
    CU_ASSERT_TRUE_FATAL(zk_export_read(&read, zk_str(zk_test_take_buffer(&out)), arena, &note));
    CU_ASSERT_EQUAL(read.type, ZK_CLI_LINE_ZNODE);
    CU_ASSERT_TRUE(zk_str_equal(read.path, dump.path));
    CU_ASSERT_EQUAL(read.kind, ZK_CLI_KIND_TTL);
    CU_ASSERT_EQUAL(read.ttl_ms, 77);
    CU_ASSERT_TRUE(zk_str_equal(read.data, dump.data));
    CU_ASSERT_EQUAL(read.next_sequence, 12);
    CU_ASSERT_EQUAL_FATAL(read.acl.count, 2);
    CU_ASSERT_TRUE(zk_str_equal(read.acl.items[1].id.id, acl_entries[1].id.id));
    CU_ASSERT_EQUAL(read.acl.items[1].perms, ZK_PERM_READ);
}

static void other_json_parsers_can_read_a_line_of_an_export(void)
{
    zk_export_line_t dump = make_dump();
    const zk_json_t *json;

    dump.kind = ZK_CLI_KIND_EPHEMERAL;
    dump.owner = 0x1000000000000001;
    dump.data = zk_str("x\ty");
    zk_export_write(&out, &dump);
    json = zk_json_parse((const char *)zk_buffer_bytes(&out), zk_buffer_size(&out) - 1,
                         zk_test_pool());
    CU_ASSERT_PTR_NOT_NULL_FATAL(json);
    CU_ASSERT_STRING_EQUAL(zk_json_get(json, "data")->text, "x\ty");
    CU_ASSERT_STRING_EQUAL(zk_json_get(json, "kind")->text, "ephemeral");
    CU_ASSERT_EQUAL(zk_json_get_int(json, "owner"), 0x1000000000000001);
    CU_ASSERT_EQUAL(zk_json_get(json, "acl")->count, 2);
}

/* A line that is cut or changed in one byte is read completely or refused. */
static void a_damaged_line_is_never_read_partly(void)
{
    zk_export_line_t dump = make_dump();
    zk_export_line_t read;
    const char *text;
    size_t size;
    size_t i;

    zk_export_write(&out, &dump);
    text = zk_test_take_buffer(&out);
    size = strlen(text) - 1;
    for (i = 0; i < size; i++) {
        char *changed = apr_pstrdup(zk_test_pool(), text);

        CU_ASSERT_FALSE(zk_export_read(&read, zk_str_n(text, i), arena, &note));
        changed[i] ^= 0x10;
        if (!zk_export_read(&read, zk_str(changed), arena, &note))
            continue;
        CU_ASSERT_EQUAL(read.type, ZK_CLI_LINE_ZNODE);
        CU_ASSERT_TRUE(read.path.length > 0 && read.acl.count > 0);
    }
}

static void the_next_sequence_number_is_computed_from_the_stat(void)
{
    static const struct {
        int64_t created;
        int32_t children;
    } cases[] = {{0, 0}, {1, 1}, {5, 2}, {1000000, 0}, {1500000000, 3}, {2147483647, 1}};
    size_t i;

    for (i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        zk_stat_t stat = {0};

        stat.cversion = (int32_t)(uint32_t)(cases[i].created * 2 - cases[i].children);
        stat.num_children = cases[i].children;
        CU_ASSERT_EQUAL(zk_cli_next_sequence(&stat), cases[i].created);
    }
}

static const zk_test_t tests[] = {
    {"strings are read with their escapes", strings_are_read_with_their_escapes},
    {"malformed strings are refused", malformed_strings_are_refused},
    {"integers are decimal and have limits", integers_are_decimal_and_have_limits},
    {"a line of an export is read to the same values",
     a_line_of_an_export_is_read_to_the_same_values},
    {"other JSON parsers can read a line of an export",
     other_json_parsers_can_read_a_line_of_an_export},
    {"a damaged line is never read partly", a_damaged_line_is_never_read_partly},
    {"the next sequence number is computed from the stat",
     the_next_sequence_number_is_computed_from_the_stat},
    {NULL, NULL}};

ZK_TEST_SUITE(suite_export, "cli/export", tests, setup, teardown);
