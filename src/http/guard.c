/* guard.c -- compares the names that a request carries with those of this server.
 *
 * Without a list, a request is served if its host cannot be a name that somebody has registered: an address in
 * digits, a name without a dot, such as that of a container, or one that ends in .local, .internal or .localhost. */
#include "http/guard.h"

#include <string.h>

#include "base/host.h"
#include "base/text.h"
#include "http/http_internal.h"

enum { NAME_BYTES = 256 };

/* Copy what is before the port of HOST, in small letters, without brackets and without the dot at the end.  False:
 * that is no name. */
static bool copy_name(char name[NAME_BYTES], const char *host)
{
    bool is_bracketed = host[0] == '[';
    size_t size = strcspn(host + is_bracketed, is_bracketed ? "]" : ":/");

    if (size == 0 || size >= NAME_BYTES)
        return false;
    for (size_t i = 0; i < size; i++) {
        char c = host[i + is_bracketed];

        name[i] = c >= 'A' && c <= 'Z' ? (char)(c + 'a' - 'A') : c;
    }
    name[size] = '\0';
    if (size > 1 && name[size - 1] == '.')
        name[size - 1] = '\0';
    return true;
}

/* Whether NAME is in LIST, separated by commas; "*" is every name. */
static bool is_listed(const char *name, const char *list)
{
    char entry[NAME_BYTES];

    while (list != NULL && *list != '\0') {
        size_t size = strcspn(list, ", ");

        if (size == 1 && *list == '*')
            return true;
        if (size > 0 && size < NAME_BYTES) {
            char text[NAME_BYTES];

            memcpy(text, list, size);
            text[size] = '\0';
            if (copy_name(entry, text) && strcmp(entry, name) == 0)
                return true;
        }
        list += size;
        list += *list != '\0';
    }
    return false;
}

bool zk_http_is_host_allowed(const char *host, const char *machine, const char *allowed)
{
    char name[NAME_BYTES];

    if (!copy_name(name, host))
        return false;
    return zk_host_is_numeric(name) || strchr(name, '.') == NULL || zk_text_has_suffix(name, ".localhost") ||
           zk_text_has_suffix(name, ".local") || zk_text_has_suffix(name, ".internal") || is_listed(name, machine) ||
           is_listed(name, allowed);
}

bool zk_http_is_own_origin(const char *origin, const char *host)
{
    const char *at = strstr(origin, "://");

    if (at == NULL)
        return false; /* "null": a page without an origin */
    for (at += 3; *at != '\0' && *host != '\0'; at++, host++) {
        if (*at != *host && ((*at ^ *host) != 0x20 || (*at | 0x20) < 'a' || (*at | 0x20) > 'z'))
            return false;
    }
    return *at == *host;
}

static bool is_origin_allowed(const zk_http_exchange_t *exchange, const char *origin,
                              const char *host)
{
    char name[NAME_BYTES];
    const char *at = strstr(origin, "://");

    return zk_http_is_own_origin(origin, host) ||
           (at != NULL && copy_name(name, at + 3) &&
            is_listed(name, exchange->http->options.allowed_hosts));
}

/* Whether the browser says that a page of another site asks, other than by a link to us. */
static bool is_from_other_site(const zk_http_exchange_t *exchange)
{
    const char *site = zk_http_header(exchange, "Sec-Fetch-Site");
    const char *target = zk_http_header(exchange, "Sec-Fetch-Dest");

    return site != NULL && (strcmp(site, "cross-site") == 0 || strcmp(site, "same-site") == 0) &&
           (target == NULL || strcmp(target, "document") != 0);
}

static bool is_for_any_host(const zk_http_exchange_t *exchange)
{
    for (const char *const *path = exchange->http->options.paths_for_any_host; path != NULL && *path != NULL; path++)
        if (strcmp(*path, exchange->path) == 0)
            return true;
    return false;
}

bool zk_http_guard(zk_http_exchange_t *exchange)
{
    const char *host = zk_http_header(exchange, "Host");
    const char *origin = zk_http_header(exchange, "Origin");
    const zk_http_t *http = exchange->http;

    if (host == NULL && exchange->is_old)
        return true; /* no browser */
    if (host == NULL) {
        zk_http_refuse(exchange, 400, "The request has no Host header");
        return false;
    }
    if (!is_for_any_host(exchange) && !zk_http_is_host_allowed(host, http->machine, http->options.allowed_hosts)) {
        zk_http_refuse(
            exchange, 403,
            "Requests for the host %s are not served: ask for an address, or add the name to %s",
            host, http->options.allowed_hosts_key);
        return false;
    }
    if (origin != NULL ? !is_origin_allowed(exchange, origin, host)
                       : is_from_other_site(exchange)) {
        zk_http_refuse(exchange, 403, "Requests of pages from %s are not served",
                       origin != NULL ? origin : "other sites");
        return false;
    }
    return true;
}
