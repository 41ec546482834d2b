/* data_place.h -- finds the directory that dataDir or dataLogDir of a configuration refers to. */
#ifndef ZK_BASE_DATA_PLACE_H
#define ZK_BASE_DATA_PLACE_H

#include <apr_pools.h>

/* DIR of a configuration file as a path for this process, in POOL.
 *
 * On POSIX a relative one begins in the current directory, and DIR is returned.  On Windows a console, a service and a
 * tool run in different directories and must find the same data, so zk_data_place_for decides. */
const char *zk_data_place(const char *dir, apr_pool_t *pool);

/* The same; *RIVAL is a second directory with data that DIR can mean, or NULL.  If there is one, use neither. */
const char *zk_data_place_with_rival(const char **rival, const char *dir, apr_pool_t *pool);

/* The relative DIR for an installation in HOME and the working directory CURRENT (NULL: that of this process).
 *
 * DIR may begin in HOME, in HOME/bin or in CURRENT.  A place with data wins, then one with myid, then one that exists.
 * A new directory begins in HOME; if DIR begins with `..`, in HOME/bin, so that it stays inside the installation. */
const char *zk_data_place_for(const char **rival, const char *home, const char *current, const char *dir,
                              apr_pool_t *pool);

/* DIR for a ZooKeeper that is started in HOME/bin, as is usual on Windows. */
const char *zk_data_place_in_bin(const char *home, const char *dir, apr_pool_t *pool);

#endif
