/* family.c -- selects the address families that this process uses.
 *
 * Facts: InetAddress and ServerSocketChannel of OpenJDK 17 and 25.  They ignore the letter case of `true` and `system`,
 * and treat every other value as false. */
#include "transport/family.h"

#include <stdatomic.h>

#include "base/value.h"

static _Atomic(zk_families_t) selected;

void zk_families_select(bool ipv4_stack, const char *ipv6_addresses)
{
    zk_families_t families = ZK_FAMILIES_DEFAULT;

    if (ipv4_stack)
        families = ZK_FAMILIES_IPV4_ONLY;
    else if (ipv6_addresses != NULL && zk_value_same_word(ipv6_addresses, "true"))
        families = ZK_FAMILIES_IPV6_FIRST;
    else if (ipv6_addresses != NULL && zk_value_same_word(ipv6_addresses, "system"))
        families = ZK_FAMILIES_SYSTEM_ORDER;
    atomic_store(&selected, families);
}

zk_families_t zk_families_get(void)
{
    return atomic_load(&selected);
}

apr_int32_t zk_families_preferred(const apr_sockaddr_t *addresses)
{
    const zk_families_t families = zk_families_get();

    if (families == ZK_FAMILIES_SYSTEM_ORDER && addresses != NULL)
        return addresses->family;
    for (; families == ZK_FAMILIES_IPV6_FIRST && addresses != NULL; addresses = addresses->next)
        if (addresses->family != APR_INET)
            return addresses->family;
    return APR_INET;
}
