/* hosts.c -- parses the connect string and chooses the next server.
 *
 * Empty parts between commas are dropped and blanks around parts trimmed, as upstream does; a port
 * that is not a number is refused here with a message, while upstream shows a Java exception.
 *
 * `::1:2181` is an address and a port, as in upstream's ConnectStringParser; but so that `fe80::1`
 * remains an address, a port after an IPv6 address without brackets has four digits at least. */
#include "client/hosts.h"

#include <stdlib.h>
#include <string.h>
#include <apr_strings.h>

#include "base/bytes.h"
#include "base/host.h"
#include "client/path.h"

static const char *trim(const char *text, size_t size, apr_pool_t *pool)
{
    while (size > 0 && (*text == ' ' || *text == '\t')) {
        text++;
        size--;
    }
    while (size > 0 && (text[size - 1] == ' ' || text[size - 1] == '\t'))
        size--;
    return apr_pstrmemdup(pool, text, size);
}

enum { BARE_PORT_MIN = 1024 }; /* the lowest port after an IPv6 address without brackets */

/* Whether the text after COLON, the last one of an IPv6 address in PART, is a port and no part of
 * the address. */
static bool is_port_of_ipv6(const char *part, const char *colon, apr_pool_t *pool)
{
    const char *zone = strchr(part, '%');
    const char *address = apr_pstrmemdup(pool, part, (apr_size_t)(colon - part));
    size_t digits = strspn(colon + 1, "0123456789");

    if (digits == 0 || digits > 5 || colon[1 + digits] != '\0' || !zk_host_is_ipv6(address, pool))
        return false;
    if (zone != NULL && zone < colon)
        return true;
    return colon[1] != '0' && strtol(colon + 1, NULL, 10) >= BARE_PORT_MIN;
}

/* The colon before the port, or NULL. */
static char *find_port(char *part, apr_pool_t *pool)
{
    char *colon = strrchr(part, ':');

    if (part[0] == '[') {
        char *close = strchr(part, ']');
        return close != NULL && close[1] == ':' ? close + 1 : NULL;
    }
    if (colon == NULL || strchr(part, ':') == colon)
        return colon;
    return is_port_of_ipv6(part, colon, pool) ? colon : NULL;
}

static apr_status_t parse_host(zk_host_t *host, const char *text, apr_pool_t *pool, zk_note_t *note)
{
    char *name = apr_pstrdup(pool, text);
    char *colon = find_port(name, pool);
    long port = ZK_CLIENT_PORT_DEFAULT;

    if (colon != NULL) {
        char *end;

        *colon = '\0';
        if (colon[1] != '\0') {
            port = strtol(colon + 1, &end, 10);
            if (*end != '\0' || port < 0 || port > 65535)
                return zk_note(note, ZK_E_USAGE, "Invalid port in connect string: %s", text);
        }
    }
    host->name = zk_host_plain(name, pool);
    host->port = (uint16_t)port;
    return APR_SUCCESS;
}

static apr_status_t parse_chroot(zk_hosts_t *hosts, const char *slash, apr_pool_t *pool,
                                 zk_note_t *note)
{
    hosts->chroot = "";
    if (slash == NULL || slash[1] == '\0')
        return APR_SUCCESS;
    if (!zk_client_path_check(zk_str(slash), false, note))
        return ZK_E_USAGE;
    hosts->chroot = apr_pstrdup(pool, slash);
    return APR_SUCCESS;
}

apr_status_t zk_hosts_parse(zk_hosts_t **hosts, const char *text, apr_pool_t *pool, zk_note_t *note)
{
    const char *slash = strchr(text, '/');
    const char *end = slash != NULL ? slash : text + strlen(text);
    zk_hosts_t *parsed = apr_pcalloc(pool, sizeof(*parsed));
    const char *at = text;
    apr_status_t rv = parse_chroot(parsed, slash, pool, note);

    parsed->items = apr_pcalloc(pool, (size_t)(end - text + 1) * sizeof(*parsed->items));
    while (rv == APR_SUCCESS && at < end) {
        const char *comma = memchr(at, ',', (size_t)(end - at));
        const char *stop = comma != NULL ? comma : end;
        const char *part = trim(at, (size_t)(stop - at), pool);

        if (*part != '\0')
            rv = parse_host(&parsed->items[parsed->count++], part, pool, note);
        at = stop + 1;
    }
    if (rv == APR_SUCCESS && parsed->count == 0)
        rv = zk_note(note, ZK_E_USAGE, "A HostProvider may not be empty!");
    *hosts = parsed;
    return rv;
}

apr_status_t zk_hosts_create(zk_hosts_t **hosts, const char *text, zk_note_t *note)
{
    apr_pool_t *pool;
    apr_status_t rv;

    apr_pool_create_ex(&pool, NULL, zk_pool_abort, NULL);
    rv = zk_hosts_parse(hosts, text, pool, note);
    (*hosts)->pool = pool;
    if (rv == APR_SUCCESS)
        return rv;
    apr_pool_destroy(pool);
    *hosts = NULL;
    return rv;
}

void zk_hosts_free(zk_hosts_t *hosts)
{
    if (hosts == NULL)
        return;
    for (int i = 0; i < hosts->count; i++)
        zk_lookup_cache_clear(&hosts->items[i].cache);
    if (hosts->pool != NULL)
        apr_pool_destroy(hosts->pool);
}

void zk_hosts_shuffle(zk_hosts_t *hosts, zk_random_t *random)
{
    int i;

    for (i = hosts->count - 1; i > 0; i--) {
        int other = (int)zk_random_below(random, (uint64_t)i + 1);
        zk_host_t host = hosts->items[i];

        hosts->items[i] = hosts->items[other];
        hosts->items[other] = host;
    }
    hosts->next = 0;
}

zk_host_t *zk_hosts_find(const zk_hosts_t *hosts, const zk_host_t *wanted)
{
    int i;

    for (i = 0; i < hosts->count; i++)
        if (hosts->items[i].port == wanted->port && strcmp(hosts->items[i].name, wanted->name) == 0)
            return &hosts->items[i];
    return NULL;
}

zk_host_t *zk_hosts_take(zk_hosts_t *hosts)
{
    zk_host_t *host = &hosts->items[hosts->next];

    hosts->next = (hosts->next + 1) % hosts->count;
    return host;
}

void zk_hosts_inherit_addresses(zk_hosts_t *hosts, zk_hosts_t *before)
{
    for (int i = 0; i < hosts->count; i++) {
        zk_host_t *host = &hosts->items[i];
        zk_host_t *old = zk_hosts_find(before, host);

        if (old == NULL || host->cache.known != NULL)
            continue;
        zk_lookup_cache_clear(&host->cache);
        host->cache = old->cache;
        old->cache = (zk_lookup_cache_t){0};
    }
}
