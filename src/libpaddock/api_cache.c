/* api_cache.c -- keeps a copy of a subtree for the calls of paddock/recipes.h.
 *
 * A recursive watch names the znodes to read again.  It tells nothing about the time without a connection, so all
 * znodes are read again after one.  Events and answers come in the server's order, so each is newer than all before.
 *
 * Only the callback thread changes a cache, under the handle's lock, which it gives up to send a request or to call
 * the program.  Callbacks find their cache by a number, since some may still be on their way when it is closed.
 *
 * Invariants
 *   1. An entry's parent is an entry; only the root has none, and it is never removed.
 *   2. An entry with children has been read.  One that has not is invisible.
 *   3. An entry that is removed while it is queued or being read is freed when its turn or answer comes. */
#include "libpaddock/build.h"

#include <errno.h>

#include <paddock/recipes.h>

#include "base/text.h"
#include "wire/opcode.h"

enum { READS_MAX = 64, ENTRY_OVERHEAD_BYTES = 80 /* in the map and the allocator */ };

#define BYTES_MAX_USUAL ((int64_t)256 * 1024 * 1024)

typedef struct cache_entry cache_entry_t;

struct cache_entry {
    cache_entry_t *parent;
    cache_entry_t *first_child;
    cache_entry_t *next_sibling;
    cache_entry_t **sibling_link; /* what points to it among its siblings */
    cache_entry_t *next_queued;
    char *data;
    int data_length;
    struct Stat stat;
    bool is_read;
    bool is_busy;    /* queued, or a request for it is under way */
    bool must_list;  /* its next read is followed by a list of its children */
    bool must_read;  /* again, after the request that is under way */
    bool is_loading; /* paddock_cache_wait waits for it */
    bool is_removed;
    char path[];
};

struct paddock_cache {
    zhandle_t *zh;
    void *number;
    paddock_cache_fn *fn;
    void *context;
    int64_t bytes;
    int64_t bytes_max;
    zk_map_str_t entries;
    cache_entry_t *root;
    cache_entry_t *queue;
    cache_entry_t **queue_end;
    cache_entry_t *reads[READS_MAX]; /* under way, a ring in the order of their answers */
    int first_read;
    int read_count;
    int64_t loading; /* entries */
    int code;        /* why it has ended */
    bool is_connected;
    bool is_in_callback;
    bool is_closed;
    bool is_orphan; /* closed by its own callback, whose end frees it */
};

/* ---- entries ---- */

static int64_t weigh(const cache_entry_t *entry)
{
    return (int64_t)(sizeof(*entry) + 2 * strlen(entry->path)) + ENTRY_OVERHEAD_BYTES + entry->data_length;
}

static void set_loading(paddock_cache_t *cache, cache_entry_t *entry, bool is_loading)
{
    cache->loading += (int)is_loading - (int)entry->is_loading;
    entry->is_loading = is_loading;
}

static void enqueue(paddock_cache_t *cache, cache_entry_t *entry)
{
    entry->must_read = true;
    if (entry->is_busy)
        return;
    entry->is_busy = true;
    entry->next_queued = NULL;
    *cache->queue_end = entry;
    cache->queue_end = &entry->next_queued;
}

static cache_entry_t *add_entry(paddock_cache_t *cache, cache_entry_t *parent, const char *path)
{
    cache_entry_t *entry = zk_calloc(1, sizeof(*entry) + strlen(path) + 1);

    memcpy(entry->path, path, strlen(path) + 1);
    entry->must_list = true;
    entry->parent = parent;
    if (parent != NULL) {
        entry->next_sibling = parent->first_child;
        if (entry->next_sibling != NULL)
            entry->next_sibling->sibling_link = &entry->next_sibling;
        entry->sibling_link = &parent->first_child;
        parent->first_child = entry;
    }
    zk_map_str_set(&cache->entries, zk_str(path), entry);
    cache->bytes += weigh(entry);
    if (cache->bytes > cache->bytes_max)
        cache->code = PADDOCK_CACHE_FULL;
    return entry;
}

