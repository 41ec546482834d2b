/* nearest.h -- finds the known name that a mistyped word was probably meant to be. */
#ifndef ZK_CLI_NEAREST_H
#define ZK_CLI_NEAREST_H

#include <apr_pools.h>

/* Set `typed`, leave the rest zero, offer every known name, and read `name`. */
typedef struct zk_nearest {
    const char *typed;
    const char *name; /* NULL while none is near, or two are equally near */
    int score;        /* of the nearest so far; higher is nearer */
} zk_nearest_t;

/* NAME is near if the typed word is its beginning, or if at most one letter in three is wrong, missing, surplus or
 * swapped with the next.  Case and leading dashes do not count. */
void zk_nearest_offer(zk_nearest_t *nearest, const char *name);

/* The same for each of NAMES, which are separated by blanks. */
void zk_nearest_offer_each(zk_nearest_t *nearest, const char *names, apr_pool_t *pool);

/* "; did you mean 'NAME'?", or "" if NAME is NULL. */
const char *zk_nearest_hint(const char *name, apr_pool_t *pool);

#endif
