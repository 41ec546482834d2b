/* member.c -- parses the addresses, role and client ports of one server.
 *
 * Unlike upstream, blanks around a value are dropped; everything else that upstream refuses is
 * refused with the same text.  The secure client port is that of upstream's 3.10.
 *
 * Facts: QuorumPeer.QuorumServer, ConfigUtils.getHostAndPort. */
#include "membership/member.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <apr_strings.h>
#include <apr_tables.h>

#include "base/host.h"
#include "base/value.h"

#define WRONG_FORM                                                                                 \
    "%s does not have the form server_config or server_config;client_config where server_config "  \
    "is the pipe separated list of host:port:port or host:port:port:type and client_config is "    \
    "port or host:port; a secure client port may follow after a second semicolon"

bool zk_member_is_reached(const zk_member_t *member)
{
    return member->addresses[0].election_port != 0;
}

bool zk_member_has_same_addresses(const zk_member_t *a, const zk_member_t *b)
{
    int32_t i;

    if (a->addresses_count != b->addresses_count)
        return false;
    for (i = 0; i < a->addresses_count; i++)
        if (strcmp(a->addresses[i].host, b->addresses[i].host) != 0 ||
            a->addresses[i].quorum_port != b->addresses[i].quorum_port ||
            a->addresses[i].election_port != b->addresses[i].election_port)
            return false;
    return true;
}

const char *zk_member_host_for(const zk_member_t *member, const zk_member_address_t *address)
{
    int32_t i;

    for (i = 0; i < member->addresses_count; i++)
        if (member->addresses_count == 1 ||
            (member->addresses[i].quorum_port == address->quorum_port &&
             member->addresses[i].election_port == address->election_port))
            return member->addresses[i].host;
    return NULL;
}

static const char *without_localhost(const char *host)
{
    return strcmp(host, "localhost") == 0 ? "127.0.0.1" : host;
}

/* Has MEMBER an address with the ports of ADDRESS, and the same host unless one of the two is a wildcard? */
static bool is_at(const zk_member_t *member, const zk_member_address_t *address, bool is_quorum_only)
{
    int32_t i;

    for (i = 0; i < member->addresses_count; i++) {
        const zk_member_address_t *own = &member->addresses[i];

        if (own->quorum_port != address->quorum_port ||
            (!is_quorum_only && own->election_port != address->election_port))
            continue;
        if (strcmp(own->host, address->host) == 0 || zk_host_is_wildcard(own->host) ||
            zk_host_is_wildcard(address->host) ||
            (is_quorum_only && strcmp(without_localhost(own->host), without_localhost(address->host)) == 0))
            return true;
    }
    return false;
}

static bool has_moved(const zk_member_t *before, const zk_member_t *after, bool is_quorum_only)
{
    int32_t i;

    for (i = 0; i < after->addresses_count; i++)
        if (!is_at(before, &after->addresses[i], is_quorum_only))
            return true;
    for (i = 0; i < before->addresses_count; i++)
        if (!is_at(after, &before->addresses[i], is_quorum_only))
            return true;
    return false;
}

bool zk_member_has_moved(const zk_member_t *before, const zk_member_t *after)
{
    return has_moved(before, after, false);
}

bool zk_member_leads_elsewhere(const zk_member_t *before, const zk_member_t *after)
{
    return has_moved(before, after, true);
}

bool zk_member_is_client_local(const zk_member_t *member)
{
    return member->client_host != NULL && zk_host_is_loopback(member->client_host) &&
           !zk_host_is_loopback(member->addresses[0].host);
}

const char *zk_member_client_host(const zk_member_t *member)
{
    return member->client_host != NULL && !zk_host_is_wildcard(member->client_host) &&
                   !zk_member_is_client_local(member)
               ? member->client_host
               : member->addresses[0].host;
}

const char *zk_member_secure_host(const zk_member_t *member)
{
    const char *host = member->secure_host;

    if (host == NULL || (zk_host_is_loopback(host) && !zk_host_is_loopback(member->addresses[0].host)))
        return NULL;
    return zk_host_is_wildcard(host) ? member->addresses[0].host : host;
}

bool zk_member_has_port(const zk_member_t *member, bool secure)
{
    return secure ? member->secure_host != NULL : member->client_port >= 0;
}