static void call_program(paddock_cache_t *cache, int type, const cache_entry_t *entry)
{
    if (cache->fn == NULL || cache->is_closed)
        return;
    zk_api_unlock(cache->zh);
    cache->fn(cache->context, type, entry->path, entry->data, entry->data_length, &entry->stat);
    zk_api_lock(cache->zh);
}

/* The znode of ENTRY, which has no children, is gone.  IS_KEPT: the entry stays, as one that has not been read. */
static void empty_entry(paddock_cache_t *cache, cache_entry_t *entry, bool is_kept)
{
    bool was_read = entry->is_read;

    entry->is_read = false;
    entry->must_list = true;
    if (was_read)
        call_program(cache, ZOO_DELETED_EVENT, entry);
    cache->bytes -= entry->data_length;
    zk_free(entry->data);
    entry->data = NULL;
    entry->data_length = 0;
    if (is_kept)
        return;
    *entry->sibling_link = entry->next_sibling;
    if (entry->next_sibling != NULL)
        entry->next_sibling->sibling_link = entry->sibling_link;
    zk_map_str_remove(&cache->entries, zk_str(entry->path));
    set_loading(cache, entry, false);
    entry->is_removed = true;
    if (!entry->is_busy) {
        cache->bytes -= weigh(entry);
        zk_free(entry);
    }
}

/* Empty TOP after all that is below it. */
static void empty_subtree(paddock_cache_t *cache, cache_entry_t *top, bool is_kept)
{
    cache_entry_t *entry = top;

    while (entry != top || top->first_child != NULL) {
        cache_entry_t *next = entry->first_child != NULL ? entry->first_child : entry->parent;

        if (entry->first_child == NULL)
            empty_entry(cache, entry, false);
        entry = next;
    }
    empty_entry(cache, top, is_kept || top == cache->root);
}

/* ENTRY is neither queued nor being read any more. */
static void end_turn(paddock_cache_t *cache, cache_entry_t *entry)
{
    entry->is_busy = false;
    if (entry->is_removed) {
        cache->bytes -= weigh(entry);
        zk_free(entry);
    } else if (entry->must_read) {
        enqueue(cache, entry);
    }
}

/* ---- requests ---- */

static void on_data(int rc, const char *data, int length, const struct Stat *stat, const void *baton);
static void on_children(int rc, const struct String_vector *children, const void *baton);
static void on_watching(int rc, const void *baton);
static void on_event(zhandle_t *zh, int type, int state, const char *path, void *context);

/* What a completion gets; it frees it. */
typedef struct cache_ticket {
    zhandle_t *zh;
    void *number;
    char *root; /* its path, for the request of the watch; else NULL */
} cache_ticket_t;

typedef enum cache_request { CACHE_WATCH, CACHE_READ, CACHE_LIST } cache_request_t;

static void send_request(paddock_cache_t *cache, cache_request_t request, cache_entry_t *entry)
{
    cache_ticket_t *ticket = zk_malloc(sizeof(*ticket));
    zhandle_t *zh = cache->zh;
    int rc;

    *ticket = (cache_ticket_t){zh, cache->number, request == CACHE_WATCH ? zk_text_copy(entry->path) : NULL};
    if (request != CACHE_WATCH)
        cache->reads[(cache->first_read + cache->read_count++) % READS_MAX] = entry;
    zk_api_unlock(zh);
    if (request == CACHE_WATCH)
        rc = zoo_aadd_watch(zh, entry->path, ZOO_ADD_WATCH_RECURSIVE, on_event, ticket->number, on_watching, ticket);
    else if (request == CACHE_READ)
        rc = zoo_aget(zh, entry->path, 0, on_data, ticket);
    else
        rc = zoo_aget_children(zh, entry->path, 0, on_children, ticket);
    zk_api_lock(zh);
    if (rc != ZOK) {
        zk_free(ticket->root);
        zk_free(ticket);
        cache->code = rc;
    }
}

