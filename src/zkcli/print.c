/* print.c -- prints stat blocks, lists, ACLs, events and errors as ZooKeeper's zkCli does. */
#include "zkcli/print.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/base64.h"
#include "base/utf8.h"
#include "cli/print.h"
#include "client/pages.h"
#include "wire/code.h"
#include "wire/opcode.h"

/* ---- stat ---- */

static void print_hex_line(zk_buffer_t *out, const char *name, int64_t value)
{
    zk_buffer_printf(out, "%s = 0x%" PRIx64 "\n", name, (uint64_t)value);
}

static void print_date_line(zk_buffer_t *out, const char *name, int64_t time_ms)
{
    zk_buffer_printf(out, "%s = %s\n", name, zk_cli_time(time_ms, ZK_TIME_DATE).text);
}

void zk_cli_print_stat(zk_buffer_t *out, const zk_stat_t *stat)
{
    print_hex_line(out, "cZxid", stat->czxid);
    print_date_line(out, "ctime", stat->ctime);
    print_hex_line(out, "mZxid", stat->mzxid);
    print_date_line(out, "mtime", stat->mtime);
    print_hex_line(out, "pZxid", stat->pzxid);
    zk_buffer_printf(out, "cversion = %" PRId32 "\n", stat->cversion);
    zk_buffer_printf(out, "dataVersion = %" PRId32 "\n", stat->version);
    zk_buffer_printf(out, "aclVersion = %" PRId32 "\n", stat->aversion);
    print_hex_line(out, "ephemeralOwner", stat->ephemeral_owner);
    zk_buffer_printf(out, "dataLength = %" PRId32 "\n", stat->data_length);
    zk_buffer_printf(out, "numChildren = %" PRId32 "\n", stat->num_children);
}

/* ---- lists and ACLs ---- */

static void append_list(zk_buffer_t *out, const zk_str_vector_t *items)
{
    int32_t i;

    zk_buffer_append(out, "[", 1);
    for (i = 0; i < items->count; i++) {
        if (i > 0)
            zk_buffer_append(out, ", ", 2);
        zk_buffer_append(out, items->items[i].data, zk_str_size(items->items[i]));
    }
    zk_buffer_append(out, "]\n", 2);
}

void zk_cli_print_list(zk_buffer_t *out, zk_str_vector_t *items)
{
    zk_client_sort_names(items);
    append_list(out, items);
}

/* String.hashCode over UTF-16 units, spread as HashMap does. */
static uint32_t java_hash(zk_str_t name)
{
    uint32_t hash = 0;

    for (size_t at = 0; at < zk_str_size(name);) {
        uint32_t units[2];
        uint32_t point;
        int count;

        at += zk_utf8_next(name.data + at, zk_str_size(name) - at, &point);
        count = zk_utf16_encode(units, point);
        for (int i = 0; i < count; i++)
            hash = hash * 31 + units[i];
    }
    return hash ^ hash >> 16;
}

typedef struct java_item {
    uint32_t bucket;
    zk_str_t name;
} java_item_t;

static int compare_java_items(const void *a, const void *b)
{
    const java_item_t *first = a;
    const java_item_t *second = b;

    if (first->bucket != second->bucket)
        return first->bucket < second->bucket ? -1 : 1;
    return zk_str_compare(second->name, first->name);
}

/* Eight buckets, doubled while they are more than three quarters full.  Within a bucket Java uses
 * the order of creation, which is unknown here; names in descending order give the output in
 * tutorials. */
void zk_cli_print_list_java(zk_buffer_t *out, zk_str_vector_t *items)
{
    size_t count = items->count > 0 ? (size_t)items->count : 0;
    java_item_t *sorted = zk_calloc(count + 1, sizeof(*sorted));
    size_t buckets = 8;
    size_t i;

    while (count > buckets / 4 * 3)
        buckets *= 2;
    for (i = 0; i < count; i++) {
        sorted[i].bucket = java_hash(items->items[i]) & (uint32_t)(buckets - 1);
        sorted[i].name = items->items[i];
    }
    if (count > 1)
        qsort(sorted, count, sizeof(*sorted), compare_java_items);
    for (i = 0; i < count; i++)
        items->items[i] = sorted[i].name;
    append_list(out, items);
    zk_free(sorted);
}

static void append_str(zk_buffer_t *out, zk_str_t str)
{
    if (zk_str_is_null(str))
        zk_buffer_append(out, "null", 4);
    else
        zk_buffer_append(out, str.data, zk_str_size(str));
}

