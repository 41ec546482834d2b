/* former_acls.c -- remembers the ACLs that hid a znode and are gone.
 *
 * A path has one entry for each different ACL, with the last zxid at which it went: a lock that is created and deleted
 * all day needs one.  The lists are in a table of their own, because that of the tree is written into snapshots. */
#include "replica/feed/former_acls.h"

#include <string.h>

#include "base/map.h"
#include "base/status.h"
#include "wire/opcode.h"

typedef struct acl_entry {
    struct acl_entry *older, *newer; /* of all paths, by zxid */
    struct acl_entry *before;        /* of the same path */
    zk_acl_list_t *acl;
    int64_t zxid;
    size_t path_size;
    char path[];
} acl_entry_t;

struct zk_former_acls {
    zk_acl_table_t *lists;
    zk_map_str_t by_path; /* the newest entry */
    acl_entry_t *oldest, *newest;
    size_t bytes, bytes_max;
    int64_t forgotten_zxid, last_zxid;
};

zk_former_acls_t *zk_former_acls_create(size_t bytes_max)
{
    zk_former_acls_t *former = zk_calloc(1, sizeof(*former));

    former->lists = zk_acl_table_create();
    former->bytes_max = bytes_max;
    return former;
}

void zk_former_acls_destroy(zk_former_acls_t *former)
{
    if (former == NULL)
        return;
    while (former->oldest != NULL) {
        acl_entry_t *entry = former->oldest;

        former->oldest = entry->newer;
        zk_free(entry);
    }
    zk_map_str_free(&former->by_path);
    zk_acl_table_destroy(former->lists);
    zk_free(former);
}

/* The memory of ENTRY with its place in the map, and of its list if no other entry has that. */
static size_t weigh(const acl_entry_t *entry)
{
    const zk_acl_vector_t *acl = &entry->acl->acl;
    size_t bytes = sizeof(*entry) + 2 * (sizeof(zk_map_str_entry_t) + entry->path_size);

    if (entry->acl->references > 1)
        return bytes;
    for (int32_t i = 0; i < acl->count; i++)
        bytes += sizeof(zk_acl_t) + zk_str_size(acl->items[i].id.scheme) +
                 zk_str_size(acl->items[i].id.id);
    return bytes + sizeof(zk_acl_list_t);
}

static void drop(zk_former_acls_t *former, acl_entry_t *entry)
{
    zk_str_t path = zk_str_n(entry->path, entry->path_size);
    acl_entry_t *after = zk_map_str_get(&former->by_path, path);

    if (after != entry) {
        while (after->before != entry)
            after = after->before;
        after->before = entry->before;
    } else if (entry->before != NULL) {
        (void)zk_map_str_set(&former->by_path, path, entry->before);
    } else {
        (void)zk_map_str_remove(&former->by_path, path);
    }
    *(entry->older != NULL ? &entry->older->newer : &former->oldest) = entry->newer;
    *(entry->newer != NULL ? &entry->newer->older : &former->newest) = entry->older;
    former->bytes -= weigh(entry);
    zk_acl_release(former->lists, entry->acl);
    zk_free(entry);
}

static void forget_entry(zk_former_acls_t *former, acl_entry_t *entry)
{
    zk_former_acls_forget(former, entry->zxid);
    drop(former, entry);
}

/* Drop the entry of the same path that NEWEST stands for, or the one too many. */
static void trim_path(zk_former_acls_t *former, const acl_entry_t *newest)
{
    acl_entry_t *entry = newest->before;

    for (int count = 1; entry != NULL; entry = entry->before, count++) {
        if (entry->acl == newest->acl) {
            drop(former, entry);
            return;
        }
        if (count == ZK_FORMER_ACLS_PER_PATH_MAX) {
            forget_entry(former, entry);
            return;
        }
    }
}

void zk_former_acls_add(zk_former_acls_t *former, zk_str_t path, const zk_acl_list_t *acl,
                        int64_t zxid)
{
    acl_entry_t *entry;

    if (former->bytes_max == 0) {
        zk_former_acls_forget(former, zxid);
        return;
    }
    entry = zk_malloc(sizeof(*entry) + zk_str_size(path));
    entry->path_size = zk_str_size(path);
    memcpy(entry->path, path.data, entry->path_size);
    entry->acl = zk_acl_intern(former->lists, &acl->acl);
    entry->zxid = zxid;
    entry->before = zk_map_str_set(&former->by_path, path, entry);
    entry->older = former->newest;
    entry->newer = NULL;
    *(former->newest != NULL ? &former->newest->newer : &former->oldest) = entry;
    former->newest = entry;
    former->bytes += weigh(entry);
    if (zxid > former->last_zxid)
        former->last_zxid = zxid;
    trim_path(former, entry);
    while (former->bytes > former->bytes_max)
        forget_entry(former, former->oldest);
}

void zk_former_acls_forget(zk_former_acls_t *former, int64_t zxid)
{
    if (zxid > former->forgotten_zxid)
        former->forgotten_zxid = zxid;
    if (zxid > former->last_zxid)
        former->last_zxid = zxid;
}

bool zk_former_acls_are_known(const zk_former_acls_t *former, int64_t zxid)
{
    return zxid > former->forgotten_zxid;
}

int64_t zk_former_acls_last_zxid(const zk_former_acls_t *former)
{
    return former->last_zxid;
}

bool zk_former_acls_allow(const zk_former_acls_t *former, const zk_auth_config_t *config,
                          zk_str_t path, int64_t zxid, const zk_identities_t *identities)
{
    const acl_entry_t *entry = zxid > former->last_zxid ? NULL : zk_map_str_get(&former->by_path, path);

    for (; entry != NULL && entry->zxid >= zxid; entry = entry->before)
        if (!zk_acl_allows(config, entry->acl, ZK_PERM_READ, identities))
            return false;
    return true;
}