static void send_reads(paddock_cache_t *cache)
{
    while (cache->queue != NULL && cache->read_count < READS_MAX && cache->is_connected && cache->code == ZOK &&
           !cache->is_closed) {
        cache_entry_t *entry = cache->queue;

        cache->queue = entry->next_queued;
        if (cache->queue == NULL)
            cache->queue_end = &cache->queue;
        entry->must_read = false;
        if (entry->is_removed)
            end_turn(cache, entry);
        else
            send_request(cache, CACHE_READ, entry);
    }
}

static void load(paddock_cache_t *cache)
{
    zk_map_str_entry_t *item;
    uint32_t cursor = 0;

    cache->is_connected = true;
    while ((item = zk_map_str_next(&cache->entries, &cursor)) != NULL) {
        cache_entry_t *entry = item->value;

        entry->must_list = true;
        set_loading(cache, entry, true);
        enqueue(cache, entry);
    }
}

/* ---- callbacks ---- */

static void free_cache(paddock_cache_t *cache)
{
    zk_map_str_entry_t *item;
    cache_entry_t *entry;
    uint32_t cursor = 0;

    while ((entry = cache->queue) != NULL) {
        cache->queue = entry->next_queued;
        if (entry->is_removed)
            zk_free(entry);
    }
    for (int i = 0; i < cache->read_count; i++)
        if (cache->reads[(cache->first_read + i) % READS_MAX]->is_removed)
            zk_free(cache->reads[(cache->first_read + i) % READS_MAX]);
    while ((item = zk_map_str_next(&cache->entries, &cursor)) != NULL) {
        zk_free(((cache_entry_t *)item->value)->data);
        zk_free(item->value);
    }
    zk_map_str_free(&cache->entries);
    zk_free(cache);
}

/* The cache NUMBER, with the handle's lock; NULL without it if the cache is closed or has ended. */
static paddock_cache_t *begin_callback(zhandle_t *zh, void *number)
{
    paddock_cache_t *cache;

    zk_api_lock(zh);
    cache = zk_map64_get(&zh->caches, (uintptr_t)number);
    if (cache == NULL || cache->code != ZOK) {
        zk_api_unlock(zh);
        return NULL;
    }
    cache->is_in_callback = true;
    return cache;
}

static paddock_cache_t *begin_completion(const void *baton)
{
    cache_ticket_t ticket = *(const cache_ticket_t *)baton;

    zk_free((void *)(uintptr_t)baton);
    return begin_callback(ticket.zh, ticket.number);
}

static void end_callback(paddock_cache_t *cache)
{
    zhandle_t *zh = cache->zh;

    send_reads(cache);
    cache->is_in_callback = false;
    if (cache->loading == 0 || cache->code != ZOK || cache->is_closed)
        apr_thread_cond_broadcast(zh->calls);
    if (cache->is_orphan)
        free_cache(cache);
    zk_api_unlock(zh);
}

static bool is_temporary(int rc)
{
    return rc == ZCONNECTIONLOSS || rc == ZREQUESTTIMEOUT || rc == ZSESSIONMOVED || rc == ZTHROTTLEDOP;
}

/* The entry whose answer has come with RC; NULL if that answer is dealt with. */
static cache_entry_t *take_answer(paddock_cache_t *cache, int rc)
{
    cache_entry_t *entry = cache->reads[cache->first_read];

    cache->first_read = (cache->first_read + 1) % READS_MAX;
    cache->read_count--;
    if (rc == ZOK && !entry->is_removed)
        return entry;
    if (is_temporary(rc)) {
        entry->must_read = entry->must_list = true;
    } else if (rc != ZOK && rc != ZNONODE && rc != ZNOAUTH) {
        cache->code = rc;
    } else if (!entry->is_removed) {
        empty_subtree(cache, entry, false);
        set_loading(cache, entry, false);
    }
    end_turn(cache, entry);
    return NULL;
}

