/* admission.c -- decides whether a caller needs a certificate. */
#include "auth/admission.h"

#include <string.h>

#include "base/host.h"

bool zk_admission_needs_certificate(zk_certified_t certified, zk_str_t address)
{
    char host[64] = "";
    size_t size = zk_str_size(address);

    if (size > 0 && size < sizeof(host))
        memcpy(host, address.data, size);
    return certified == ZK_CERTIFIED_ALL || (certified == ZK_CERTIFIED_REMOTE && !zk_host_is_loopback(host));
}
