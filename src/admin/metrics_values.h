/* metrics_values.h -- reads all metrics with their present values, one after the other, for printers of any form.
 *
 *   while ((row = zk_metric_reader_next_row(reader, facts)) != NULL)
 *       while (zk_metric_reader_next_value(reader, facts, &value))
 *           ...
 *
 * A printer may stop after any call and go on in a later pass of the main thread.  Gauges are of one moment,
 * that of the first call. */
#ifndef ZK_ADMIN_METRICS_VALUES_H
#define ZK_ADMIN_METRICS_VALUES_H

#include "admin/metrics.h"

typedef struct zk_metric_reader zk_metric_reader_t;

/* One value of a row; pointers are valid until the next step of the main thread. */
typedef struct zk_metric_value {
    zk_str_t key;                /* of a set: top-level znode or server id; else null */
    int64_t number;              /* gauges and counters */
    const zk_summary_t *summary; /* summaries; ZK_METRIC_GAUGE_REAL: its value is total / count */
    const zk_reservoir_t *reservoir; /* summaries with percentiles */
} zk_metric_value_t;

/* Create a reader, allocated with malloc.  Counts the open files of the process, which takes a while when there
 * are thousands, so a thread that asks the main thread creates it itself. */
zk_metric_reader_t *zk_metric_reader_create(void);
void zk_metric_reader_destroy(zk_metric_reader_t *reader);

/* The next row that FACTS' server has, in the order of metrics.def; NULL: there is none. */
const zk_metric_row_t *zk_metric_reader_next_row(zk_metric_reader_t *reader,
                                                 const struct zk_admin_facts *facts);
/* The next value of that row; false: there is none. */
bool zk_metric_reader_next_value(zk_metric_reader_t *reader, const struct zk_admin_facts *facts,
                                 zk_metric_value_t *value);

/* Are the keys of ROW the names of the znodes below the root?  An ACL may hide those. */
bool zk_metric_names_znodes(const zk_metric_row_t *row);

#endif