bool zk_member_needs_tls(const zk_member_t *member)
{
    return zk_member_secure_host(member) != NULL && (member->client_port < 0 || zk_member_is_client_local(member));
}

typedef struct member_reader {
    int64_t sid;       /* for messages, as the next */
    const char *whole; /* the value being read */
    bool multi_address;
    int role; /* so far: -1 none, 0 participant, 1 observer */
    apr_pool_t *pool;
    zk_note_t *note;
} member_reader_t;

/* Split TEXT at colons, an IPv6 address in brackets is one piece, without the brackets. */
static apr_status_t host_and_ports(member_reader_t *reader, const char *text, apr_array_header_t **pieces)
{
    const char *close;
    apr_array_header_t *rest;

    if (text[0] != '[') {
        *pieces = zk_value_split(text, ':', reader->pool);
        return APR_SUCCESS;
    }
    close = strchr(text, ']');
    if (close == NULL)
        return zk_note(reader->note, ZK_E_CONFIG, "%s starts with '[' but has no matching ']:'",
                       text);
    if (close[1] != '\0' && close[2] == '\0')
        return zk_note(reader->note, ZK_E_CONFIG, "%s doesn't have a port after colon", text);
    *pieces = apr_array_make(reader->pool, 4, sizeof(const char *));
    APR_ARRAY_PUSH(*pieces, const char *) =
        apr_pstrmemdup(reader->pool, text + 1, (size_t)(close - text - 1));
    if (close[1] == '\0')
        return APR_SUCCESS;
    if (close[1] != ':')
        return zk_note(reader->note, ZK_E_CONFIG, "%s starts with '[' but has no matching ']:'",
                       text);
    rest = zk_value_split(close + 2, ':', reader->pool);
    apr_array_cat(*pieces, rest);
    return APR_SUCCESS;
}

static const char *piece(const apr_array_header_t *pieces, int i)
{
    return APR_ARRAY_IDX(pieces, i, const char *);
}

static apr_status_t read_port(member_reader_t *reader, const char *host, const char *text, int32_t *port)
{
    int64_t number = 0;

    text = zk_value_trim(text, reader->pool);
    if (!zk_value_parse_int(text, &number, INT32_MIN, INT32_MAX))
        return zk_note(reader->note, ZK_E_CONFIG,
                       "Address unresolved: %s:%s (a port from 0 to 65535 is expected)", host,
                       text);
    if (number < 0 || number > 65535)
        return zk_note(reader->note, ZK_E_CONFIG,
                       "port out of range:%" PRId64 " (0 to 65535 is allowed)", number);
    *port = (int32_t)number;
    return APR_SUCCESS;
}

/* Read TEXT, [host:]port. */
static apr_status_t read_client(member_reader_t *reader, const char **host, int32_t *port, const char *text)
{
    apr_array_header_t *pieces = NULL;
    apr_status_t rv = host_and_ports(reader, zk_value_trim(text, reader->pool), &pieces);

    if (rv != APR_SUCCESS)
        return rv;
    if (pieces->nelts > 2)
        return zk_note(reader->note, ZK_E_CONFIG, WRONG_FORM, reader->whole);
    *host = pieces->nelts == 2 && *piece(pieces, 0) != '\0' ? zk_host_plain(piece(pieces, 0), reader->pool) : "0.0.0.0";
    return read_port(reader, *host, piece(pieces, pieces->nelts - 1), port);
}

static apr_status_t read_role(member_reader_t *reader, const char *text, bool *observer)
{
    const char *role = zk_value_trim(text, reader->pool);

    *observer = zk_value_same_word(role, "observer");
    if (!*observer && !zk_value_same_word(role, "participant"))
        return zk_note(reader->note, ZK_E_CONFIG,
                       "Unrecognised peertype: %s ('participant' or 'observer' is "
                       "expected)",
                       role);
    return APR_SUCCESS;
}