static void store(paddock_cache_t *cache, cache_entry_t *entry, const char *data, int length, const struct Stat *stat)
{
    bool is_new;

    if (entry->is_read && entry->stat.czxid != stat->czxid)
        empty_subtree(cache, entry, true);
    is_new = !entry->is_read;
    if (!is_new && entry->stat.mzxid == stat->mzxid)
        return;
    cache->bytes += length - entry->data_length;
    if (cache->bytes > cache->bytes_max) {
        cache->code = PADDOCK_CACHE_FULL;
        return;
    }
    zk_free(entry->data);
    entry->data = length >= 0 ? zk_calloc(1, (size_t)length + 1) : NULL;
    if (length > 0)
        memcpy(entry->data, data, (size_t)length);
    entry->data_length = length;
    entry->stat = *stat;
    entry->is_read = true;
    call_program(cache, is_new ? ZOO_CREATED_EVENT : ZOO_CHANGED_EVENT, entry);
}

static void on_data(int rc, const char *data, int length, const struct Stat *stat, const void *baton)
{
    paddock_cache_t *cache = begin_completion(baton);
    cache_entry_t *entry = cache != NULL ? take_answer(cache, rc) : NULL;

    if (entry != NULL) {
        bool lists;

        store(cache, entry, data, length, stat);
        if (stat->numChildren > cache->bytes_max / (int64_t)(sizeof(*entry) + ENTRY_OVERHEAD_BYTES))
            cache->code = PADDOCK_CACHE_FULL; /* before a list that may be too long for an answer */
        lists = entry->must_list && stat->numChildren > 0 && cache->code == ZOK;
        entry->must_list = false;
        if (lists) {
            send_request(cache, CACHE_LIST, entry);
        } else {
            set_loading(cache, entry, false);
            end_turn(cache, entry);
        }
    }
    if (cache != NULL)
        end_callback(cache);
}

/* A child that is gone needs nothing here: it has an event, or is being read again. */
static void on_children(int rc, const struct String_vector *children, const void *baton)
{
    paddock_cache_t *cache = begin_completion(baton);
    cache_entry_t *entry = cache != NULL ? take_answer(cache, rc) : NULL;

    for (int32_t i = 0; entry != NULL && entry->is_read && cache->code == ZOK && i < children->count; i++) {
        char *path = zk_own_child_path(entry->path, children->data[i]);

        if (zk_map_str_get(&cache->entries, zk_str(path)) == NULL) {
            cache_entry_t *child = add_entry(cache, entry, path);

            set_loading(cache, child, entry->is_loading);
            enqueue(cache, child);
        }
        zk_free(path);
    }
    if (entry != NULL) {
        set_loading(cache, entry, false);
        end_turn(cache, entry);
    }
    if (cache != NULL)
        end_callback(cache);
}

static void on_unwatched(void *baton, int32_t code, zk_str_t body)
{
    (void)baton;
    (void)code;
    (void)body;
}

/* Here no request can pass another, so the watch of a cache that is just being opened is never removed. */
void zk_api_unwatch_cache(zhandle_t *zh, const char *path)
{
    zk_remove_watches_request_t record = {ZK_STR_NULL, ZK_WATCHER_PERSISTENT_RECURSIVE};
    zk_client_request_t request = {ZK_OP_REMOVE_WATCHES, &zk_record_remove_watches_request, &record,
                                   ZK_STR_NULL,          ZK_WATCH_NONE,                     ZK_STR_NULL};
    const zk_map64_entry_t *item;
    uint32_t cursor = 0;
    bool is_needed;
    char *owned;

    zk_api_lock(zh);
    is_needed = zk_map_str_get(&zh->watchers[ZK_WATCH_RECURSIVE], zk_str(path)) != NULL;
    while (!is_needed && (item = zk_map64_next(&zh->caches, &cursor)) != NULL)
        is_needed = strcmp(((const paddock_cache_t *)item->value)->root->path, path) == 0;
    zk_api_unlock(zh);
    if (is_needed)
        return;
    record.path = zk_api_request_path(zh, path, &owned);
    if (zk_client_forget_watches(zh->client, record.path, record.type))
        zk_client_submit(zh->client, &request, on_unwatched, NULL);
    zk_free(owned);
}

