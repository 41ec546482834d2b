/* principal.c -- decides whether a Kerberos principal may take part as a certain server.
 *
 * A principal is accepted only if it is SERVICE/HOST@REALM with the service of our own keys, a host in the line of the
 * server that it claims to be, and our realm.  Whatever lacks one of the three parts is refused: upstream once
 * skipped the check for names without a host, so that every account of the realm could join (CVE-2023-44981).
 *
 * A server on Windows logs in as its account, NAME@REALM, and is accepted only if the configuration names that.  The
 * name of a machine is not compared with the hosts instead: every user of a domain may create accounts for machines.
 *
 * The list may change while we run, so it is asked each time. */
#include "peer/peer_internal.h"

#include <string.h>

#include <apr_cstr.h>

#include "sasl/kerberos.h"

/* Is the LENGTH bytes at TEXT a host of MEMBER? */
static bool is_host_of(const zk_member_t *member, const char *text, size_t length)
{
    int32_t i;

    for (i = 0; member != NULL && i < member->addresses_count; i++)
        if (strlen(member->addresses[i].host) == length &&
            apr_cstr_casecmpn(member->addresses[i].host, text, length) == 0)
            return true;
    return false;
}

static bool is_one_of(const char *const *words, const char *text, size_t length)
{
    for (; *words != NULL; words++)
        if (strlen(*words) == length && memcmp(*words, text, length) == 0)
            return true;
    return false;
}

/* Do A and B begin with the same name of LENGTH bytes?  Case does not count in a Windows domain, whose machines and
 * managed accounts end in '$'.  In other realms zk and ZK have different keys. */
static bool is_same_name(const char *a, const char *b, size_t length)
{
    if (zk_sasl_kerberos_is_by_account() || (length > 0 && a[length - 1] == '$'))
        return apr_cstr_casecmpn(a, b, length) == 0;
    return memcmp(a, b, length) == 0;
}

/* Is PRINCIPAL among the accounts?  One without a realm is in ours. */
static bool is_account(const zk_peers_sasl_t *sasl, const char *principal)
{
    static const char separators[] = ", \t";
    const char *realm = strrchr(principal, '@');
    const char *at = sasl->accounts;

    while (realm != NULL && at != NULL && *(at += strspn(at, separators)) != '\0') {
        const size_t length = strcspn(at, separators);
        const char *own = memchr(at, '@', length);
        const size_t name_length = own != NULL ? (size_t)(own - at) : length;
        const zk_str_t wanted =
            own != NULL ? zk_str_n(own + 1, length - name_length - 1) : zk_str(sasl->realm);

        if (name_length == (size_t)(realm - principal) &&
            is_same_name(at, principal, name_length) && zk_str_equal_c(wanted, realm + 1))
            return true;
        at += length;
    }
    return false;
}

bool zk_peer_principal_is_server(const zk_peers_t *peers, const char *principal, int64_t sid,
                                 zk_note_t *note)
{
    const zk_peers_sasl_t *sasl = &peers->options.sasl;
    const zk_server_list_t *next = peers->options.next_servers;
    const char *host = strchr(principal, '/');
    const char *realm = strchr(principal, '@');
    const char *why = NULL;

    if (is_account(sasl, principal))
        return true;
    if (host == NULL || realm == NULL || realm < host || realm == host + 1 || host == principal ||
        realm[1] == '\0' || strpbrk(host + 1, "/") != NULL || strchr(realm + 1, '@') != NULL)
        why = "it is not of the form SERVICE/HOST@REALM, nor in quorum.auth.kerberos.accounts";
    else if (strcmp(realm + 1, sasl->realm) != 0)
        why = "its realm is not that of this server";
    else if (!is_one_of(sasl->services, principal, (size_t)(host - principal)))
        why = "its service is none of those in the JAAS sections of this server";
    else if (!is_host_of(zk_server_list_find(peers->options.servers, sid), host + 1,
                         (size_t)(realm - host - 1)) &&
             !(next != NULL &&
               is_host_of(zk_server_list_find(next, sid), host + 1, (size_t)(realm - host - 1))))
        why = "its host is not in the line of that server in the server list";
    if (why != NULL)
        zk_note(note, APR_SUCCESS, "'%s' is not authorized to connect as server %" PRId64 ": %s",
                principal, sid, why);
    return why == NULL;
}
