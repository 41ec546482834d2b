/* plat_random.c -- makes random bytes on Windows. */
#include "plat_win.h"

#include "base/plat.h"

#include <bcrypt.h>

apr_status_t plat_random_bytes(void *bytes, size_t length)
{
    uint8_t *at = bytes;
    NTSTATUS status;

    while (length > 0) {
        ULONG part = length > 0x10000 ? 0x10000 : (ULONG)length;

        status = BCryptGenRandom(NULL, at, part, BCRYPT_USE_SYSTEM_PREFERRED_RNG);
        if (status < 0)
            return APR_EGENERAL;
        at += part;
        length -= part;
    }
    return APR_SUCCESS;
}