void zk_cli_print_acl(zk_buffer_t *out, const zk_acl_vector_t *acl)
{
    int32_t i;

    for (i = 0; i < acl->count; i++) {
        zk_buffer_append(out, "'", 1);
        append_str(out, acl->items[i].id.scheme);
        zk_buffer_append(out, ",'", 2);
        append_str(out, acl->items[i].id.id);
        zk_buffer_append(out, "\n: ", 3);
        zk_cli_print_permissions(out, acl->items[i].perms);
        zk_buffer_append(out, "\n", 1);
    }
}

static const char *find_last(const char *text, size_t size, char c)
{
    while (size > 0)
        if (text[--size] == c)
            return text + size;
    return NULL;
}

/* One entry: scheme before the first colon, permissions after the last, the id between. */
static bool parse_entry(zk_acl_t *entry, const char *text, size_t size, zk_buffer_t *complaints)
{
    const char *first = memchr(text, ':', size);
    const char *last = find_last(text, size, ':');

    if (first == NULL || first == last) {
        zk_buffer_printf(complaints, "%.*s does not have the form scheme:id:perm\n", (int)size,
                         text);
        return false;
    }
    entry->id.scheme = zk_str_n(text, (size_t)(first - text));
    entry->id.id = zk_str_n(first + 1, (size_t)(last - first - 1));
    entry->perms = zk_cli_parse_permissions(last + 1, (size_t)(text + size - last - 1), complaints);
    return true;
}

/* The length of the first entry.  In an x509 subject, a comma is either escaped or followed by ATTRIBUTE=. */
static size_t entry_length(const char *text, size_t size)
{
    bool is_subject = strncmp(text, "x509:", 5) == 0;

    for (size_t at = 0; at < size; at++) {
        if (is_subject && text[at] == '\\')
            at++;
        else if (text[at] == ',' && (!is_subject || text[at + 1 + strcspn(text + at + 1, "=:,")] != '='))
            return at;
    }
    return size;
}

bool zk_cli_parse_acl(zk_acl_vector_t *acl, const char *text, zk_buffer_t *complaints,
                      zk_arena_t *arena)
{
    size_t size = strlen(text), reported = zk_buffer_size(complaints);
    size_t at = 0;

    acl->count = 0;
    acl->items = zk_arena_calloc(arena, size / 2 + 1, sizeof(acl->items[0]));
    while (size > 0 && text[size - 1] == ',')
        size--; /* empty parts at the end are dropped, others are reported */
    if (size == 0 && text[0] == ',')
        return false;
    while (at <= size) {
        size_t end = at + entry_length(text + at, size - at);

        if (parse_entry(&acl->items[acl->count], text + at, end - at, complaints))
            acl->count++;
        at = end + 1;
    }
    return acl->count > 0 && zk_buffer_size(complaints) == reported;
}

/* ---- events ---- */

const char *zk_cli_event_state_name(int32_t state)
{
    switch (state) {
    case ZK_CLIENT_EVENT_DISCONNECTED:
        return "Disconnected";
    case ZK_CLIENT_EVENT_CONNECTED:
        return "SyncConnected";
    case ZK_CLIENT_EVENT_AUTH_FAILED:
        return "AuthFailed";
    case ZK_CLIENT_EVENT_CONNECTED_READ_ONLY:
        return "ConnectedReadOnly";
    case 6:
        return "SaslAuthenticated";
    case ZK_CLIENT_EVENT_EXPIRED:
        return "Expired";
    case ZK_CLIENT_EVENT_CLOSED:
        return "Closed";
    default:
        return "Unknown";
    }
}

const char *zk_cli_event_type_name(int32_t type)
{
    static const char *const names[] = {
        "NodeCreated",      "NodeDeleted",       "NodeDataChanged",       "NodeChildrenChanged",
        "DataWatchRemoved", "ChildWatchRemoved", "PersistentWatchRemoved"};

    return type >= 1 && type <= 7 ? names[type - 1] : "None";
}

void zk_cli_print_event(zk_buffer_t *out, const zk_client_event_t *event, zk_dialect_t dialect)
{
    zk_buffer_printf(out, "\nWATCHER::\n\nWatchedEvent state:%s type:%s path:",
                     zk_cli_event_state_name(event->state), zk_cli_event_type_name(event->type));
    append_str(out, event->path);
    if (zk_dialect_has(dialect, ZK_DIALECT_EVENT_ZXID))
        zk_buffer_printf(out, " zxid: %" PRId64, event->zxid);
    zk_buffer_append(out, "\n", 1);
}

