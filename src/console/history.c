/* history.c -- keeps statistics of the last hour: a sample every ten seconds, in a ring buffer.
 *
 * A sample is the difference of two readings of counters that the server keeps anyway.  After a reset of the
 * counters (`srst`) the next difference begins at zero.
 *
 * The main thread takes the samples, so the first visitor sees the last hour although no thread ran for it. */
#include "console/console_internal.h"

static int64_t growth(int64_t now, int64_t before)
{
    return now >= before ? now - before : now;
}

static int64_t mean_us(int64_t total_ms, int64_t count)
{
    return count > 0 ? total_ms * 1000 / count : 0;
}

static void add_sample(zk_console_t *console, const zk_admin_facts_t *facts, const zk_console_reading_t *now)
{
    const zk_console_reading_t *before = &console->before;
    int64_t requests = growth(now->requests, before->requests);
    int64_t syncs = growth(now->syncs, before->syncs);
    zk_console_sample_t sample = {
        .wall_ms = facts->wall_ms,
        .requests = requests,
        .latency_us = mean_us(growth(now->latency_total_ms, before->latency_total_ms), requests),
        .sync_us = mean_us(growth(now->sync_total_ms, before->sync_total_ms), syncs),
        .connections = zk_net_count(facts->net),
    };

    zk_console_lock(console);
    console->samples[console->samples_count++ % ZK_CONSOLE_SAMPLES] = sample;
    zk_console_unlock(console);
}

void zk_console_sample(zk_console_t *console, const zk_admin_facts_t *facts)
{
    const zk_replica_stats_t *stats;
    zk_console_reading_t now;

    if (console->before.mono_ms != 0 && facts->mono_ms - console->before.mono_ms < ZK_CONSOLE_SAMPLE_MS)
        return;
    stats = zk_replica_stats(facts->replica);
    now = (zk_console_reading_t){facts->mono_ms, stats->latency_count, stats->latency_total_ms,
                                 facts->metrics->fsynctime.count, facts->metrics->fsynctime.total};
    if (console->before.mono_ms != 0)
        add_sample(console, facts, &now);
    console->before = now;
}

void zk_console_write_history(zk_console_t *console, zk_json_writer_t *json)
{
    uint32_t end;

    zk_json_open_object(json, "history");
    zk_json_integer(json, "seconds", ZK_CONSOLE_SAMPLE_MS / 1000);
    zk_json_open_array(json, "samples");
    zk_console_lock(console);
    end = console->samples_count;
    for (uint32_t i = end > ZK_CONSOLE_SAMPLES ? end - ZK_CONSOLE_SAMPLES : 0; i < end; i++) {
        const zk_console_sample_t *sample = &console->samples[i % ZK_CONSOLE_SAMPLES];

        zk_json_open_array(json, NULL);
        zk_json_integer(json, NULL, sample->wall_ms);
        zk_json_integer(json, NULL, sample->requests);
        zk_json_integer(json, NULL, sample->latency_us);
        zk_json_integer(json, NULL, sample->sync_us);
        zk_json_integer(json, NULL, sample->connections);
        zk_json_close(json);
    }
    zk_console_unlock(console);
    zk_json_close(json);
    zk_json_close(json);
}
