/* blob.c -- creates, shares and frees counted immutable bytes.
 *
 * Invariants
 *   1. references > 0 as long as the blob may be used; the release that reaches 0 frees it.
 *   2. An owner of a reference may add more; a count that reached 0 never rises again. */
#include "base/blob.h"

#include <string.h>
#include <apr_atomic.h>

#include "base/sanitize.h"
#include "base/status.h"

#define SIZE_LIMIT ((size_t)1 << 31)

zk_blob_t *zk_blob_create(size_t size)
{
    zk_blob_t *blob;

    ZK_ASSERT(size < SIZE_LIMIT);
    blob = zk_malloc(sizeof(*blob) + size);
    blob->home = NULL;
    blob->references = 1;
    blob->size = (uint32_t)size;
    return blob;
}

zk_blob_t *zk_blob_copy(const void *data, size_t size)
{
    zk_blob_t *blob = zk_blob_create(size);

    if (size > 0)
        memcpy(blob->bytes, data, size);
    return blob;
}

zk_blob_t *zk_blob_hold(zk_blob_t *blob)
{
    uint32_t before = apr_atomic_inc32(&blob->references);

    ZK_ASSERT(before > 0 && before < UINT32_MAX);
    return blob;
}

bool zk_blob_is_shared(const zk_blob_t *blob)
{
    /* An addition of nothing, because APR's read does not order the caller's writes after other threads' reads. */
    uint32_t *references = (uint32_t *)(uintptr_t)&blob->references;
    bool is_shared = apr_atomic_add32(references, 0) > 1;

    ZK_ORDER_ACQUIRE(references);
    return is_shared;
}

void zk_blob_release(zk_blob_t *blob)
{
    if (blob == NULL)
        return;
    ZK_ORDER_RELEASE(&blob->references);
    if (apr_atomic_dec32(&blob->references) != 0)
        return;
    ZK_ORDER_ACQUIRE(&blob->references);
    if (blob->home != NULL)
        blob->home->leave(blob->home);
    else
        zk_free(blob);
}
