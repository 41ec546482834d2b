/* marker.h -- reads and writes the file that marks a directory as an export, and lists its private znodes.
 *
 * A directory has no ACLs.  After its first line, the marker therefore lists each znode that is protected, or that
 * gives everyone other permissions than its parent does.  It has no identities, so it is the same for all ensembles,
 * and may be public:
 *
 *   world:r /
 *   world: protected /db/password */
#ifndef ZK_ZKCLI_TRANSFER_MARKER_H
#define ZK_ZKCLI_TRANSFER_MARKER_H

#include <apr_pools.h>

#include "base/buffer.h"
#include "base/map.h"
#include "base/status.h"
#include "wire/records.h"

#define ZK_EXPORT_MARKER_FILE ".paddock-export"
#define ZK_EXPORT_MARKER_FIRST_LINE "zkcli export replaces all files in this directory, except hidden ones.\n"

/* What the ACL of a znode allowed at the export. */
typedef struct zk_export_marker_entry {
    int32_t world_perms;
    bool is_protected; /* its ACL denied something that its parent's allowed */
} zk_export_marker_entry_t;

/* Starts as all zeros.  Paths are relative to the exported znode, which is "/". */
typedef struct zk_export_marker {
    zk_map_str_t entries; /* of zk_export_marker_entry_t, by path */
    zk_map_str_t unseen;  /* the protected ones for which no file has been found */
} zk_export_marker_t;

/* Append the line for the znode PATH with ACL to TEXT, if it needs one.  PARENT_ACL may have no entries. */
void zk_export_marker_append(zk_buffer_t *text, const char *path, const zk_acl_vector_t *acl,
                             const zk_acl_vector_t *parent_acl);

/* Add the list in the marker of DIRECTORY to MARKER, in POOL.  Only the part at and below the znode FROM is taken, and
 * its paths begin with TO instead.  An entry that MARKER already has stays. */
apr_status_t zk_export_marker_read(zk_export_marker_t *marker, const char *directory, zk_str_t from, zk_str_t to,
                                   apr_pool_t *pool, zk_note_t *note);

/* Record that the znode PATH has a file. */
void zk_export_marker_see(zk_export_marker_t *marker, zk_str_t path);

/* A protected znode that has no file, or NULL. */
const char *zk_export_marker_first_unseen(const zk_export_marker_t *marker);

/* The entry for PATH.  A znode that is not listed gave everyone as much as its parent did. */
zk_export_marker_entry_t zk_export_marker_find(const zk_export_marker_t *marker, zk_str_t path);

void zk_export_marker_free(zk_export_marker_t *marker);

#endif