static void stop_watching(zhandle_t *zh, const char *path, void *number)
{
    zk_api_request_t *errand = zk_api_request_create(zh, 0, ZK_REPLY_VOID);

    zk_api_lock(zh);
    zk_watchers_remove(zh, path, ZK_WATCHER_PERSISTENT_RECURSIVE, (zk_watcher_t){on_event, number});
    zk_api_unlock(zh);
    errand->errand = ZK_ERRAND_UNWATCH_CACHE;
    errand->text = zk_text_copy(path);
    (void)zk_api_submit(zh, errand, NULL, NULL);
}

static void on_watching(int rc, const void *baton)
{
    cache_ticket_t ticket = *(const cache_ticket_t *)baton;
    paddock_cache_t *cache = begin_completion(baton);

    if (cache == NULL)
        stop_watching(ticket.zh, ticket.root, ticket.number);
    zk_free(ticket.root);
    if (cache == NULL)
        return;
    if (rc == ZOK)
        load(cache);
    else if (is_temporary(rc))
        send_request(cache, CACHE_WATCH, cache->root);
    else
        cache->code = rc;
    end_callback(cache);
}

/* A znode below one that has not been read is found by the list that follows that read. */
static void take_change(paddock_cache_t *cache, int type, const char *path)
{
    cache_entry_t *entry = zk_map_str_get(&cache->entries, zk_str(path));
    const char *slash = strrchr(path, '/');
    cache_entry_t *parent;

    if (type == ZOO_DELETED_EVENT) {
        if (entry != NULL)
            empty_subtree(cache, entry, false);
        return;
    }
    if (entry == NULL && slash != NULL) {
        parent = zk_map_str_get(&cache->entries, zk_str_n(path, slash > path ? (size_t)(slash - path) : 1));
        entry = parent != NULL && parent->is_read ? add_entry(cache, parent, path) : NULL;
    }
    if (entry != NULL)
        enqueue(cache, entry);
}

static void on_event(zhandle_t *zh, int type, int state, const char *path, void *context)
{
    paddock_cache_t *cache = begin_callback(zh, context);

    if (cache == NULL)
        return;
    if (type != ZOO_SESSION_EVENT)
        take_change(cache, type, path);
    else if (state == ZOO_CONNECTED_STATE || state == ZOO_READONLY_STATE)
        load(cache);
    else if (zk_state_is_final(state))
        cache->code = state == ZOO_AUTH_FAILED_STATE ? ZAUTHFAILED : ZSESSIONEXPIRED;
    else
        cache->is_connected = false;
    end_callback(cache);
}

/* ---- the calls ---- */

paddock_cache_t *paddock_cache_open(zhandle_t *zh, const char *path, int64_t bytes_max, paddock_cache_fn *fn,
                                    void *context)
{
    paddock_cache_t *cache;

    if (zk_api_request_check(zh, path, 0) != ZOK || !zh->is_threaded || bytes_max < 0) {
        errno = EINVAL;
        return NULL;
    }
    cache = zk_calloc(1, sizeof(*cache));
    cache->zh = zh;
    cache->fn = fn;
    cache->context = context;
    cache->bytes_max = bytes_max > 0 ? bytes_max : BYTES_MAX_USUAL;
    cache->entries = ZK_MAP_STR_INIT;
    cache->queue_end = &cache->queue;
    cache->root = add_entry(cache, NULL, path);
    zk_api_lock(zh);
    cache->number = (void *)(uintptr_t)++zh->feeds_made;
    zk_map64_set(&zh->caches, (uintptr_t)cache->number, cache);
    send_request(cache, CACHE_WATCH, cache->root);
    zk_api_unlock(zh);
    return cache;
}

