/* delivered.c -- visits the proposals that were delivered lately, for those who follow the changes, and those that are
 * delivered next. */
#include "zab/machine.h"

void zk_zab_keep_delivered(zk_zab_t *zab)
{
    zab->history.count_max = (size_t)zab->options.history_count_max;
}

int64_t zk_zab_delivered_from(const zk_zab_t *zab)
{
    return zab->history.base;
}

bool zk_zab_visit_delivered(const zk_zab_t *zab, int64_t zxid,
                            bool (*visit)(void *baton, const zk_blob_t *payload), void *baton)
{
    const zk_zab_history_t *history = &zab->history;
    size_t position;

    if (zxid < history->base)
        return false;
    position = zk_zab_history_above(history, zxid);
    /* Later transactions do not lead on from one that this history does not have. */
    if (position < history->delivered && zk_zab_history_before(history, position) != zxid &&
        zk_zab_history_at(history, position)->zxid != zxid + 1 && zk_zxid_counter(zxid) != 0)
        return false;
    for (; position < history->delivered; position++)
        if (!visit(baton, zk_zab_history_at(history, position)->payload))
            break;
    return true;
}

size_t zk_zab_next_payloads(const zk_zab_t *zab, zk_str_t *payloads, size_t count)
{
    const zk_zab_history_t *history = &zab->history;
    size_t found = 0;

    for (; found < count && history->delivered + found < history->committed; found++) {
        const zk_blob_t *payload = zk_zab_history_at(history, history->delivered + found)->payload;

        payloads[found] = zk_str_n((const char *)payload->bytes, payload->size);
    }
    return found;
}
