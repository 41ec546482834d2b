/* listing.h -- lists every line of zoo.cfg, every property and every value in effect, with its source.
 *
 * A line or property that sets the value in effect is one row.  Otherwise it has a row of its own, which says why it
 * does not apply, and the value in effect has a later row.  No row contains a secret. */
#ifndef ZK_CONFIG_LISTING_H
#define ZK_CONFIG_LISTING_H

#include "config/config.h"

typedef enum zk_config_from {
    ZK_CONFIG_FROM_DEFAULT,
    ZK_CONFIG_FROM_FILE,     /* a line of zoo.cfg as it was last read */
    ZK_CONFIG_FROM_PROPERTY, /* -D, on the command line or in the environment */
    ZK_CONFIG_FROM_STARTUP,  /* a line that zoo.cfg had at startup, and no longer has */
    ZK_CONFIG_FROM_SERVERS,  /* the server list in effect: the dynamic file, or a reconfiguration */
    ZK_CONFIG_FROM_DERIVED,  /* another setting, an argument or an environment variable */
    ZK_CONFIG_FROM_COMMAND   /* `zkserver log-level` */
} zk_config_from_t;

typedef enum zk_config_effect {
    ZK_CONFIG_APPLIED,
    ZK_CONFIG_PENDING, /* until a restart */
    ZK_CONFIG_IGNORED
} zk_config_effect_t;

typedef struct zk_config_row {
    const char *key;
    const char *text; /* NULL: it has none, or it is secret */
    bool is_secret;
    zk_config_from_t from;
    int line;             /* with ZK_CONFIG_FROM_FILE; otherwise 0 */
    const char *property; /* its whole name, with ZK_CONFIG_FROM_PROPERTY; otherwise NULL */
    zk_config_effect_t effect;
    const char *remark; /* for the operator; NULL: none */
} zk_config_row_t;

/* What has changed since a server loaded its configuration. */
typedef struct zk_config_changes {
    const char *reloaded;  /* the text of zoo.cfg at the last successful reload; NULL: there was none */
    size_t reloaded_size;
    const char *servers;   /* the text of the server list in effect; NULL: standalone */
    const char *log_level; /* in effect; NULL: as configured */
} zk_config_changes_t;

/* The rows (zk_config_row_t) for a server that started with CONFIG: those of the file first, in its order, and the
 * defaults last.  Any thread may call this; it allocates only in POOL. */
const apr_array_header_t *zk_config_list_rows(const zk_config_t *config, const zk_config_changes_t *changes,
                                              apr_pool_t *pool);

#endif
