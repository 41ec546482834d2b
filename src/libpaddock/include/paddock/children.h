/* children.h -- lists the children of a znode by pages, in the order of their names, however many there are.
 *
 * A Paddock extension.  The cursor is the previous page's last name:
 *
 *     struct String_vector page = {0, NULL}, before;
 *     int left = 1, rc = ZOK;
 *
 *     while (rc == ZOK && left > 0) {
 *         before = page;
 *         rc = paddock_get_children_page(zh, "/jobs", before.count > 0 ? before.data[before.count - 1] : NULL, 0,
 *                                        NULL, NULL, &page, NULL, &left);
 *         deallocate_String_vector(&before);
 *         use(&page);
 *     }
 *     deallocate_String_vector(&page);
 *
 * A child that exists from the first page to the last is listed exactly once, any other at most once.  The server keeps
 * nothing about the caller: after ZCONNECTIONLOSS repeat the call, also with another session.  If the server does not
 * support pages, like ZooKeeper, the library returns all names after the cursor as one page, regardless of
 * COUNT_MAX. */
#ifndef PADDOCK_CHILDREN_H
#define PADDOCK_CHILDREN_H

#include <zookeeper/zookeeper.h>

#ifdef __cplusplus
extern "C" {
#endif

/* NAMES and STAT are valid only during the call, and are NULL unless RC is ZOK.  LEFT is the number of children
 * after this page.  While the server is sorting a large parent, NAMES is empty and LEFT is the total: retry with the
 * same cursor. */
typedef void paddock_page_completion_t(int rc, const struct String_vector *names, const struct Stat *stat, int left,
                                       const void *data);

/* Get up to COUNT_MAX children of PATH whose names sort after AFTER by strcmp.  A COUNT_MAX of 0 uses the server's
 * page size.  AFTER need not exist, and is NULL for the first page.  Permissions, errors and the optional WATCHER
 * work as in zoo_awget_children2.  A watch set with the first page reports any change during the listing. */
ZOOAPI int paddock_aget_children_page(zhandle_t *zh, const char *path, const char *after, int count_max,
                                      watcher_fn watcher, void *watcher_context, paddock_page_completion_t *completion,
                                      const void *data);

#ifdef THREADED
/* The synchronous form.  NAMES is empty only if *LEFT is 0 or the call fails.  Free it with
 * deallocate_String_vector.  STAT receives the stat of PATH, and may be NULL. */
ZOOAPI int paddock_get_children_page(zhandle_t *zh, const char *path, const char *after, int count_max,
                                     watcher_fn watcher, void *watcher_context, struct String_vector *names,
                                     struct Stat *stat, int *left);
#endif

#ifdef __cplusplus
}
#endif

#endif
