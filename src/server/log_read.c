/* log_read.c -- collects the records of the log that a learner lacks, in several steps and on any thread. */
#include "server/log_read.h"

#include "base/budget.h"
#include "base/file_in_use.h"
#include "store/needed.h"

static bool take_record(void *baton, int64_t zxid, zk_str_t payload)
{
    zk_log_read_t *read = baton;
    zk_disk_report_t *report = read->report;

    read->bytes_left -= payload.length + (read->is_part ? ZK_BLOB_QUEUED_BYTES : 0);
    if (read->bytes_left < 0 && !read->is_part && report->payloads_count > 0)
        return false; /* the first record is needed to compare the histories */
    if (report->payloads_count == read->capacity) {
        read->capacity = read->capacity > 0 ? read->capacity * 2 : 256;
        report->zxids = zk_realloc(report->zxids, read->capacity * sizeof(*report->zxids));
        report->payloads = zk_realloc(report->payloads, read->capacity * sizeof(*report->payloads));
    }
    report->zxids[report->payloads_count] = zxid;
    report->payloads[report->payloads_count++] = zk_blob_copy(payload.data, zk_str_size(payload));
    return read->bytes_left >= 0;
}

bool zk_log_read_is_full(const zk_log_read_t *read)
{
    return read->bytes_left < 0 && read->report->payloads_count > 0;
}

void zk_log_read_continue(zk_log_read_t *read, zk_store_t *store)
{
    zk_disk_report_t *report = read->report;
    int64_t after = report->payloads_count > 0 ? report->zxids[report->payloads_count - 1] : report->zxid;
    zk_patience_t patience = zk_file_set_patience(ZK_PATIENCE_NONE); /* the learner can get a snapshot */
    apr_status_t rv = zk_needed_verify(store->needed, &report->note); /* other logs may have another history */
    apr_pool_t *scratch;

    apr_pool_create_unmanaged_ex(&scratch, zk_pool_abort, NULL);
    if (rv == APR_SUCCESS)
        rv = zk_store_read_log(store, after, report->payloads_count == 0 ? &report->epoch_end : NULL, take_record, read,
                               scratch, &report->note);
    apr_pool_destroy(scratch);
    zk_file_set_patience(patience);
    report->status = rv == APR_SUCCESS && read->bytes_left < 0 && !read->is_part ? ZK_E_TOO_LARGE : rv;
}
