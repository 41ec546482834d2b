/* entries.h -- parses zoo.cfg, and reads its paths as the user typed them.
 *
 * In the format of java.util.Properties, `D:\zk\data` means `D:zkdata`, and non-ASCII bytes are ISO-8859-1.  Users mean
 * neither, but ZooKeeper and earlier releases may have stored data under such a name.  Every reader of zoo.cfg uses
 * zk_config_parse, so that all of them find the same files. */
#ifndef ZK_CONFIG_ENTRIES_H
#define ZK_CONFIG_ENTRIES_H

#include "base/properties.h"

/* As zk_properties_parse, but the value of a path setting is the one that zk_config_read_path chooses.  Relative paths
 * are looked up below HOME, or where this process would open them if HOME is NULL. */
apr_status_t zk_config_parse(apr_array_header_t **entries, const char *text, size_t size, const char *home,
                             apr_pool_t *pool, zk_note_t *note);

/* ---- for path.c and config.c ---- */

typedef struct zk_path_reading {
    const char *java;   /* what ZooKeeper reads */
    const char *typed;  /* what the user most likely means */
    const char *chosen; /* `typed`, unless the files are under another reading */
    bool has_single_separators; /* it starts with a drive or a backslash, and has single backslashes */
    bool is_ambiguous;          /* a backslash may be a separator or start \uXXXX */
    bool is_undecodable;        /* its encoding is unknown, and no reading of it is in use */
} zk_path_reading_t;

bool zk_config_is_path(const char *key);

/* Read RAW, the value of the path setting KEY as it is written in the file. */
zk_path_reading_t zk_config_read_path(const char *key, const char *raw, const char *home, apr_pool_t *pool);

/* True if RAW looks like `E:\zk`, `E:zk\data`, `\\srv\share` or `\zk`. */
bool zk_config_is_windows_path(const char *raw);

/* True if DIR has files in version-2. */
bool zk_config_holds_data(const char *dir, apr_pool_t *pool);

#endif
