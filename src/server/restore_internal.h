/* restore_internal.h -- what the main thread and the thread of a restore share. */
#ifndef ZK_SERVER_RESTORE_INTERNAL_H
#define ZK_SERVER_RESTORE_INTERNAL_H

#include <stdatomic.h>

#include "admin/inquiry.h"
#include "base/plat.h"
#include "base/queue.h"
#include "http/http.h"
#include "server/restore.h"

/* What the restoring thread is to do next. */
typedef enum order_type {
    ORDER_PART,  /* write `bytes` of the upload */
    ORDER_CHECK, /* the upload is complete */
    ORDER_LOST,  /* the client has gone */
    ORDER_SAVE,  /* as a snapshot of `zxid` */
    ORDER_END    /* in place of ORDER_SAVE: fail, because a write is waiting for lost files */
} order_type_t;

typedef struct restore_order {
    order_type_t type;
    int64_t zxid;
    size_t size;
    uint8_t bytes[];
} restore_order_t;

typedef enum restore_phase {
    PHASE_UPLOAD,
    PHASE_FREEZE,
    PHASE_ARCHIVE,
    PHASE_SAVE,
    PHASE_INSTALL,
    PHASE_OVER
} restore_phase_t;

struct zk_restore {
    atomic_int
        references; /* by the exchange, the request, the thread, and messages to the main thread */
    zk_server_t *server;
    zk_http_exchange_t *exchange;
    zk_queue_t *orders;
    apr_pool_t *pool; /* of the queue; of the thread, once that runs */
    plat_thread_t thread;
    restore_phase_t phase;      /* main thread */
    int64_t began_ms;           /* main thread */
    int64_t archive_until_ms;   /* main thread */
    bool keeps_files;           /* of the replaced tree, for the archive */
    apr_status_t saved;         /* then: whether the snapshot is durable, as an install would report */
    const char *user, *address; /* who has asked, for the audit log */
    zk_replica_t *
        replica; /* the one that is not served: used by the restoring thread, but for the exchange */
    int64_t zxid; /* of the upload; then that of the saved snapshot */
    apr_status_t status;
    zk_note_t note;
    atomic_bool is_stopped; /* the main thread takes no more messages */
};

typedef struct restore_message {
    zk_inquiry_t inquiry;
    zk_restore_t *restore;
} restore_message_t;

/* Release a reference; the last one frees RESTORE. */
void zk_restore_release(zk_restore_t *restore);
/* Have the restoring thread do something. */
void zk_restore_order(zk_restore_t *restore, order_type_t type, int64_t zxid, const void *bytes,
                      size_t size);

/* ---- restore_thread.c ---- */

/* The whole work of that thread, whose BATON is the restore. */
void zk_restore_run(void *baton);

/* ---- restore.c: what the restoring thread has the main thread do, each an inquiry that is a restore_message_t ---- */

/* The upload is loaded: refuse clients, and have it saved when nothing is under way any more. */
bool zk_restore_freeze(zk_inquiry_t *inquiry, const zk_admin_facts_t *facts, zk_buffer_t *out);
/* It is saved: let the disk thread install it. */
bool zk_restore_install(zk_inquiry_t *inquiry, const zk_admin_facts_t *facts, zk_buffer_t *out);
/* The restoring thread ends. */
bool zk_restore_conclude(zk_inquiry_t *inquiry, const zk_admin_facts_t *facts, zk_buffer_t *out);

#endif
