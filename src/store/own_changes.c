/* own_changes.c -- remembers when this process last changed each log, so that the change is not taken for a restore. */
#include "store/own_changes.h"

#include <string.h>

#include "base/status.h"

struct zk_own_change {
    zk_own_change_t *next;
    apr_time_t changed;
    char path[];
};

void zk_own_changes_set(zk_own_change_t **list, const char *path, apr_time_t changed)
{
    zk_own_change_t *entry = *list;

    while (entry != NULL && strcmp(entry->path, path) != 0)
        entry = entry->next;
    if (entry == NULL) {
        const size_t size = strlen(path) + 1;

        entry = zk_malloc(sizeof(*entry) + size);
        memcpy(entry->path, path, size);
        entry->next = *list;
        *list = entry;
    }
    entry->changed = changed;
}

apr_time_t zk_own_changes_find(const zk_own_change_t *list, const char *path)
{
    for (; list != NULL; list = list->next)
        if (strcmp(list->path, path) == 0)
            return list->changed;
    return 0;
}

void zk_own_changes_drop(zk_own_change_t **list, apr_time_t until)
{
    while (*list != NULL) {
        zk_own_change_t *entry = *list;

        if (entry->changed > until) {
            list = &entry->next;
        } else {
            *list = entry->next;
            zk_free(entry);
        }
    }
}
