/* version.c -- returns the version of this build.
 *
 * The binaries link a second copy of this file, compiled with the commit and the date (src/cmake/version.cmake), which
 * the linker prefers to the library's copy.  A new commit therefore changes no library and no unit test. */
#include "base/version.h"

#ifndef ZK_COMMIT_SUFFIX
#define ZK_COMMIT_SUFFIX ""
#define ZK_BUILD_DATE "1970-01-01 00:00"
#endif

const char *zk_version(void)
{
    return PADDOCK_VERSION ZK_COMMIT_SUFFIX;
}

const char *zk_version_line(void)
{
    return "3.9.5-paddock-" PADDOCK_VERSION ZK_COMMIT_SUFFIX ", built on " ZK_BUILD_DATE " UTC";
}
