/* change.c -- applies a reconfiguration to a list of servers.
 *
 * Two servers may not share an address.  Only the text of a host is compared, since this module looks
 * no name up; a wildcard or loopback address may occur twice, as in upstream. */
#include "membership/change.h"

#include <inttypes.h>
#include <string.h>
#include <apr_strings.h>

#include "base/host.h"
#include "base/value.h"

typedef struct change {
    apr_array_header_t *members; /* of zk_member_t */
    const zk_change_rules_t *rules;
    apr_pool_t *pool; /* scratch */
    zk_note_t *note;
} change_t;

/* The pieces of TEXT between commas, trimmed; without the empty ones. */
static apr_array_header_t *split(const change_t *change, zk_str_t text)
{
    apr_array_header_t *pieces = apr_array_make(change->pool, 4, sizeof(const char *));
    apr_array_header_t *all;
    int i;

    if (zk_str_size(text) == 0)
        return pieces;
    all = zk_value_split(apr_pstrmemdup(change->pool, text.data, zk_str_size(text)), ',',
                         change->pool);
    for (i = 0; i < all->nelts; i++) {
        const char *piece = zk_value_trim(APR_ARRAY_IDX(all, i, const char *), change->pool);

        if (*piece != '\0')
            APR_ARRAY_PUSH(pieces, const char *) = piece;
    }
    return pieces;
}

static bool read_sid(const change_t *change, const char *text, int64_t *sid)
{
    if (zk_value_parse_int(text, sid, INT64_MIN, INT64_MAX))
        return true;
    zk_note(change->note, APR_SUCCESS,
            "For input string: \"%s\" (the number of a server is "
            "expected)",
            text);
    return false;
}

static void remove_member(change_t *change, int64_t sid)
{
    apr_array_header_t *members = change->members;
    int i, left = 0;

    for (i = 0; i < members->nelts; i++)
        if (APR_ARRAY_IDX(members, i, zk_member_t).sid != sid)
            APR_ARRAY_IDX(members, left++, zk_member_t) = APR_ARRAY_IDX(members, i, zk_member_t);
    members->nelts = left;
}

/* ---- addresses ---- */

typedef struct member_place {
    const char *host;
    int32_t port;
} member_place_t;

static bool may_repeat(const char *host)
{
    static const char *const hosts[] = {"0.0.0.0", "0:0:0:0:0:0:0:0", "0:0:0:0:0:0:0:1",
                                        "localhost"};
    size_t i;

    for (i = 0; i < sizeof(hosts) / sizeof(hosts[0]); i++)
        if (zk_value_same_word(host, hosts[i]))
            return true;
    return strncmp(host, "127.", 4) == 0;
}

/* Add PORT at HOST (NULL: none) to PLACES, unless several servers may have it. */
static void add_place(apr_array_header_t *places, const char *host, int32_t port)
{
    if (host != NULL && !may_repeat(zk_host_in_full(host, places->pool)))
        APR_ARRAY_PUSH(places, member_place_t) = (member_place_t){zk_host_in_full(host, places->pool), port};
}

/* The addresses of MEMBER that no other server may have. */
static apr_array_header_t *places_of(const change_t *change, const zk_member_t *member)
{
    apr_array_header_t *places = apr_array_make(change->pool, 4, sizeof(member_place_t));

    for (int32_t i = 0; i < member->addresses_count; i++) {
        add_place(places, member->addresses[i].host, member->addresses[i].quorum_port);
        add_place(places, member->addresses[i].host, member->addresses[i].election_port);
    }
    add_place(places, member->client_host, member->client_port);
    add_place(places, member->secure_host, member->secure_port);
    return places;
}

static bool is_conflict(const change_t *change, const zk_member_t *a, const zk_member_t *b)
{
    apr_array_header_t *mine = places_of(change, a);
    apr_array_header_t *others = places_of(change, b);
    int i, k;

    for (i = 0; i < mine->nelts; i++)
        for (k = 0; k < others->nelts; k++) {
            const member_place_t *x = &APR_ARRAY_IDX(mine, i, member_place_t);
            const member_place_t *y = &APR_ARRAY_IDX(others, k, member_place_t);

            if (x->port != y->port || !zk_value_same_word(x->host, y->host))
                continue;
            zk_note(change->note, APR_SUCCESS,
                    "%s:%d of server.%" PRId64 " conflicts %s:%d of server.%" PRId64, x->host,
                    x->port, a->sid, y->host, y->port, b->sid);
            return true;
        }
    return false;
}

/* ---- joining and leaving ---- */

/* Add or replace the server of TEXT, [server.]N=... */
static zk_code_t join(change_t *change, const char *text)
{
    apr_array_header_t *halves = zk_value_split(text, '=', change->pool);
    const char *key = APR_ARRAY_IDX(halves, 0, const char *);
    const char *dot = strrchr(key, '.');
    zk_member_t member;
    int64_t sid = 0;
    int i;

    if (halves->nelts != 2) {
        zk_note(change->note, APR_SUCCESS, "Wrong format of server string");
        return ZK_CODE_BAD_ARGUMENTS;
    }
    if (!read_sid(change, zk_value_trim(dot != NULL ? dot + 1 : key, change->pool), &sid))
        return ZK_CODE_MARSHALLING_ERROR;
    if (zk_member_parse(&member, sid, APR_ARRAY_IDX(halves, 1, const char *),
                        change->rules->multi_address, change->pool, change->note) != APR_SUCCESS)
        return ZK_CODE_BAD_ARGUMENTS;
    if (member.client_port < 0 && member.secure_host == NULL) {
        zk_note(change->note, APR_SUCCESS,
                "Wrong format of server string - each server should have 3 ports specified: append ;PORT for plaintext "
                "clients, or ;;PORT for TLS clients only");
        return ZK_CODE_BAD_ARGUMENTS;
    }
    remove_member(change, sid);
    for (i = 0; i < change->members->nelts; i++)
        if (is_conflict(change, &member, &APR_ARRAY_IDX(change->members, i, zk_member_t)))
            return ZK_CODE_BAD_ARGUMENTS;
    APR_ARRAY_PUSH(change->members, zk_member_t) = member;
    return ZK_CODE_OK;
}

