/* inquiry.c -- runs the steps of all inquiries in turn, so that a long answer does not delay short ones.
 *
 * Other threads send messages: begin, go on, cancel.  They name an inquiry by its number, because it may
 * have ended before the message is read. */
#include "admin/inquiry.h"

#include <stdatomic.h>

#include "base/plat.h"
#include "base/queue.h"
#include "base/status.h"

/* Of each inquiry at most four messages wait: begin, go on, cancel, and one more while these are read. */
enum { MESSAGES_MAX = 4 * ZK_INQUIRIES_MAX, TAKEN_AT_ONCE = 64 };

typedef enum message_type { BEGIN, GO_ON, CANCEL } message_type_t;

typedef struct inquiry_message {
    message_type_t type;
    uint64_t id;
    zk_inquiry_t *inquiry; /* BEGIN */
} inquiry_message_t;

typedef struct inquiry_entry {
    uint64_t id;
    zk_inquiry_t *inquiry;
    bool rests; /* until its last part was used */
} inquiry_entry_t;

struct zk_inquiries {
    apr_pool_t *pool; /* of the queue, which must live until zk_inquiries_destroy has read it */
    zk_queue_t *messages;
    atomic_uint_least64_t last_id;
    atomic_int under_way;
    /* The rest belongs to the main thread. */
    inquiry_entry_t entries[ZK_INQUIRIES_MAX];
    int count, next;
    zk_buffer_t part;
};

apr_status_t zk_inquiries_create(zk_inquiries_t **inquiries, void (*wake)(void *baton), void *baton,
                                 apr_pool_t *pool)
{
    zk_inquiries_t *made = apr_pcalloc(pool, sizeof(*made));
    apr_status_t rv;

    apr_pool_create_unmanaged_ex(&made->pool, zk_pool_abort, NULL);
    rv = zk_queue_create(&made->messages, MESSAGES_MAX, wake, baton, made->pool);
    if (rv == APR_SUCCESS)
        *inquiries = made;
    else
        apr_pool_destroy(made->pool);
    return rv;
}

/* ---- any thread ---- */

static apr_status_t tell(zk_inquiries_t *inquiries, message_type_t type, uint64_t id,
                         zk_inquiry_t *inquiry)
{
    inquiry_message_t *message = zk_malloc(sizeof(*message));
    apr_status_t rv;

    *message = (inquiry_message_t){type, id, inquiry};
    rv = zk_queue_put_wait(inquiries->messages, message);
    if (rv != APR_SUCCESS)
        zk_free(message);
    return rv;
}

apr_status_t zk_inquiries_ask(zk_inquiries_t *inquiries, zk_inquiry_t *inquiry, uint64_t *id)
{
    apr_status_t rv = ZK_E_FULL;

    *id = atomic_fetch_add(&inquiries->last_id, 1) + 1;
    if (atomic_fetch_add(&inquiries->under_way, 1) < ZK_INQUIRIES_MAX)
        rv = tell(inquiries, BEGIN, *id, inquiry);
    if (rv != APR_SUCCESS)
        atomic_fetch_sub(&inquiries->under_way, 1);
    return rv;
}

void zk_inquiries_go_on(zk_inquiries_t *inquiries, uint64_t id)
{
    (void)tell(inquiries, GO_ON, id, NULL);
}

void zk_inquiries_cancel(zk_inquiries_t *inquiries, uint64_t id)
{
    (void)tell(inquiries, CANCEL, id, NULL);
}

/* ---- the main thread ---- */

apr_status_t zk_inquiries_begin(zk_inquiries_t *inquiries, zk_inquiry_t *inquiry)
{
    uint64_t id = atomic_fetch_add(&inquiries->last_id, 1) + 1;

    if (atomic_fetch_add(&inquiries->under_way, 1) >= ZK_INQUIRIES_MAX) {
        atomic_fetch_sub(&inquiries->under_way, 1);
        return ZK_E_FULL;
    }
    inquiries->entries[inquiries->count++] = (inquiry_entry_t){id, inquiry, false};
    return APR_SUCCESS;
}

