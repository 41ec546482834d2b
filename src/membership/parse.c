/* parse.c -- parses a list of servers: server.N, group.G, weight.N and the version.
 *
 * What upstream refuses is refused with the same text.
 *
 * Facts: QuorumPeerConfig.parseDynamicConfig, QuorumMaj, QuorumHierarchical. */
#include "membership/server_list.h"

#include <inttypes.h>
#include <string.h>
#include <apr_strings.h>

#include "base/hex.h"
#include "base/text.h"
#include "base/value.h"

/* The most lines in the text of a list. */
#define LINES_MAX 10000

/* group.G or weight.N as read, before all servers are known. */
typedef struct share {
    int64_t sid;
    int64_t value;
    const zk_property_t *line;
} share_t;

typedef struct list_reader {
    apr_array_header_t *members; /* of zk_member_t */
    apr_array_header_t *groups;  /* of share_t */
    apr_array_header_t *weights; /* of share_t */
    int64_t version;
    bool is_hierarchical;
    bool multi_address;
    const zk_property_t *line; /* being read; NULL: the list as a whole is checked */
    apr_pool_t *pool;          /* scratch: the list gets copies */
    zk_note_t *note;
} list_reader_t;

bool zk_server_list_is_key(const char *key)
{
    return zk_text_starts_with(key, "server.") || zk_text_starts_with(key, "group") ||
           zk_text_starts_with(key, "weight");
}

/* ---- the keys ---- */

static apr_status_t read_number(list_reader_t *reader, const char *text, int64_t *number)
{
    const char *trimmed = zk_value_trim(text, reader->pool);

    if (!zk_value_parse_int(trimmed, number, INT64_MIN, INT64_MAX))
        return zk_note(reader->note, ZK_E_CONFIG,
                       "For input string: \"%s\" (a whole number is expected)", trimmed);
    return APR_SUCCESS;
}

/* The number in the key being read: N of server.N. */
static apr_status_t read_key_number(list_reader_t *reader, int64_t *number)
{
    const char *key = reader->line->key;
    const char *dot = strchr(key, '.');

    return read_number(reader, dot != NULL ? dot + 1 : key, number);
}

static apr_status_t read_server(list_reader_t *reader)
{
    zk_member_t member;
    int64_t sid = 0;
    apr_status_t rv = read_key_number(reader, &sid);
    int i;

    if (rv == APR_SUCCESS)
        rv = zk_member_parse(&member, sid, reader->line->value, reader->multi_address, reader->pool,
                             reader->note);
    if (rv != APR_SUCCESS)
        return rv;
    for (i = 0; i < reader->members->nelts; i++) { /* server.1 and server.01 are the same */
        zk_member_t *old = &APR_ARRAY_IDX(reader->members, i, zk_member_t);

        if (old->sid == sid) {
            *old = member;
            return APR_SUCCESS;
        }
    }
    APR_ARRAY_PUSH(reader->members, zk_member_t) = member;
    return APR_SUCCESS;
}

static const share_t *find_share(const apr_array_header_t *shares, int64_t sid)
{
    int i;

    for (i = 0; i < shares->nelts; i++)
        if (APR_ARRAY_IDX(shares, i, share_t).sid == sid)
            return &APR_ARRAY_IDX(shares, i, share_t);
    return NULL;
}

static apr_status_t read_group(list_reader_t *reader)
{
    apr_array_header_t *sids = zk_value_split(reader->line->value, ':', reader->pool);
    share_t share = {0, 0, reader->line};
    apr_status_t rv = read_key_number(reader, &share.value);
    int i;

    for (i = 0; i < sids->nelts && rv == APR_SUCCESS; i++) {
        rv = read_number(reader, APR_ARRAY_IDX(sids, i, const char *), &share.sid);
        if (rv == APR_SUCCESS && find_share(reader->groups, share.sid) != NULL)
            rv = zk_note(reader->note, ZK_E_CONFIG, "Server %" PRId64 "is in multiple groups",
                         share.sid);
        if (rv == APR_SUCCESS)
            APR_ARRAY_PUSH(reader->groups, share_t) = share;
    }
    return rv;
}

static apr_status_t read_weight(list_reader_t *reader)
{
    share_t share = {0, 0, reader->line};
    apr_status_t rv = read_key_number(reader, &share.sid);

    if (rv == APR_SUCCESS)
        rv = read_number(reader, reader->line->value, &share.value);
    if (rv == APR_SUCCESS && (share.value < 0 || share.value > ZK_WEIGHT_MAX))
        rv = zk_note(reader->note, ZK_E_CONFIG,
                     "a weight of %" PRId64 " is %s (0 to %" PRId64 " is allowed)", share.value,
                     share.value < 0 ? "negative" : "too large", ZK_WEIGHT_MAX);
    if (rv == APR_SUCCESS)
        APR_ARRAY_PUSH(reader->weights, share_t) = share;
    return rv;
}

static apr_status_t read_version(list_reader_t *reader)
{
    const char *at = reader->line->value;

    reader->version = 0;
    do {
        int digit = zk_hex_value(*at);

        if (digit < 0 || reader->version > (INT64_MAX >> 4))
            return zk_note(reader->note, ZK_E_CONFIG,
                           "For input string: \"%s\" (a version in hexadecimal is expected)",
                           reader->line->value);
        reader->version = reader->version * 16 + digit;
    } while (*++at != '\0');
    return APR_SUCCESS;
}

