/* plat_arguments.h -- inspects the command lines of other processes.  Systems without /proc have no results. */
#ifndef ZK_BASE_PLAT_ARGUMENTS_H
#define ZK_BASE_PLAT_ARGUMENTS_H

#include <stdint.h>
#include <apr_pools.h>

/* The ids of all processes, followed by 0. */
const int64_t *plat_process_list(apr_pool_t *pool);

/* The arguments of process PID without the program's name, followed by NULL. */
const char *const *plat_process_arguments(int64_t pid, apr_pool_t *pool);

/* A path to the file that process PID calls PATH, whatever its working directory or container. */
const char *plat_process_resolve(int64_t pid, const char *path, apr_pool_t *pool);

#endif