/* End the inquiry at INDEX; the last one takes its place. */
static void end(zk_inquiries_t *inquiries, int index)
{
    zk_inquiry_t *inquiry = inquiries->entries[index].inquiry;

    inquiries->entries[index] = inquiries->entries[--inquiries->count];
    inquiry->destroy(inquiry);
    atomic_fetch_sub(&inquiries->under_way, 1);
}

static void carry_out(zk_inquiries_t *inquiries, const inquiry_message_t *message)
{
    int i;

    if (message->type == BEGIN) {
        inquiries->entries[inquiries->count++] = (inquiry_entry_t){message->id, message->inquiry, false};
        return;
    }
    for (i = 0; i < inquiries->count && inquiries->entries[i].id != message->id; i++)
        continue;
    if (i == inquiries->count)
        return;
    if (message->type == CANCEL)
        end(inquiries, i);
    else
        inquiries->entries[i].rests = false;
}

static void read_messages(zk_inquiries_t *inquiries)
{
    void *messages[TAKEN_AT_ONCE];
    size_t count = zk_queue_take_some(inquiries->messages, messages, TAKEN_AT_ONCE);
    size_t i;

    for (i = 0; i < count; i++) {
        carry_out(inquiries, messages[i]);
        zk_free(messages[i]);
    }
}

/* The next inquiry that does not rest; -1: none. */
static int find_next(zk_inquiries_t *inquiries)
{
    int tried;

    for (tried = 0; tried < inquiries->count; tried++) {
        inquiries->next = inquiries->next + 1 < inquiries->count ? inquiries->next + 1 : 0;
        if (!inquiries->entries[inquiries->next].rests)
            return inquiries->next;
    }
    return -1;
}

/* Produce up to a part of the answer at INDEX, until END_NS. */
static void produce(zk_inquiries_t *inquiries, int index, const zk_admin_facts_t *facts,
                    int64_t end_ns)
{
    zk_inquiry_t *inquiry = inquiries->entries[index].inquiry;
    zk_buffer_t *part = &inquiries->part;
    bool has_more;

    do
        has_more = inquiry->step(inquiry, facts, part);
    while (has_more && zk_buffer_size(part) < ZK_INQUIRY_PART_BYTES &&
           plat_monotonic_ns() < end_ns);
    inquiries->entries[index].rests = zk_buffer_size(part) > 0;
    if (zk_buffer_size(part) > 0 || !has_more)
        inquiry->take(inquiry, part, !has_more);
    zk_buffer_clear(part);
    if (!has_more)
        end(inquiries, index);
}

bool zk_inquiries_pass(zk_inquiries_t *inquiries, const zk_admin_facts_t *facts)
{
    int64_t end_ns;
    int index;

    read_messages(inquiries);
    if (inquiries->count == 0)
        return false;
    end_ns = plat_monotonic_ns() + ZK_INQUIRY_PASS_NS;
    while ((index = find_next(inquiries)) >= 0) {
        produce(inquiries, index, facts, end_ns);
        if (plat_monotonic_ns() >= end_ns)
            return true;
    }
    zk_buffer_shrink(&inquiries->part, ZK_INQUIRY_PART_BYTES);
    return false;
}

bool zk_inquiries_may_sleep(zk_inquiries_t *inquiries)
{
    return zk_queue_sleep(inquiries->messages);
}

void zk_inquiries_destroy(zk_inquiries_t *inquiries)
{
    zk_queue_close(inquiries->messages);
    while (zk_queue_length(inquiries->messages) > 0)
        read_messages(inquiries);
    while (inquiries->count > 0)
        end(inquiries, 0);
    zk_buffer_free(&inquiries->part);
    apr_pool_destroy(inquiries->pool);
}
