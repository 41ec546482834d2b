/* digest_users.c -- the set of identities that may authenticate with the scheme `digest`.
 *
 * A spin lock is enough, because it is held only for one lookup or one swap. */
#include "auth/digest_users.h"

#include <stdatomic.h>

#include "base/map.h"
#include "base/status.h"

struct zk_digest_users {
    atomic_bool is_locked;
    zk_map_str_t ids;
};

static void lock(zk_digest_users_t *users)
{
    while (atomic_exchange(&users->is_locked, true))
        continue;
}

zk_digest_users_t *zk_digest_users_create(void)
{
    zk_digest_users_t *users = zk_malloc(sizeof(*users));

    atomic_init(&users->is_locked, false);
    users->ids = ZK_MAP_STR_INIT;
    return users;
}

void zk_digest_users_destroy(zk_digest_users_t *users)
{
    zk_map_str_free(&users->ids);
    zk_free(users);
}

bool zk_digest_users_replace(zk_digest_users_t *users, const char *const *ids, int count)
{
    zk_map_str_t fresh = ZK_MAP_STR_INIT, old;
    bool has_changed;

    for (int i = 0; i < count; i++)
        zk_map_str_set(&fresh, zk_str(ids[i]), users);
    lock(users);
    old = users->ids;
    users->ids = fresh;
    atomic_store(&users->is_locked, false);
    has_changed = old.live != fresh.live;
    for (int i = 0; i < count && !has_changed; i++)
        has_changed = zk_map_str_get(&old, zk_str(ids[i])) == NULL;
    zk_map_str_free(&old);
    return has_changed;
}

bool zk_digest_users_contain(zk_digest_users_t *users, zk_str_t id)
{
    bool is_found;

    lock(users);
    is_found = zk_map_str_get(&users->ids, id) != NULL;
    atomic_store(&users->is_locked, false);
    return is_found;
}

bool zk_digest_users_is_id(const char *id, size_t hash_length)
{
    static const char base64[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=";
    const char *colon = strchr(id, ':');

    return colon != NULL && strlen(colon + 1) == hash_length && strspn(colon + 1, base64) == hash_length;
}
