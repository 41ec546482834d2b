/* java_data.h -- searches for the data that ZooKeeper stored for a path with single backslashes. */
#ifndef ZK_CONFIG_JAVA_DATA_H
#define ZK_CONFIG_JAVA_DATA_H

#include "config/entries.h"

/* A directory with data that ZooKeeper may have used for READING; NULL if none is found.  CONFIG_FILE may be NULL.
 * With IS_THOROUGH the search includes the top levels of the drive, and can take a few seconds. */
const char *zk_config_find_java_data(const zk_path_reading_t *reading, const char *config_file, bool is_thorough,
                                     apr_pool_t *pool);

#endif