/* Read TEXT, host:quorumPort:electionPort[:role]. */
static apr_status_t read_address(member_reader_t *reader, zk_member_address_t *address, const char *text)
{
    apr_array_header_t *pieces = NULL;
    int32_t quorum_port = 0;
    int32_t election_port = 0;
    bool observer = false;
    apr_status_t rv = host_and_ports(reader, zk_value_trim(text, reader->pool), &pieces);

    if (rv != APR_SUCCESS)
        return rv;
    if (pieces->nelts < 3 || pieces->nelts > 4 || *piece(pieces, 0) == '\0')
        return zk_note(reader->note, ZK_E_CONFIG, WRONG_FORM, reader->whole);
    address->host = zk_host_plain(piece(pieces, 0), reader->pool);
    rv = read_port(reader, address->host, piece(pieces, 1), &quorum_port);
    if (rv == APR_SUCCESS)
        rv = read_port(reader, address->host, piece(pieces, 2), &election_port);
    if (rv != APR_SUCCESS)
        return rv;
    address->quorum_port = (uint16_t)quorum_port;
    address->election_port = (uint16_t)election_port;
    if (address->quorum_port == address->election_port)
        return zk_note(reader->note, ZK_E_CONFIG,
                       "Client and election port must be different! Please update the "
                       "configuration file on server.%" PRId64,
                       reader->sid);
    if (pieces->nelts < 4)
        return APR_SUCCESS;
    rv = read_role(reader, piece(pieces, 3), &observer);
    if (rv != APR_SUCCESS)
        return rv;
    if (reader->role >= 0 && (reader->role == 1) != observer)
        return zk_note(
            reader->note, ZK_E_CONFIG, "Multiple addresses should have similar roles: %s vs %s",
            reader->role == 1 ? "OBSERVER" : "PARTICIPANT", observer ? "OBSERVER" : "PARTICIPANT");
    reader->role = observer ? 1 : 0;
    return APR_SUCCESS;
}

static int by_host(const void *a, const void *b)
{
    const zk_member_address_t *x = a;
    const zk_member_address_t *y = b;

    return strcmp(x->host, y->host);
}

void zk_member_sort_addresses(zk_member_address_t *addresses, int32_t count)
{
    qsort(addresses, (size_t)count, sizeof(*addresses), by_host);
}

static apr_status_t read_addresses(member_reader_t *reader, zk_member_t *member, const char *text)
{
    apr_array_header_t *pieces = zk_value_split(text, '|', reader->pool);
    zk_member_address_t *addresses;
    apr_status_t rv = APR_SUCCESS;
    int i;

    if (pieces->nelts > 1 && !reader->multi_address)
        return zk_note(reader->note, ZK_E_CONFIG,
                       "Multiple address feature is disabled, but multiple addresses were "
                       "specified for sid %" PRId64,
                       member->sid);
    addresses = apr_pcalloc(reader->pool, (size_t)pieces->nelts * sizeof(*addresses));
    for (i = 0; i < pieces->nelts && rv == APR_SUCCESS; i++)
        rv = read_address(reader, &addresses[i], piece(pieces, i));
    if (rv != APR_SUCCESS)
        return rv;
    zk_member_sort_addresses(addresses, pieces->nelts);
    member->addresses = addresses;
    member->addresses_count = pieces->nelts;
    return APR_SUCCESS;
}

apr_status_t zk_member_parse(zk_member_t *member, int64_t sid, const char *text, bool multi_address,
                             apr_pool_t *pool, zk_note_t *note)
{
    member_reader_t reader = {sid, text, multi_address, -1, pool, note};
    apr_array_header_t *parts = zk_value_split(text, ';', pool);
    apr_status_t rv = APR_SUCCESS;

    *member = (zk_member_t){.sid = sid, .client_port = -1, .weight = 1};
    if (parts->nelts > 3)
        return zk_note(note, ZK_E_CONFIG, WRONG_FORM, text);
    if (parts->nelts == 2 || (parts->nelts == 3 && *zk_value_trim(piece(parts, 1), pool) != '\0'))
        rv = read_client(&reader, &member->client_host, &member->client_port, piece(parts, 1));
    if (rv == APR_SUCCESS && parts->nelts == 3)
        rv = read_client(&reader, &member->secure_host, &member->secure_port, piece(parts, 2));
    if (rv == APR_SUCCESS)
        rv = read_addresses(&reader, member, piece(parts, 0));
    member->is_observer = reader.role == 1;
    return rv;
}