/* ---- data ---- */

void zk_cli_print_hex(zk_buffer_t *out, zk_str_t data)
{
    size_t size = zk_str_size(data);
    size_t row;
    size_t i;

    if (size == 0) {
        zk_buffer_append(out, "\n", 1);
        return;
    }
    zk_buffer_printf(out, "         +-------------------------------------------------+\n"
                          "         |  0  1  2  3  4  5  6  7  8  9  a  b  c  d  e  f |\n"
                          "+--------+-------------------------------------------------+"
                          "----------------+\n");
    for (row = 0; row < size; row += 16) {
        zk_buffer_printf(out, "|%08lx|", (unsigned long)row);
        for (i = row; i < row + 16; i++)
            if (i < size)
                zk_buffer_printf(out, " %02x", (unsigned char)data.data[i]);
            else
                zk_buffer_append(out, "   ", 3);
        zk_buffer_append(out, " |", 2);
        for (i = row; i < row + 16; i++) {
            char c = i < size ? data.data[i] : ' ';

            if (i < size && (c < 0x20 || c > 0x7e))
                c = '.';
            zk_buffer_append(out, &c, 1);
        }
        zk_buffer_append(out, "|\n", 2);
    }
    zk_buffer_printf(out, "+--------+-------------------------------------------------+"
                          "----------------+\n");
}

void zk_cli_print_base64(zk_buffer_t *out, zk_str_t data)
{
    zk_base64_encode(out, data.data, zk_str_size(data));
    zk_buffer_append(out, "\n", 1);
}

/* ---- errors ---- */

void zk_cli_print_code(zk_buffer_t *out, int32_t code, const char *path)
{
    const char *name = code == ZK_CODE_INVALID_ACL ? "InvalidACL" : zk_code_text(code);

    zk_buffer_printf(out, "KeeperErrorCode = ");
    if (name != NULL)
        zk_buffer_printf(out, "%s", name);
    else if (code == -122)
        zk_buffer_printf(out, "Unknown error REQUESTTIMEOUT");
    else if (code == -12)
        zk_buffer_printf(out, "Unknown error UNKNOWNSESSION");
    else
        zk_buffer_printf(out, "Unknown error %" PRId32, code);
    if (path[0] != '\0')
        zk_buffer_printf(out, " for %s", path);
}

void zk_cli_print_error(zk_buffer_t *out, int32_t code, const char *path, zk_dialect_t dialect)
{
    static const struct {
        int32_t code;
        const char *text;
        bool has_path;
    } texts[] = {
        {ZK_CODE_NO_NODE, "Node does not exist: ", true},
        {ZK_CODE_NODE_EXISTS, "Node already exists: ", true},
        {ZK_CODE_NOT_EMPTY, "Node not empty: ", true},
        {ZK_CODE_NO_CHILDREN_FOR_EPHEMERALS, "Ephemerals cannot have children: ", true},
        {ZK_CODE_BAD_VERSION, "version No is not valid : ", true},
        {ZK_CODE_NO_AUTH, "Insufficient permission : ", true},
        {ZK_CODE_INVALID_ACL, "Acl is not valid : ", true},
        {ZK_CODE_BAD_ARGUMENTS, "Arguments are not valid : ", true},
        {ZK_CODE_NOT_READ_ONLY, "Not a read-only call: ", true},
        {ZK_CODE_QUOTA_EXCEEDED, "Quota has exceeded : ", true},
        {ZK_CODE_NEW_CONFIG_NO_QUORUM,
         "No quorum of new config is connected and up-to-date with the leader of last commmitted "
         "config - try invoking reconfiguration after new servers are connected and synced",
         false},
        {ZK_CODE_RECONFIG_IN_PROGRESS,
         "Another reconfiguration is in progress -- concurrent reconfigs not supported (yet)",
         false},
    };
    size_t i;

    if (code == ZK_CODE_NO_AUTH && zk_dialect_has(dialect, ZK_DIALECT_OLD_NO_AUTH)) {
        zk_buffer_printf(out, "Authentication is not valid : %s", path);
        return;
    }
    for (i = 0; i < sizeof(texts) / sizeof(texts[0]); i++)
        if (texts[i].code == code) {
            zk_buffer_printf(out, "%s%s", texts[i].text, texts[i].has_path ? path : "");
            return;
        }
    zk_cli_print_code(out, code, path);
}
