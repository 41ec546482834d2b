/* load.h -- sends operations over many connections and measures their answers. */
#ifndef ZK_BENCH_LOAD_H
#define ZK_BENCH_LOAD_H

#include <stddef.h>

#include "latency.h"
#include "options.h"
#include "usage.h"

/* What was answered in one slot of the timeline. */
typedef struct slot {
    uint64_t answered, max_us;
} slot_t;

typedef struct result {
    latencies_t all;          /* of answers without an error */
    latencies_t kinds[KINDS]; /* the same by kind; none of a shape */
    uint64_t errors;          /* answers with an error */
    int first_error;
    uint64_t lost;           /* requests whose connection was lost */
    uint64_t longest_gap_ns; /* in which a thread of zkload had no answer without an error */
    uint64_t started_ns;     /* begin of the measured time, as now_ns() tells it */
    double seconds;          /* its length */
    slot_t *slots;           /* NULL without a timeline */
    size_t slots_count;
    usage_t used; /* by the processes to watch, in the measured time */
} result_t;

/* Open the connections, load the servers, and fill RESULT, which begins with zeros.  Ends the program if a connection
 * is lost and is not to be replaced. */
void load_run(const options_t *options, result_t *result);

#endif
