/* usage.h -- measures the processor time that each thread of other processes uses. */
#ifndef ZK_BENCH_USAGE_H
#define ZK_BENCH_USAGE_H

#include "options.h"

enum { USAGE_THREADS_MAX = 512 };
typedef struct usage {
    uint64_t own_ns; /* of zkload itself, without the time for reading the others */
    int count;
    struct {
        int id;
        char name[32];
        uint64_t ns, switches;
    } threads[USAGE_THREADS_MAX];
} usage_t;

/* The times until now of the threads of the processes that OPTIONS watch; none of one that does not exist. */
void usage_read(usage_t *usage, const options_t *options);

/* Add to USED what these threads have used since BEFORE was read. */
void usage_add_since(usage_t *used, const usage_t *before, const options_t *options);

/* How often these threads were given a processor. */
uint64_t usage_switches(const usage_t *used);

/* Print [["name",nanoseconds],...]. */
void usage_print(const usage_t *used);

#endif
