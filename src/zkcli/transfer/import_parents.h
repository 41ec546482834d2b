/* import_parents.h -- remembers the znodes of an input, and what their children need to know about them.
 *
 * Only a hash of each path is kept, and znodes with equal states share one, so that a large input needs little memory.
 * A collision would be reported as a repeated path, or spare a znode from pruning.  The next run has another seed. */
#ifndef ZK_ZKCLI_TRANSFER_IMPORT_PARENTS_H
#define ZK_ZKCLI_TRANSFER_IMPORT_PARENTS_H

#include "base/arena.h"
#include "base/buffer.h"
#include "base/map.h"
#include "wire/records.h"

typedef enum zk_import_presence {
    ZK_IMPORT_UNDECIDED, /* its reads are in flight */
    ZK_IMPORT_PRESENT,   /* it existed before */
    ZK_IMPORT_CREATED,   /* so nothing exists below it */
    ZK_IMPORT_LEFT_OUT   /* an ephemeral of the input */
} zk_import_presence_t;

typedef struct zk_import_parent {
    zk_import_presence_t presence;
    int32_t world_perms_max; /* as in zk_import_decision_t */
    zk_acl_vector_t acl;     /* after its changes; no entries: unknown */
} zk_import_parent_t;

typedef struct zk_import_parents {
    uint64_t seed;
    zk_map64_t by_path;  /* of zk_import_parent_t, by the hash of the path */
    zk_map_str_t shared; /* the same, by their content */
    zk_buffer_t key;
    zk_arena_t *arena;
} zk_import_parents_t;

void zk_import_parents_init(zk_import_parents_t *parents);
void zk_import_parents_free(zk_import_parents_t *parents);

/* A copy of STATE that is valid as long as PARENTS.  Equal states give the same pointer. */
zk_import_parent_t *zk_import_parents_share(zk_import_parents_t *parents, const zk_import_parent_t *state);

/* Give PATH the shared STATE. */
void zk_import_parents_set(zk_import_parents_t *parents, zk_str_t path, zk_import_parent_t *state);

/* The state of PATH; NULL if PATH is empty, or is neither in the input nor above one of its znodes. */
const zk_import_parent_t *zk_import_parents_get(const zk_import_parents_t *parents, zk_str_t path);

#endif