static bool is_loaded(const paddock_cache_t *cache)
{
    return cache->is_connected && cache->loading == 0 && cache->zh->state != ZOO_CONNECTING_STATE;
}

int paddock_cache_wait(paddock_cache_t *cache, int timeout_ms)
{
    zhandle_t *zh = cache->zh;
    int64_t until_ms = plat_thread_is_current(zh->deliverer) ? 0 : zk_api_deadline_ms(timeout_ms);
    int rc;

    zk_api_lock(zh);
    while (cache->code == ZOK && !is_loaded(cache) && zk_api_wait(zh, zh->calls, until_ms))
        continue;
    rc = cache->code != ZOK || is_loaded(cache) ? cache->code : zh->is_closing ? ZCLOSING : ZOPERATIONTIMEOUT;
    zk_api_unlock(zh);
    return rc;
}

/* Under the lock. */
static int find_entry(const paddock_cache_t *cache, const char *path, const cache_entry_t **entry)
{
    if (cache->code != ZOK)
        return cache->code;
    *entry = zk_map_str_get(&cache->entries, zk_str(path));
    return *entry != NULL && (*entry)->is_read ? ZOK : ZNONODE;
}

int paddock_cache_get(paddock_cache_t *cache, const char *path, char *buffer, int *buffer_len, struct Stat *stat)
{
    const cache_entry_t *entry = NULL;
    int rc;

    if (path == NULL || buffer_len == NULL || *buffer_len < 0 || (buffer == NULL && *buffer_len > 0))
        return ZBADARGUMENTS;
    zk_api_lock(cache->zh);
    rc = find_entry(cache, path, &entry);
    if (rc == ZOK) {
        *buffer_len = entry->data_length < *buffer_len ? entry->data_length : *buffer_len;
        if (*buffer_len > 0)
            memcpy(buffer, entry->data, (size_t)*buffer_len);
        if (stat != NULL)
            *stat = entry->stat;
    }
    zk_api_unlock(cache->zh);
    return rc;
}

int paddock_cache_children(paddock_cache_t *cache, const char *path, struct String_vector *children)
{
    const cache_entry_t *entry = NULL;
    int32_t count = 0;
    int rc;

    if (path == NULL || children == NULL)
        return ZBADARGUMENTS;
    zk_api_lock(cache->zh);
    rc = find_entry(cache, path, &entry);
    if (rc == ZOK) {
        for (const cache_entry_t *child = entry->first_child; child != NULL; child = child->next_sibling)
            count += child->is_read;
        allocate_String_vector(children, count);
        for (const cache_entry_t *child = entry->first_child; child != NULL; child = child->next_sibling)
            if (child->is_read)
                children->data[--count] = zk_text_copy(strrchr(child->path, '/') + 1);
    }
    zk_api_unlock(cache->zh);
    return rc;
}

void paddock_cache_close(paddock_cache_t *cache)
{
    zhandle_t *zh;

    if (cache == NULL)
        return;
    zh = cache->zh;
    zk_api_lock(zh);
    zk_map64_remove(&zh->caches, (uintptr_t)cache->number);
    cache->is_closed = true;
    zk_api_unlock(zh);
    stop_watching(zh, cache->root->path, cache->number);
    zk_api_lock(zh);
    cache->is_orphan = cache->is_in_callback && plat_thread_is_current(zh->deliverer);
    while (cache->is_in_callback && !cache->is_orphan)
        apr_thread_cond_wait(zh->calls, zh->lock);
    if (!cache->is_orphan)
        free_cache(cache);
    zk_api_unlock(zh);
}
