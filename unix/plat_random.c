/* plat_random.c -- makes random bytes on POSIX systems. */
#include "base/plat.h"

#include <errno.h>
#include <unistd.h>
#if defined(__linux__) || defined(__APPLE__)
#include <sys/random.h>
#endif

apr_status_t plat_random_bytes(void *bytes, size_t length)
{
    uint8_t *at = bytes;

#ifdef __linux__
    while (length > 0) {
        ssize_t got = getrandom(at, length, 0);

        if (got < 0 && errno == EINTR)
            continue;
        if (got < 0)
            return errno;
        at += got;
        length -= (size_t)got;
    }
#else
    while (length > 0) {
        size_t part = length < 256 ? length : 256; /* getentropy's limit */

        if (getentropy(at, part) != 0)
            return errno;
        at += part;
        length -= part;
    }
#endif
    return APR_SUCCESS;
}
