/* api_children.c -- lists children by pages for the calls of paddock/children.h. */
#include "libpaddock/build.h"

#include <paddock/children.h>

#include "base/text.h"
#include "wire/opcode.h"

static int build_page(zhandle_t *zh, const char *path, const char *after, int count_max, zk_watcher_t watcher,
                      zk_api_request_t **made)
{
    int rc = count_max < 0
                 ? ZBADARGUMENTS
                 : zk_build_watched(zh, ZK_OP_CHILDREN_PAGE, ZK_REPLY_PAGE, path, ZK_WATCH_CHILD, watcher, made);

    if (rc != ZOK)
        return rc;
    zk_write_str(&(*made)->body, after != NULL ? zk_str(after) : ZK_STR_NULL);
    zk_write_int(&(*made)->body, count_max);
    (*made)->text = zk_text_copy(after);
    return ZOK;
}

int paddock_aget_children_page(zhandle_t *zh, const char *path, const char *after, int count_max, watcher_fn watcher,
                               void *watcher_context, paddock_page_completion_t *completion, const void *data)
{
    zk_api_request_t *request = NULL;
    int rc = build_page(zh, path, after, count_max, (zk_watcher_t){watcher, watcher_context}, &request);

    return rc != ZOK ? rc : zk_api_submit(zh, request, (zk_completion_fn_t *)completion, data);
}

int paddock_get_children_page(zhandle_t *zh, const char *path, const char *after, int count_max, watcher_fn watcher,
                              void *watcher_context, struct String_vector *names, struct Stat *stat, int *left)
{
    zk_watcher_t set = {watcher, watcher_context};
    zk_api_request_t *request = NULL;
    zk_answer_t answer = {.rc = ZOK};
    zk_arena_t *arena;
    int rc;

    if (names == NULL || left == NULL)
        return ZBADARGUMENTS;
    *names = (struct String_vector){0, NULL};
    arena = zk_arena_create();
    do {
        zk_arena_reset(arena);
        rc = build_page(zh, path, after, count_max, set, &request);
        if (rc == ZOK)
            rc = zk_build_call(zh, request, &answer, arena);
        set.fn = NULL; /* the watch is set, and may have fired */
    } while (rc == ZOK && answer.strings.count == 0 && answer.number > 0);
    if (rc == ZOK) {
        zk_own_strings(names, &answer.strings);
        *left = answer.number;
    }
    if (rc == ZOK && stat != NULL)
        *stat = answer.stat;
    zk_arena_destroy(arena);
    return rc;
}
