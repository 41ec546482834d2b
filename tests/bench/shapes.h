/* shapes.h -- loads a server as applications do: with watches, lists, new sessions and transactions. */
#ifndef ZK_BENCH_SHAPES_H
#define ZK_BENCH_SHAPES_H

#include "crowd.h"

/* A shape is measured in whole steps, each of which takes a fraction of a second. */
typedef struct shape {
    const char *name;
    void (*begin)(crowd_t *crowd); /* before the first step; may be NULL */
    void (*step)(crowd_t *crowd);
} shape_t;

/* Each is in the file shape_NAME.c, whose head says what it counts as an operation. */
extern const shape_t shape_herd, shape_registry, shape_storm, shape_lock, shape_multi;

/* The shape called NAME, or NULL. */
const shape_t *shapes_find(const char *name);

/* Load the servers with SHAPE below a new znode, which is created through the socket FD, and fill RESULT, which begins
 * with zeros.  Ends the program on any failure. */
void shapes_run(const shape_t *shape, const options_t *options, int fd, result_t *result);

#endif
