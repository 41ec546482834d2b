/* marker.h -- reads and writes the marker files of markers.def, and applies their policies for damage. */
#ifndef ZK_STORE_MARKER_H
#define ZK_STORE_MARKER_H

#include "store/store.h"

typedef enum zk_marker_state { ZK_MARKER_ABSENT, ZK_MARKER_VALID, ZK_MARKER_DAMAGED } zk_marker_state_t;

typedef struct zk_marker {
    zk_marker_state_t state;
    /* The fields of a valid marker in the order of its format; otherwise 0 and NULL. */
    int64_t numbers[2];
    const char *texts[2];
} zk_marker_t;

/* Read the marker NAME in DIR into POOL.  An absent marker is no failure.  For a damaged one, NOTE names the file and
 * the effect even if the policy tolerates it. */
apr_status_t zk_marker_read(zk_marker_t *marker, const char *dir, const char *name, apr_pool_t *pool, zk_note_t *note);

/* Log a warning for each damaged marker with which STORE can start. */
void zk_markers_warn_of_damage(const zk_store_t *store, apr_pool_t *scratch);

#endif
