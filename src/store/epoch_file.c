/* epoch_file.c -- reads and writes acceptedEpoch and currentEpoch.
 *
 * Decimal text without a newline.  A save writes <name>.tmp, syncs it, renames it and syncs the
 * directory; so a reader sees the old number or the new one, and a leftover .tmp shows a crash in
 * between.
 *
 * Where another program prevents the rename and allows writing, a number of the same length is written over the old
 * one, so that an election need not wait.  That changes one sector and no size, so it is as atomic as the rename.
 *
 * A full disk has no space for <name>.tmp, so the number is written in place there too.  If it needs another digit, the
 * file is first extended with newlines inside the block that it already has.  Readers use only the first line.
 *
 * Facts: QuorumPeer.java (readLongFromFile, writeLongToFile), AtomicFileWritingIdiom.java. */
#include "store/datadir.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/file.h"
#include "base/file_in_use.h"
#include "base/log.h"
#include "base/plat.h"
#include "base/value.h"
#include "store/needed.h"

enum { FILE_BYTES_MAX = 64 };

apr_status_t zk_epoch_read(int64_t *epoch, const zk_store_t *store, const char *name,
                           apr_pool_t *scratch, zk_note_t *note)
{
    const char *path = apr_pstrcat(scratch, store->snapshot_dir, "/", name, NULL);
    char *text;
    size_t length, line;
    apr_status_t rv = zk_file_read(&text, &length, path, FILE_BYTES_MAX, scratch, note);

    *epoch = 0;
    if (APR_STATUS_IS_ENOENT(rv))
        return zk_note(note, APR_ENOENT, "there is no file '%s'", path);
    if (rv != APR_SUCCESS && rv != ZK_E_TOO_LARGE)
        return rv;
    for (line = 0; line < length && text[line] != '\n' && text[line] != '\r'; line++)
        ;
    if (line == FILE_BYTES_MAX || memchr(text, '\0', line) != NULL ||
        !zk_value_parse_int(apr_pstrmemdup(scratch, text, line), epoch, INT64_MIN, INT64_MAX))
        return zk_note(note, ZK_E_CORRUPT, "file '%s' does not hold a number", path);
    return APR_SUCCESS;
}

/* Write TEXT over the file PATH, durably; false if that has another length or cannot be written. */
static bool overwrite(const zk_store_t *store, const char *path, const char *text, apr_pool_t *scratch)
{
    apr_finfo_t info;
    apr_file_t *file;
    bool is_done;

    if (zk_disk_open(&file, path, APR_FOPEN_READ | APR_FOPEN_WRITE, store->faults, scratch) != APR_SUCCESS)
        return false;
    is_done = apr_file_info_get(&info, APR_FINFO_SIZE, file) == APR_SUCCESS && info.size == (apr_off_t)strlen(text) &&
              zk_disk_write(file, text, strlen(text), store->faults) == APR_SUCCESS &&
              zk_disk_sync(file, store->faults) == APR_SUCCESS;
    return apr_file_close(file) == APR_SUCCESS && is_done;
}

/* Like overwrite, for any length: pads the file or TEXT with newlines, whichever is shorter. */
static bool overwrite_padded(const zk_store_t *store, const char *path, const char *text, apr_pool_t *scratch)
{
    char padded[FILE_BYTES_MAX];
    size_t length = strlen(text), size;
    apr_finfo_t info;
    apr_file_t *file;
    apr_status_t rv;

    if (apr_stat(&info, path, APR_FINFO_SIZE, scratch) != APR_SUCCESS || info.size >= FILE_BYTES_MAX)
        return false;
    size = (size_t)info.size;
    memset(padded, '\n', sizeof(padded));
    if (size < length) {
        rv = zk_disk_open(&file, path, APR_FOPEN_WRITE | APR_FOPEN_APPEND, store->faults, scratch);
        if (rv == APR_SUCCESS)
            rv = zk_disk_write(file, padded, length - size, store->faults);
        return zk_disk_finish(file, rv, store->faults) == APR_SUCCESS && overwrite(store, path, text, scratch);
    }
    memcpy(padded, text, length);
    padded[size] = '\0';
    return overwrite(store, path, padded, scratch);
}

