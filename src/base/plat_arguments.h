/* plat_arguments.h -- inspects the command line of another process. */
#ifndef ZK_BASE_PLAT_ARGUMENTS_H
#define ZK_BASE_PLAT_ARGUMENTS_H

#include <stdbool.h>
#include <stdint.h>
#include <apr_pools.h>

/* True if the first two arguments of process PID are OPTION and VALUE.  False on systems without /proc. */
bool plat_process_has_option(int64_t pid, const char *option, const char *value, apr_pool_t *scratch);

#endif
