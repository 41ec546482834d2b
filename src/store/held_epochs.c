/* held_epochs.c -- saves the epochs of a running member, also while its store is detached (needed.h).
 *
 * A detached member may have the only copy of the tree, so an election must not end it.  It treats its epoch files like
 * its open log: it keeps writing to them wherever they are.  If they were deleted or replaced, the next start does not
 * continue from this process, and nothing needs to be saved. */
#include "store/held_epochs.h"

#include <inttypes.h>
#include <string.h>

#include <apr_strings.h>

#include "base/plat_identity.h"
#include "store/datadir.h"
#include "store/needed.h"

typedef struct epoch_text {
    char bytes[32];
    apr_size_t size;
} epoch_text_t;

typedef struct held_file {
    const char *name;
    apr_pool_t *pool;
    apr_file_t *file;  /* may be NULL */
    epoch_text_t text; /* as this process left it */
} held_file_t;

struct zk_held_epochs {
    zk_store_t *store;
    held_file_t files[2]; /* acceptedEpoch, currentEpoch */
};

static epoch_text_t read_text(apr_file_t *file)
{
    epoch_text_t text = {.size = 0};
    apr_off_t start = 0;

    if (file != NULL && apr_file_seek(file, APR_SET, &start) == APR_SUCCESS)
        (void)apr_file_read_full(file, text.bytes, sizeof(text.bytes), &text.size);
    return text;
}

static void hold(held_file_t *held, const zk_store_t *store)
{
    apr_pool_clear(held->pool);
    held->file = plat_file_hold(apr_pstrcat(held->pool, store->snapshot_dir, "/", held->name, NULL), held->pool);
    held->text = read_text(held->file);
}

zk_held_epochs_t *zk_held_epochs_open(zk_store_t *store, apr_pool_t *pool)
{
    zk_held_epochs_t *held = apr_palloc(pool, sizeof(*held));

    *held = (zk_held_epochs_t){store, {{.name = "acceptedEpoch"}, {.name = "currentEpoch"}}};
    for (size_t i = 0; i < 2; i++) {
        apr_pool_create_ex(&held->files[i].pool, pool, zk_pool_abort, NULL);
        hold(&held->files[i], store);
    }
    return held;
}

/* The number of names that the file has; 0 if it was deleted or overwritten. */
static int count_links(const held_file_t *held)
{
    const epoch_text_t text = read_text(held->file);
    apr_finfo_t info;

    if (text.size == 0 || text.size != held->text.size || memcmp(text.bytes, held->text.bytes, text.size) != 0)
        return 0;
    return apr_file_info_get(&info, APR_FINFO_NLINK, held->file) == APR_SUCCESS ? info.nlink : 0;
}

static apr_status_t write_text(const held_file_t *held, const zk_store_t *store)
{
    apr_off_t start = 0;
    apr_status_t rv = apr_file_seek(held->file, APR_SET, &start);

    if (rv == APR_SUCCESS)
        rv = zk_disk_write(held->file, held->text.bytes, held->text.size, store->faults);
    return rv == APR_SUCCESS ? zk_disk_sync(held->file, store->faults) : rv;
}

/* A write within one sector is atomic only if it keeps the size, so a longer NUMBER first gets its space. */
static apr_status_t overwrite(held_file_t *held, const zk_store_t *store, const char *number)
{
    epoch_text_t *text = &held->text;
    const size_t length = strlen(number);
    apr_status_t rv = APR_SUCCESS;

    if (length > text->size) {
        memset(text->bytes + text->size, '\n', length - text->size);
        text->size = length;
        rv = write_text(held, store);
    }
    memset(text->bytes, '\n', text->size);
    memcpy(text->bytes, number, length);
    return rv == APR_SUCCESS ? write_text(held, store) : rv;
}

apr_status_t zk_held_epochs_save(zk_held_epochs_t *held, bool is_current, int64_t epoch, apr_pool_t *scratch,
                                 zk_note_t *note)
{
    held_file_t *file = &held->files[is_current ? 1 : 0];
    apr_status_t rv = zk_epoch_save(held->store, file->name, epoch, scratch, note);
    int links;

    if (rv == APR_SUCCESS) {
        hold(file, held->store);
        /* currentEpoch is raised only when the leader's history is durable here. */
        return is_current ? zk_store_has_state(held->store, scratch, note) : rv;
    }
    if (rv != ZK_E_DETACHED)
        return rv;
    links = count_links(file);
    if (links > 1) /* a write would change a backup, and a stale epoch would cost the next start its vote */
        return rv;
    zk_needed_count_epoch(held->store);
    rv = links == 1 ? overwrite(file, held->store, apr_psprintf(scratch, "%" APR_INT64_T_FMT, epoch)) : APR_SUCCESS;
    return rv == APR_SUCCESS ? rv : zk_note(note, rv, "cannot save epoch %" PRId64 " in %s", epoch, file->name);
}
