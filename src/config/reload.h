/* reload.h -- compares the configuration of a running server with its file, and updates the reloadable settings. */
#ifndef ZK_CONFIG_RELOAD_H
#define ZK_CONFIG_RELOAD_H

#include "config/config.h"

/* The names (const char *) of the settings whose lines differ between the two files, in the pool of AFTER: the
 * RELOADABLE ones, or else those that require a restart. */
const apr_array_header_t *zk_config_list_changes(const zk_config_t *before, const zk_config_t *after, bool reloadable);

/* Copy the reloadable fields of FRESH to CONFIG, so that it reports the values in effect.  Other threads may read these
 * fields only through zk_config_field_text.  Changed text is copied to POOL, which must outlive those readers.
 * Returns true if the known users have changed. */
bool zk_config_adopt(const zk_config_t *config, const zk_config_t *fresh, apr_pool_t *pool);

#endif
