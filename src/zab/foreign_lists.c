/* foreign_lists.c -- keeps the server lists of peers that differ from ours.
 *
 * A running server sends its list again within the longest pause between two votes; a list that was
 * not received for twice as long no longer counts. */
#include "zab/foreign_lists.h"

#include <inttypes.h>
#include <string.h>

#include "base/log.h"
#include "base/status.h"

enum { STRANGERS_MAX = 64 /* servers outside our list whose lists are kept */ };

void zk_foreign_lists_free(zk_foreign_lists_t *lists)
{
    int32_t i;

    for (i = 0; i < lists->count; i++) {
        zk_free((void *)(uintptr_t)lists->items[i].text.data);
        zk_server_list_release(lists->items[i].servers);
    }
    zk_free(lists->items);
}

/* Parse the text of LIST, and log how it differs from OURS. */
static void parse(zk_foreign_list_t *list, const zk_server_list_t *ours)
{
    zk_note_t note;

    zk_server_list_release(list->servers);
    list->servers = NULL;
    if (zk_server_list_parse(&list->servers, list->text, true, &note) != APR_SUCCESS ||
        list->servers->voters_count == 0)
        zk_warn("server %" PRId64
                " sends a server list that does not parse; its members are unknown",
                list->sid);
    else if (!zk_quorum_is_same(list->servers, ours))
        zk_log(
            /* Of two versions the newer one will be taken over. */
            list->servers->version != 0 && ours->version != 0 ? ZK_LOG_INFO : ZK_LOG_WARN,
            "server %" PRId64
            " runs with another server list than this server (%d voters there, %d "
            "here): finish the change on all servers, one server at a time, the leader last.  Its "
            "list: %.*s",
            list->sid, list->servers->voters_count, ours->voters_count, list->text.length,
            list->text.data);
}

zk_foreign_list_t *zk_foreign_lists_find(const zk_foreign_lists_t *lists, int64_t sid)
{
    int32_t i;

    for (i = 0; i < lists->count; i++)
        if (lists->items[i].sid == sid)
            return &lists->items[i];
    return NULL;
}

static zk_foreign_list_t *add(zk_foreign_lists_t *lists, int64_t sid)
{
    zk_foreign_list_t *list;

    if (lists->count == ZK_VOTERS_MAX + STRANGERS_MAX)
        return NULL;
    if (lists->count == lists->capacity) {
        lists->capacity = lists->capacity == 0 ? 4 : lists->capacity * 2;
        lists->items = zk_realloc(lists->items, (size_t)lists->capacity * sizeof(*lists->items));
    }
    list = &lists->items[lists->count++];
    *list = (zk_foreign_list_t){.sid = sid, .text = ZK_STR_NULL};
    return list;
}

void zk_foreign_lists_note(zk_foreign_lists_t *lists, const zk_server_list_t *ours, int64_t sid,
                           const zk_notification_t *notification, int64_t mono_ms)
{
    zk_str_t text = notification->config_text;
    zk_foreign_list_t *list = zk_foreign_lists_find(lists, sid);
    char *copy;

    if (zk_str_is_null(text) || zk_str_equal(text, ours->text)) {
        if (list != NULL)
            list->heard_mono_ms = 0;
        return;
    }
    if (list == NULL)
        list = add(lists, sid);
    if (list == NULL)
        return;
    list->heard_mono_ms = mono_ms;
    list->ended_mono_ms = 0;
    list->state = notification->state;
    list->vote = notification->vote;
    if (zk_str_equal(list->text, text))
        return;
    copy = zk_malloc(zk_str_size(text) + 1);
    memcpy(copy, text.data, zk_str_size(text));
    zk_free((void *)(uintptr_t)list->text.data);
    list->text = zk_str_n(copy, zk_str_size(text));
    parse(list, ours);
}

void zk_foreign_lists_ended(zk_foreign_lists_t *lists, int64_t sid, int64_t mono_ms)
{
    zk_foreign_list_t *list = zk_foreign_lists_find(lists, sid);

    if (list != NULL && list->ended_mono_ms == 0)
        list->ended_mono_ms = mono_ms;
}

bool zk_foreign_lists_has_our_voters(const zk_foreign_lists_t *lists, const zk_server_list_t *ours,
                                     int64_t sid)
{
    const zk_foreign_list_t *list = zk_foreign_lists_find(lists, sid);

    return list != NULL && list->heard_mono_ms != 0 && list->servers != NULL &&
           zk_quorum_is_same(list->servers, ours);
}

const zk_server_list_t *zk_foreign_lists_of(const zk_foreign_lists_t *lists,
                                            const zk_server_list_t *ours, int64_t sid)
{
    const zk_foreign_list_t *list = zk_foreign_lists_find(lists, sid);

    return list == NULL || list->heard_mono_ms == 0 ? ours : list->servers;
}
