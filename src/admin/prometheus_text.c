/* prometheus_text.c -- writes families of samples in the text format of Prometheus. */
#include "admin/prometheus_text.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/text.h"

const char *zk_prometheus_type(const char *name, const char *type, bool is_typed)
{
    static const char *const reserved[] = {"_total", "_count", "_sum", "_bucket"};

    if (is_typed || strcmp(type, "summary") == 0)
        return type;
    if (strcmp(type, "counter") == 0)
        return zk_text_has_suffix(name, "_total") ? type : "untyped";
    for (size_t i = 0; i < sizeof(reserved) / sizeof(reserved[0]); i++)
        if (zk_text_has_suffix(name, reserved[i]))
            return "untyped";
    return type;
}

static void write_head(zk_prometheus_text_t *text)
{
    if (!text->has_head)
        zk_buffer_printf(text->out, "# HELP %s %s\n# TYPE %s %s\n", text->name, text->help,
                         text->name, text->type);
    text->has_head = true;
}

void zk_prometheus_begin(zk_prometheus_text_t *text, const char *name, const char *type,
                         const char *help)
{
    text->name = name;
    text->type = type;
    text->help = help;
    text->has_head = false;
    text->label = NULL;
    if (text->names == NULL)
        write_head(text);
}

static bool is_wanted(const zk_prometheus_text_t *text, const char *suffix)
{
    size_t length = strlen(text->name);

    if (text->names == NULL)
        return true;
    for (int i = 0; i < text->names_count; i++)
        if (strncmp(text->names[i], text->name, length) == 0 &&
            strcmp(text->names[i] + length, suffix) == 0)
            return true;
    return false;
}

static void write_label(zk_buffer_t *out, const char *name, const char *value, size_t length)
{
    zk_buffer_printf(out, "%s=\"", name);
    for (size_t i = 0; i < length; i++) {
        if (value[i] == '\n')
            zk_buffer_append(out, "\\n", 2);
        else if (value[i] == '"' || value[i] == '\\')
            zk_buffer_printf(out, "\\%c", value[i]);
        else
            zk_buffer_append(out, value + i, 1);
    }
    zk_buffer_append(out, "\"", 1);
}

bool zk_prometheus_sample(zk_prometheus_text_t *text, const char *suffix, const char *extra,
                          const char *extra_value)
{
    zk_buffer_t *out = text->out;

    if (!is_wanted(text, suffix))
        return false;
    write_head(text);
    zk_buffer_printf(out, "%s%s", text->name, suffix);
    if (text->label != NULL || extra != NULL) {
        zk_buffer_append(out, "{", 1);
        if (text->label != NULL)
            write_label(out, text->label, text->label_value.data, zk_str_size(text->label_value));
        if (extra != NULL)
            zk_buffer_printf(out, "%s%s=\"%s\"", text->label != NULL ? "," : "", extra,
                             extra_value);
        zk_buffer_append(out, "}", 1);
    }
    zk_buffer_append(out, " ", 1);
    return true;
}

void zk_prometheus_integer(zk_prometheus_text_t *text, int64_t value)
{
    if (zk_prometheus_sample(text, "", NULL, NULL))
        zk_buffer_printf(text->out, "%" PRId64 "\n", value);
}

void zk_prometheus_real(zk_prometheus_text_t *text, double value)
{
    if (zk_prometheus_sample(text, "", NULL, NULL))
        zk_buffer_printf(text->out, "%.15g\n", value);
}

static void write_quantile(zk_prometheus_text_t *text, const zk_summary_t *summary,
                           const char *name, double quantile)
{
    int64_t value;

    if (!zk_prometheus_sample(text, "", "quantile", name))
        return;
    value = zk_quantiles_read(&summary->quantiles, quantile);
    if (value < 0)
        zk_buffer_append(text->out, "NaN\n", 4);
    else
        zk_buffer_printf(text->out, "%" PRId64 "\n", value);
}

void zk_prometheus_summary(zk_prometheus_text_t *text, const zk_summary_t *summary, bool has_tail)
{
    write_quantile(text, summary, "0.5", 0.5);
    if (has_tail) {
        write_quantile(text, summary, "0.9", 0.9);
        write_quantile(text, summary, "0.99", 0.99);
    }
    if (zk_prometheus_sample(text, "_count", NULL, NULL))
        zk_buffer_printf(text->out, "%" PRId64 "\n", summary->count);
    if (zk_prometheus_sample(text, "_sum", NULL, NULL))
        zk_buffer_printf(text->out, "%" PRId64 "\n", summary->total);
}

void zk_prometheus_histogram(zk_prometheus_text_t *text, const zk_histogram_t *histogram)
{
    uint64_t count = 0;
    char bound[32];

    for (int place = 0; place <= ZK_HISTOGRAM_BOUNDS; place++) {
        count += histogram->counts[place];
        if (place < ZK_HISTOGRAM_BOUNDS)
            snprintf(bound, sizeof(bound), "%g", (double)zk_histogram_bounds_us[place] / 1e6);
        if (zk_prometheus_sample(text, "_bucket", "le",
                                 place < ZK_HISTOGRAM_BOUNDS ? bound : "+Inf"))
            zk_buffer_printf(text->out, "%" PRIu64 "\n", count);
    }
    if (zk_prometheus_sample(text, "_count", NULL, NULL))
        zk_buffer_printf(text->out, "%" PRIu64 "\n", count);
    if (zk_prometheus_sample(text, "_sum", NULL, NULL))
        zk_buffer_printf(text->out, "%.15g\n", (double)histogram->total_us / 1e6);
}
