/* digest.c -- the scheme `digest`: makes "user:BASE64(hash(user:password))" of "user:password".
 *
 * The hash covers the whole credential, with its colon; a credential without one is used whole as
 * the user name.
 *
 * Facts: upstream DigestAuthenticationProvider.java at 3.9.5. */
#include <string.h>

#include "auth/provider.h"
#include "base/base64.h"
#include "base/plat.h"

#define ALGORITHM_DEFAULT "SHA1"

zk_str_t zk_auth_digest_id(const zk_auth_config_t *config, zk_str_t credential, zk_arena_t *arena)
{
    const char *algorithm =
        config->digest_algorithm != NULL ? config->digest_algorithm : ALGORITHM_DEFAULT;
    size_t size = zk_str_size(credential);
    const char *colon = size > 0 ? memchr(credential.data, ':', size) : NULL;
    size_t user_size = colon != NULL ? (size_t)(colon - credential.data) : size;
    uint8_t hash[PLAT_DIGEST_BYTES_MAX];
    size_t hash_size = 0;
    zk_buffer_t text = ZK_BUFFER_INIT;
    zk_str_t id;

    if (plat_digest(algorithm, credential.data, size, hash, &hash_size) != APR_SUCCESS)
        return ZK_STR_NULL;
    zk_buffer_append(&text, credential.data, user_size);
    zk_buffer_append(&text, ":", 1);
    zk_base64_encode(&text, hash, hash_size);
    id = zk_str_n(zk_arena_copy(arena, zk_buffer_bytes(&text), zk_buffer_size(&text)), zk_buffer_size(&text));
    zk_buffer_free(&text);
    return id;
}

/* Exactly two parts at ':', where Java drops empty parts at the end but not at the beginning. */
bool zk_digest_id_is_valid(zk_str_t id)
{
    int colons = 0;
    int32_t i;

    while (id.length > 0 && id.data[id.length - 1] == ':')
        id.length--;
    for (i = 0; i < id.length; i++)
        colons += id.data[i] == ':';
    return colons == 1;
}