static apr_status_t read_line(list_reader_t *reader)
{
    const char *key = reader->line->key;

    if (zk_text_starts_with(key, "server."))
        return read_server(reader);
    if (strcmp(key, "version") == 0)
        return read_version(reader);
    if (!zk_server_list_is_key(key))
        return zk_note(reader->note, ZK_E_CONFIG, "Unrecognised parameter: %s", key);
    reader->is_hierarchical = true;
    return zk_text_starts_with(key, "group") ? read_group(reader) : read_weight(reader);
}

/* ---- the list ---- */

static apr_status_t assign_shares(list_reader_t *reader)
{
    int i;

    for (i = 0; i < reader->members->nelts; i++) {
        zk_member_t *member = &APR_ARRAY_IDX(reader->members, i, zk_member_t);
        const share_t *group = find_share(reader->groups, member->sid);
        const share_t *weight = find_share(reader->weights, member->sid);

        if (group == NULL && !member->is_observer)
            return zk_note(reader->note, ZK_E_CONFIG, "Server %" PRId64 "is not in a group",
                           member->sid);
        member->has_group = group != NULL;
        member->group = group != NULL ? group->value : 0;
        member->has_weight = weight != NULL;
        member->weight = weight != NULL ? weight->value : 1;
    }
    return APR_SUCCESS;
}

/* Each server of a group must be in the list, or at least have a weight. */
static apr_status_t check_groups(list_reader_t *reader)
{
    int i, k;

    for (i = 0; i < reader->groups->nelts; i++) {
        const share_t *group = &APR_ARRAY_IDX(reader->groups, i, share_t);
        bool is_known = find_share(reader->weights, group->sid) != NULL;

        for (k = 0; k < reader->members->nelts && !is_known; k++)
            is_known = APR_ARRAY_IDX(reader->members, k, zk_member_t).sid == group->sid;
        if (!is_known) {
            reader->line = group->line;
            return zk_note(reader->note, ZK_E_CONFIG,
                           "server %" PRId64 " of the group has no line server.%" PRId64,
                           group->sid, group->sid);
        }
    }
    return APR_SUCCESS;
}

static apr_status_t check_voters(const list_reader_t *reader)
{
    int32_t voters = 0;
    int i;

    for (i = 0; i < reader->members->nelts; i++)
        voters += APR_ARRAY_IDX(reader->members, i, zk_member_t).is_observer ? 0 : 1;
    if (voters <= ZK_VOTERS_MAX)
        return APR_SUCCESS;
    return zk_note(reader->note, ZK_E_CONFIG,
                   "%" PRId32 " voters are listed, and at most %d can be", voters, ZK_VOTERS_MAX);
}

static apr_status_t read_all(list_reader_t *reader, const apr_array_header_t *lines)
{
    apr_status_t rv = APR_SUCCESS;
    int i;

    reader->members = apr_array_make(reader->pool, 8, sizeof(zk_member_t));
    reader->groups = apr_array_make(reader->pool, 8, sizeof(share_t));
    reader->weights = apr_array_make(reader->pool, 8, sizeof(share_t));
    for (i = 0; i < lines->nelts && rv == APR_SUCCESS; i++) {
        reader->line = &APR_ARRAY_IDX(lines, i, zk_property_t);
        rv = read_line(reader);
    }
    if (rv != APR_SUCCESS)
        return rv;
    reader->line = NULL;
    rv = check_voters(reader);
    if (rv != APR_SUCCESS || !reader->is_hierarchical)
        return rv;
    rv = assign_shares(reader);
    return rv == APR_SUCCESS ? check_groups(reader) : rv;
}

apr_status_t zk_server_list_read(zk_server_list_t **list, const apr_array_header_t *lines,
                                 bool multi_address, const zk_property_t **culprit, zk_note_t *note)
{
    list_reader_t reader = {.multi_address = multi_address, .note = note};
    apr_status_t rv;

    apr_pool_create_ex(&reader.pool, NULL, zk_pool_abort, NULL);
    rv = read_all(&reader, lines);
    if (rv == APR_SUCCESS)
        *list =
            zk_server_list_create((const zk_member_t *)(const void *)reader.members->elts,
                                  reader.members->nelts, reader.is_hierarchical, reader.version);
    else
        *culprit = reader.line;
    apr_pool_destroy(reader.pool);
    return rv;
}

apr_status_t zk_server_list_parse(zk_server_list_t **list, zk_str_t text, bool multi_address,
                                  zk_note_t *note)
{
    const zk_property_t *culprit;
    apr_array_header_t *lines;
    apr_pool_t *scratch;
    apr_status_t rv;

    apr_pool_create_ex(&scratch, NULL, zk_pool_abort, NULL);
    rv = zk_properties_parse(&lines, zk_str_is_null(text) ? "" : text.data, zk_str_size(text),
                             scratch, note);
    if (rv == APR_SUCCESS && lines->nelts > LINES_MAX)
        rv = zk_note(note, ZK_E_CONFIG, "more than %d lines", LINES_MAX);
    if (rv == APR_SUCCESS)
        rv = zk_server_list_read(list, zk_properties_last(lines, scratch), multi_address, &culprit,
                                 note);
    if (rv == APR_SUCCESS)
        (*list)->text = zk_str_n(apr_pstrmemdup((*list)->pool, text.data, zk_str_size(text)),
                                 zk_str_size(text));
    apr_pool_destroy(scratch);
    return rv;
}
