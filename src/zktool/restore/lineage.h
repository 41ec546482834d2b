/* lineage.h -- decides whether one source has all changes of another, and which sources are alternatives. */
#ifndef ZK_ZKTOOL_RESTORE_LINEAGE_H
#define ZK_ZKTOOL_RESTORE_LINEAGE_H

#include "zktool/restore/candidate.h"

/* Does the state of A include every change of B?  False if their files leave that in doubt.  Both must be usable. */
bool zk_lineage_contains(const zk_candidate_t *a, const zk_candidate_t *b, apr_pool_t *pool);

/* Sort the COUNT sources in LIST by zk_candidate_is_better, and forget an earlier comparison. */
void zk_lineage_sort(zk_candidate_t **list, int count);

/* Set `is_alternative` in those of the COUNT sources in LIST that no other contains; of equal sources, only in the
 * best.  Returns their number, and puts them first in LIST.  Otherwise LIST is sorted by zk_candidate_is_better. */
int zk_lineage_compare(zk_candidate_t **list, int count, apr_pool_t *pool);

/* Print the alternatives in LIST with their sizes and times. */
void zk_lineage_print_alternatives(FILE *out, zk_candidate_t *const *list, int count, apr_pool_t *pool);

#endif