static int32_t count_voters(const apr_array_header_t *members)
{
    int32_t voters = 0;
    int i;

    for (i = 0; i < members->nelts; i++)
        voters += APR_ARRAY_IDX(members, i, zk_member_t).is_observer ? 0 : 1;
    return voters;
}

static zk_code_t apply_increment(change_t *change, const zk_server_list_t *list,
                                 const zk_reconfig_request_t *request)
{
    apr_array_header_t *joining = split(change, request->joining_servers);
    apr_array_header_t *leaving = split(change, request->leaving_servers);
    zk_code_t code = ZK_CODE_OK;
    int64_t sid;
    int i;

    if (list->is_hierarchical) {
        zk_note(change->note, APR_SUCCESS,
                "Incremental reconfiguration requested but last configuration seen has a "
                "non-majority quorum system");
        return ZK_CODE_BAD_ARGUMENTS;
    }
    for (i = 0; i < list->count; i++)
        APR_ARRAY_PUSH(change->members, zk_member_t) = list->members[i];
    for (i = 0; i < leaving->nelts; i++) {
        if (!read_sid(change, APR_ARRAY_IDX(leaving, i, const char *), &sid))
            return ZK_CODE_MARSHALLING_ERROR;
        remove_member(change, sid);
    }
    for (i = 0; i < joining->nelts && code == ZK_CODE_OK; i++)
        code = join(change, APR_ARRAY_IDX(joining, i, const char *));
    if (code == ZK_CODE_OK && count_voters(change->members) > ZK_VOTERS_MAX) {
        zk_note(change->note, APR_SUCCESS, "at most %d voters can be listed", ZK_VOTERS_MAX);
        return ZK_CODE_BAD_ARGUMENTS;
    }
    return code;
}

/* ---- the request ---- */

/* Commas may separate the lines of a whole list. */
static zk_code_t parse_whole(const change_t *change, zk_str_t text, int64_t zxid,
                             zk_server_list_t **next)
{
    char *lines = apr_pstrmemdup(change->pool, text.data, zk_str_size(text));
    zk_server_list_t *parsed = NULL;
    char *at;

    for (at = strchr(lines, ','); at != NULL; at = strchr(at, ','))
        *at = '\n';
    if (zk_server_list_parse(&parsed, zk_str(lines), change->rules->multi_address, change->note) !=
        APR_SUCCESS)
        return ZK_CODE_BAD_ARGUMENTS;
    *next = zk_server_list_with_version(parsed, zxid);
    zk_server_list_release(parsed);
    return ZK_CODE_OK;
}

static zk_code_t check_voters(const change_t *change, const zk_server_list_t *next)
{
    int32_t least = change->rules->voters_min;

    if (next->voters_count >= least)
        return ZK_CODE_OK;
    zk_note(change->note, APR_SUCCESS,
            "Reconfig failed - new configuration must include at least %d follower%s", least,
            least == 1 ? "" : "s");
    return ZK_CODE_BAD_ARGUMENTS;
}

/* A server whose two ports for clients are one would not start again. */
static zk_code_t check_client_ports(const change_t *change, const zk_server_list_t *next)
{
    for (int32_t i = 0; i < next->count; i++) {
        const zk_member_t *member = &next->members[i];

        if (member->secure_port == 0 || member->secure_port != member->client_port)
            continue;
        zk_note(change->note, APR_SUCCESS,
                "the client port and the secure client port of server.%" PRId64 " are both %" PRId32, member->sid,
                member->client_port);
        return ZK_CODE_BAD_ARGUMENTS;
    }
    return ZK_CODE_OK;
}

static zk_code_t apply(change_t *change, const zk_server_list_t *list,
                       const zk_reconfig_request_t *request, int64_t zxid, zk_server_list_t **next)
{
    zk_code_t code;

    if (request->cur_config_id != -1 && request->cur_config_id != list->version) {
        zk_note(change->note, APR_SUCCESS,
                "Reconfiguration from version %" PRId64 " failed -- last seen version is %" PRId64,
                request->cur_config_id, list->version);
        return ZK_CODE_BAD_VERSION;
    }
    if (!zk_str_is_null(request->new_members))
        return parse_whole(change, request->new_members, zxid, next);
    code = apply_increment(change, list, request);
    if (code == ZK_CODE_OK)
        *next = zk_server_list_create((const zk_member_t *)(const void *)change->members->elts,
                                      change->members->nelts, false, zxid);
    return code;
}

zk_code_t zk_change_apply(zk_server_list_t **next, const zk_server_list_t *list,
                          const zk_reconfig_request_t *request, const zk_change_rules_t *rules,
                          int64_t zxid, zk_note_t *note)
{
    change_t change = {.rules = rules, .note = note};
    zk_server_list_t *made = NULL;
    zk_code_t code;

    apr_pool_create_ex(&change.pool, NULL, zk_pool_abort, NULL);
    change.members = apr_array_make(change.pool, 8, sizeof(zk_member_t));
    code = apply(&change, list, request, zxid, &made);
    if (code == ZK_CODE_OK)
        code = check_voters(&change, made);
    if (code == ZK_CODE_OK)
        code = check_client_ports(&change, made);
    if (code == ZK_CODE_OK)
        *next = made;
    else
        zk_server_list_release(made);
    apr_pool_destroy(change.pool);
    return code;
}