/* Give PATH the TEXT that the file TEMP has. */
static apr_status_t put_in_place(const zk_store_t *store, const char *temp, const char *path, const char *text,
                                 apr_pool_t *scratch)
{
    zk_patience_t patience = zk_file_set_patience(ZK_PATIENCE_MOMENT);
    apr_status_t rv = zk_disk_replace(temp, path, store->faults);

    if (plat_status_is_in_use(rv) && overwrite(store, path, text, scratch)) {
        (void)apr_file_remove(temp, scratch);
        rv = APR_SUCCESS;
    }
    zk_file_set_patience(patience);
    return plat_status_is_in_use(rv) ? zk_disk_replace(temp, path, store->faults) : rv;
}

apr_status_t zk_epoch_save(const zk_store_t *store, const char *name, int64_t epoch,
                           apr_pool_t *scratch, zk_note_t *note)
{
    const char *path = apr_pstrcat(scratch, store->snapshot_dir, "/", name, NULL);
    const char *temp = apr_pstrcat(scratch, path, ".tmp", NULL);
    const char *text = apr_psprintf(scratch, "%" APR_INT64_T_FMT, epoch);
    apr_file_t *file = NULL;
    apr_status_t rv = zk_needed_verify(store->needed, note);

    if (rv != APR_SUCCESS)
        return rv;
    rv = zk_disk_open(&file, temp, APR_FOPEN_WRITE | APR_FOPEN_CREATE | APR_FOPEN_TRUNCATE,
                      store->faults, scratch);
    if (rv == APR_SUCCESS)
        rv = zk_disk_write(file, text, strlen(text), store->faults);
    rv = zk_disk_finish(file, rv, store->faults);
    if (rv == APR_SUCCESS)
        rv = put_in_place(store, temp, path, text, scratch);
    if (APR_STATUS_IS_ENOSPC(rv) && overwrite_padded(store, path, text, scratch)) {
        (void)apr_file_remove(temp, scratch);
        rv = APR_SUCCESS;
    }
    if (rv == APR_SUCCESS)
        rv = zk_disk_sync_dir(store->snapshot_dir, store->faults, NULL); /* the new name is durable only after this */
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot save epoch %" PRId64 " in '%s'", epoch, path);
    return APR_SUCCESS;
}

/* ---- at start ---- */

/* Read one of the two files.  *EPOCH receives MISSING if the file does not exist yet, and -1 if it
 * holds no number, which is logged. */
static apr_status_t read_one(const zk_store_t *store, const char *name, int64_t missing,
                             int64_t *epoch, apr_pool_t *scratch, zk_note_t *note)
{
    zk_note_t found = {""};
    apr_status_t rv = zk_epoch_read(epoch, store, name, scratch, &found);

    if (rv == ZK_E_CORRUPT || (rv == APR_SUCCESS && *epoch < 0)) {
        zk_error("%s", rv == APR_SUCCESS ? "an epoch is negative" : found.text);
        *epoch = -1;
        return APR_SUCCESS;
    }
    if (!APR_STATUS_IS_ENOENT(rv)) {
        if (note != NULL)
            *note = found;
        return rv;
    }
    zk_info("%s not found! Creating with a reasonable default of %" PRId64
            ". This should only happen when you are upgrading your installation",
            name, missing);
    *epoch = missing;
    return APR_SUCCESS;
}

/* The epochs contradict each other or the data, or one is lost, perhaps after it was acknowledged
 * to a leader.  Use the highest known one, and do not vote until a leader has sent this server the
 * state. */
static apr_status_t heal(zk_store_t *store, int64_t of_data, int64_t *accepted, int64_t *current,
                         apr_pool_t *scratch, zk_note_t *note)
{
    int64_t highest = of_data;

    if (*accepted > highest)
        highest = *accepted;
    if (*current > highest)
        highest = *current;
    zk_error("acceptedEpoch and currentEpoch in '%s' cannot be right (%" PRId64 " and %" PRId64
             ", the data is of epoch %" PRId64 "): this server takes %" PRId64
             " and has no vote until a leader has given it the state",
             store->snapshot_dir, *accepted, *current, of_data, highest);
    *accepted = highest;
    if (*current < of_data)
        *current = of_data;
    return zk_store_marker_set(store, ZK_STORE_NO_VOTE, scratch, note);
}

