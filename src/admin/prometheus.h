/* prometheus.h -- writes all metrics in the text format of Prometheus, in steps of the main thread.
 *
 * Families have upstream's names, without the prefix that `mntr` gives them.  Those of summaries that
 * this server does not measure consist of their help and type only, like upstream's with a label before the first
 * value. */
#ifndef ZK_ADMIN_PROMETHEUS_H
#define ZK_ADMIN_PROMETHEUS_H

#include "admin/facts.h"

#define ZK_PROMETHEUS_CONTENT_TYPE "text/plain; version=0.0.4; charset=utf-8"

typedef struct zk_prometheus zk_prometheus_t;

typedef struct zk_prometheus_options {
    const char *const *names; /* only samples of these names; NULL: all.  Copied. */
    int names_count;
    bool has_process; /* include the process: processor time, memory, files */
    bool is_typed;    /* see zk_prometheus_type */
    bool hides_znodes; /* omit the samples whose label is the name of a znode */
} zk_prometheus_options_t;

/* Begin a text; for any thread, which reads what the operating system knows. */
zk_prometheus_t *zk_prometheus_create(const zk_prometheus_options_t *options);
void zk_prometheus_destroy(zk_prometheus_t *prometheus);

/* In the main thread: append the next part to OUT, in at most 100 microseconds; false: that was the last. */
bool zk_prometheus_step(zk_prometheus_t *prometheus, const zk_admin_facts_t *facts,
                        zk_buffer_t *out);

#endif
