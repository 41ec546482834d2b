/* prometheus.c -- writes all metrics in the text format of Prometheus, in steps of the main thread. */
#include "admin/prometheus.h"

#include <string.h>

#include "admin/metrics_values.h"
#include "admin/prometheus_families.h"
#include "base/status.h"

/* A step ends after this much text or this many values, which takes about 30 microseconds. */
enum { STEP_BYTES = 4096, STEP_VALUES = 200 };

struct zk_prometheus {
    zk_prometheus_text_t text;
    zk_metric_reader_t *reader;
    const zk_metric_row_t *row; /* whose values are being written */
    bool rows_done;
    int family; /* the next one of prometheus.def */
    bool has_process;
    zk_buffer_t process;
    zk_buffer_t names; /* the bytes of text.names */
};

static void copy_names(zk_prometheus_t *prometheus, const zk_prometheus_options_t *options)
{
    const char **names = zk_calloc((size_t)options->names_count + 1, sizeof(*names));
    const char *at;

    for (int i = 0; i < options->names_count; i++)
        zk_buffer_append(&prometheus->names, options->names[i], strlen(options->names[i]) + 1);
    at = (const char *)zk_buffer_bytes(&prometheus->names);
    for (int i = 0; i < options->names_count; i++, at += strlen(at) + 1)
        names[i] = at;
    prometheus->text.names = names;
    prometheus->text.names_count = options->names_count;
}

zk_prometheus_t *zk_prometheus_create(const zk_prometheus_options_t *options)
{
    zk_prometheus_t *prometheus = zk_calloc(1, sizeof(*prometheus));

    if (options->names != NULL)
        copy_names(prometheus, options);
    prometheus->text.is_typed = options->is_typed;
    prometheus->has_process = options->has_process;
    prometheus->text.hides_znodes = options->hides_znodes;
    prometheus->reader = zk_metric_reader_create();
    prometheus->text.out = &prometheus->process;
    if (options->has_process)
        zk_prometheus_process(&prometheus->text);
    return prometheus;
}

void zk_prometheus_destroy(zk_prometheus_t *prometheus)
{
    zk_metric_reader_destroy(prometheus->reader);
    zk_buffer_free(&prometheus->process);
    zk_buffer_free(&prometheus->names);
    zk_free((void *)prometheus->text.names);
    zk_free(prometheus);
}

static const char *type_of(zk_metric_kind_t kind)
{
    switch (kind) {
    case ZK_METRIC_GAUGE:
    case ZK_METRIC_GAUGE_REAL:
    case ZK_METRIC_GAUGE_SET:
        return "gauge";
    case ZK_METRIC_COUNTER:
    case ZK_METRIC_COUNTER_SET:
        return "counter";
    case ZK_METRIC_SUMMARY:
    case ZK_METRIC_SUMMARY_SET:
    case ZK_METRIC_RESERVOIR:
    case ZK_METRIC_RESERVOIR_SET:
        break;
    }
    return "summary";
}

/* Whether the summary ROW is written before its first value.  `promtool check metrics` complains of samples whose names
 * end in _ms. */
static bool is_written_empty(const zk_metric_row_t *row)
{
    size_t length = strlen(row->name);

    return !row->is_idle && strcmp(row->name + length - 3, "_ms") != 0;
}

static void write_value(zk_prometheus_text_t *text, const zk_metric_row_t *row,
                        const zk_metric_value_t *value)
{
    text->label = zk_str_is_null(value->key) ? NULL : "key";
    text->label_value = value->key;
    if (row->kind == ZK_METRIC_GAUGE_REAL)
        zk_prometheus_real(text, value->summary->count == 0 ? 0
                                                            : (double)value->summary->total /
                                                                  (double)value->summary->count);
    else if (value->summary == NULL)
        zk_prometheus_integer(text, value->number);
    else if (value->summary->count > 0 || is_written_empty(row))
        zk_prometheus_summary(text, value->summary, value->reservoir != NULL);
}

/* Write the next value of metrics.def, or begin its next row; false: there are no more. */
static bool write_next(zk_prometheus_t *prometheus, const zk_admin_facts_t *facts)
{
    zk_prometheus_text_t *text = &prometheus->text;
    const zk_metric_row_t *row = prometheus->row;
    bool has_samples = row != NULL && !(text->hides_znodes && zk_metric_names_znodes(row));
    zk_metric_value_t value;

    if (has_samples && zk_metric_reader_next_value(prometheus->reader, facts, &value)) {
        write_value(text, row, &value);
        return true;
    }
    row = zk_metric_reader_next_row(prometheus->reader, facts);
    prometheus->row = row;
    if (row != NULL)
        zk_prometheus_begin(text, row->name,
                            zk_prometheus_type(row->name, type_of(row->kind), text->is_typed),
                            row->help);
    return row != NULL;
}

static void write_process(zk_prometheus_t *prometheus, const zk_admin_facts_t *facts)
{
    zk_prometheus_process_start(&prometheus->text, facts);
    zk_buffer_append(prometheus->text.out, zk_buffer_bytes(&prometheus->process),
                     zk_buffer_size(&prometheus->process));
}

bool zk_prometheus_step(zk_prometheus_t *prometheus, const zk_admin_facts_t *facts,
                        zk_buffer_t *out)
{
    size_t begun = zk_buffer_size(out);

    prometheus->text.out = out;
    for (int i = 0; !prometheus->rows_done; i++) {
        if (i == STEP_VALUES || zk_buffer_size(out) - begun >= STEP_BYTES)
            return true;
        prometheus->rows_done = !write_next(prometheus, facts);
    }
    while (zk_buffer_size(out) - begun < STEP_BYTES) {
        if (!zk_prometheus_family(&prometheus->text, facts, prometheus->family)) {
            if (prometheus->has_process)
                write_process(prometheus, facts);
            return false;
        }
        prometheus->family++;
    }
    return true;
}
