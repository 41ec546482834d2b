/* plat_release.c -- reads the kernel's release on POSIX systems. */
#include "base/plat_release.h"

#include <sys/utsname.h>

#include <apr_strings.h>

const char *plat_system_release(apr_pool_t *pool)
{
    struct utsname names;

    return uname(&names) >= 0 ? apr_pstrdup(pool, names.release) : NULL;
}