/* Take the epoch of restored data for 0, see standing.c.  That still holds when the process ended between the
 * installation of a leader's snapshot of an earlier epoch and the saving of its epochs. */
static apr_status_t find_standing(const zk_store_t *store, int64_t last_zxid, zk_epochs_t *epochs,
                                  apr_pool_t *scratch, zk_note_t *note)
{
    int64_t epoch = epochs->current;
    bool was_restored = false;
    apr_status_t rv = zk_standing_find(store, ZK_STORE_REFUSED, epoch, &epochs->is_refused, scratch, note);

    if (rv == APR_SUCCESS)
        rv = zk_standing_find(store, ZK_STORE_UNCONFIRMED, epoch, &was_restored, scratch, note);
    if (rv != APR_SUCCESS || !was_restored || last_zxid >> 32 > epoch ||
        (last_zxid >> 32 == epoch && (uint32_t)last_zxid != 0))
        return rv;
    epochs->is_restored = last_zxid >> 32 == epoch;
    epochs->current = 0;
    if (epochs->accepted == epoch || epochs->accepted < 0)
        epochs->accepted = 0;
    return APR_SUCCESS;
}

apr_status_t zk_epoch_load(zk_store_t *store, int64_t last_zxid, zk_epochs_t *epochs,
                           apr_pool_t *scratch, zk_note_t *note)
{
    int64_t *accepted = &epochs->accepted, *current = &epochs->current;
    int64_t of_data = last_zxid < 0 ? 0 : last_zxid >> 32;
    apr_status_t rv = read_one(store, "currentEpoch", of_data, current, scratch, note);

    if (rv == APR_SUCCESS)
        rv = read_one(store, "acceptedEpoch", of_data, accepted, scratch, note);
    epochs->is_restored = epochs->is_refused = false;
    if (rv == APR_SUCCESS)
        rv = find_standing(store, last_zxid, epochs, scratch, note);
    if (rv != APR_SUCCESS)
        return rv;
    if (epochs->is_restored) /* durable in any case, as below */
        return zk_epoch_save(store, "acceptedEpoch", *accepted > 0 ? *accepted : of_data, scratch, note);
    /* Transactions arrive in order, so a server with one of an epoch also has the initial history
     * of that epoch, which is what currentEpoch asserts. */
    if (*current >= 0 && of_data > *current && of_data <= *accepted) {
        zk_warn("currentEpoch %" PRId64 " is older than the data, which is of epoch %" PRId64
                ": raised to it",
                *current, of_data);
        *current = of_data;
    }
    if (*current < of_data || *accepted < *current)
        rv = heal(store, of_data, accepted, current, scratch, note);
    /* Written in any case: a file that can be read may still not be durable, after a failed sync of
     * the last process. */
    if (rv == APR_SUCCESS)
        rv = zk_epoch_save(store, "acceptedEpoch", *accepted, scratch, note);
    if (rv == APR_SUCCESS)
        rv = zk_epoch_save(store, "currentEpoch", *current, scratch, note);
    return rv;
}

/* ---- epochs whose data is gone ---- */

apr_status_t zk_epoch_forget(zk_store_t *store, apr_pool_t *scratch, zk_note_t *note)
{
    static const char *const names[2] = {"currentEpoch", "acceptedEpoch"};
    bool has_no_vote = true;
    int64_t epoch;
    size_t count = 0;
    apr_status_t rv = zk_store_marker_find(store, ZK_STORE_NO_VOTE, &has_no_vote, scratch, note);

    if (rv == APR_SUCCESS)
        rv = zk_store_count_files(store, &count, scratch, note);
    for (size_t i = 0; rv == APR_SUCCESS && !has_no_vote && count == 0 && i < 2; i++) {
        if (zk_epoch_read(&epoch, store, names[i], scratch, NULL) != APR_SUCCESS || epoch <= 0)
            continue; /* zk_epoch_load handles files that are missing or damaged */
        zk_warn("There is no data in '%s', but %s is %" PRId64
                ": the data was deleted, and this server starts like one with an empty disk",
                store->snapshot_dir, names[i], epoch);
        rv = zk_epoch_save(store, names[i], 0, scratch, note);
    }
    return rv;
}
