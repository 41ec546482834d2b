/* slots.c -- finds connections by their numbers, counts them, and keeps them in lists of work and of
 * timers. */
#include "net/net_internal.h"

#define SLOTS_FIRST 64

zk_conn_t *zk_conn_find(const zk_net_t *net, uint64_t client)
{
    uint32_t slot = (uint32_t)client;
    zk_conn_t *conn;

    if (slot >= net->slots_used)
        return NULL;
    conn = net->slots[slot];
    if (conn->state == ZK_CONN_FREE || conn->generation != (uint32_t)(client >> 32))
        return NULL;
    return conn;
}

zk_conn_t *zk_conn_take_slot(zk_net_t *net)
{
    zk_conn_t *conn;

    if (net->free_count > 0)
        return net->slots[net->free_slots[--net->free_count]];
    if (net->slots_used == net->slots_capacity) {
        net->slots_capacity = net->slots_capacity > 0 ? net->slots_capacity * 2 : SLOTS_FIRST;
        net->slots = zk_realloc(net->slots, net->slots_capacity * sizeof(zk_conn_t *));
        net->free_slots = zk_realloc(net->free_slots, net->slots_capacity * sizeof(uint32_t));
    }
    conn = zk_calloc(1, sizeof(*conn));
    conn->kind = ZK_NET_KIND_CONN;
    conn->slot = net->slots_used;
    conn->generation = 1;
    net->slots[net->slots_used++] = conn;
    return conn;
}

void zk_conn_release(zk_net_t *net, zk_conn_t *conn)
{
    ZK_ASSERT(conn->state == ZK_CONN_BROKEN && conn->told);
    ZK_ASSERT(!conn->registered && conn->timers == NULL);
    conn->state = ZK_CONN_FREE;
    conn->generation = conn->generation == UINT32_MAX ? 1 : conn->generation + 1;
    net->free_slots[net->free_count++] = conn->slot;
}

/* ---- counts by address ---- */

static zk_str_t address_key(const zk_net_address_t *address)
{
    return zk_str_n((const char *)address->bytes, sizeof(address->bytes));
}

int32_t zk_conn_count_from(const zk_net_t *net, const zk_net_address_t *address)
{
    intptr_t count = (intptr_t)zk_map_str_get(&net->by_address, address_key(address));

    return (int32_t)count;
}

void zk_conn_count_in(zk_net_t *net, const zk_conn_t *conn)
{
    intptr_t count = zk_conn_count_from(net, &conn->address) + 1;

    net->count++;
    zk_map_str_set(&net->by_address, address_key(&conn->address), (void *)count);
}

void zk_conn_count_out(zk_net_t *net, const zk_conn_t *conn)
{
    intptr_t count = zk_conn_count_from(net, &conn->address) - 1;

    ZK_ASSERT(net->count > 0 && count >= 0);
    net->count--;
    if (count == 0)
        zk_map_str_remove(&net->by_address, address_key(&conn->address));
    else
        zk_map_str_set(&net->by_address, address_key(&conn->address), (void *)count);
}

/* ---- timers ---- */

void zk_conn_set_timer(zk_conn_t *conn, zk_conn_timers_t *timers, int64_t deadline_ms)
{
    zk_conn_timers_t *old = conn->timers;

    if (old != NULL) {
        if (conn->timer_prev != NULL)
            conn->timer_prev->timer_next = conn->timer_next;
        else
            old->first = conn->timer_next;
        if (conn->timer_next != NULL)
            conn->timer_next->timer_prev = conn->timer_prev;
        else
            old->last = conn->timer_prev;
    }
    conn->timer_prev = conn->timer_next = NULL;
    conn->timers = timers;
    conn->deadline_ms = deadline_ms;
    if (timers == NULL)
        return;
    conn->timer_prev = timers->last;
    if (timers->last != NULL)
        timers->last->timer_next = conn;
    else
        timers->first = conn;
    timers->last = conn;
}

/* ---- lists of work ---- */

void zk_net_list_push(zk_net_list_t *list, uint64_t client)
{
    if (list->count == list->capacity) {
        list->capacity = list->capacity > 0 ? list->capacity * 2 : 64;
        list->items = zk_realloc(list->items, list->capacity * sizeof(*list->items));
    }
    list->items[list->count++] = client;
}

void zk_conn_mark_dirty(zk_net_t *net, zk_conn_t *conn)
{
    if (conn->in_dirty)
        return;
    conn->in_dirty = true;
    zk_net_list_push(&net->dirty, zk_conn_number(conn));
}

void zk_conn_mark_ready(zk_net_t *net, zk_conn_t *conn)
{
    if (conn->in_ready)
        return;
    conn->in_ready = true;
    zk_net_list_push(conn->heavy ? &net->ready_heavy : &net->ready, zk_conn_number(conn));
}
