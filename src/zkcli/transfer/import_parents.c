/* import_parents.c -- remembers the znodes of an input, and what their children need to know about them. */
#include "zkcli/transfer/import_parents.h"

#include "base/plat.h"

void zk_import_parents_init(zk_import_parents_t *parents)
{
    *parents = (zk_import_parents_t){.arena = zk_arena_create()};
    plat_random_bytes(&parents->seed, sizeof(parents->seed));
}

void zk_import_parents_free(zk_import_parents_t *parents)
{
    zk_map64_free(&parents->by_path);
    zk_map_str_free(&parents->shared);
    zk_buffer_free(&parents->key);
    zk_arena_destroy(parents->arena);
}

/* All fields of STATE as one string, until the next call. */
static zk_str_t key_of(zk_import_parents_t *parents, const zk_import_parent_t *state)
{
    zk_buffer_t *key = &parents->key;

    zk_buffer_clear(key);
    zk_write_int(key, (int32_t)state->presence);
    zk_write_int(key, state->world_perms_max);
    for (int32_t i = 0; i < state->acl.count; i++) {
        zk_write_int(key, state->acl.items[i].perms);
        zk_write_str(key, state->acl.items[i].id.scheme);
        zk_write_str(key, state->acl.items[i].id.id);
    }
    return zk_buffer_str(key);
}

static zk_acl_vector_t copy_acl(const zk_acl_vector_t *acl, zk_arena_t *arena)
{
    zk_acl_vector_t copy = {0, NULL};

    if (acl->count > 0)
        copy = (zk_acl_vector_t){acl->count, zk_arena_calloc(arena, (size_t)acl->count, sizeof(zk_acl_t))};
    for (int32_t i = 0; i < copy.count; i++) {
        copy.items[i].perms = acl->items[i].perms;
        copy.items[i].id.scheme = zk_arena_copy_str(arena, acl->items[i].id.scheme);
        copy.items[i].id.id = zk_arena_copy_str(arena, acl->items[i].id.id);
    }
    return copy;
}

zk_import_parent_t *zk_import_parents_share(zk_import_parents_t *parents, const zk_import_parent_t *state)
{
    zk_str_t key = key_of(parents, state);
    zk_import_parent_t *shared = zk_map_str_get(&parents->shared, key);

    if (shared == NULL) {
        shared = zk_arena_alloc(parents->arena, sizeof(*shared));
        *shared = (zk_import_parent_t){state->presence, state->world_perms_max, copy_acl(&state->acl, parents->arena)};
        zk_map_str_set(&parents->shared, key, shared);
    }
    return shared;
}

static uint64_t hash_of(const zk_import_parents_t *parents, zk_str_t path)
{
    return zk_hash_bytes(path.data, zk_str_size(path), parents->seed);
}

void zk_import_parents_set(zk_import_parents_t *parents, zk_str_t path, zk_import_parent_t *state)
{
    zk_map64_set(&parents->by_path, hash_of(parents, path), state);
}

const zk_import_parent_t *zk_import_parents_get(const zk_import_parents_t *parents, zk_str_t path)
{
    return path.length > 0 ? zk_map64_get(&parents->by_path, hash_of(parents, path)) : NULL;
}
