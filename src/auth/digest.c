/* digest.c -- the scheme `digest`: makes "user:BASE64(hash(user:password))" of "user:password".
 *
 * The hash covers the whole credential, with its colon; a credential without one is used whole as
 * the user name.
 *
 * Facts: upstream DigestAuthenticationProvider.java at 3.9.5. */
#include <string.h>

#include "auth/provider.h"
#include "base/base64.h"
#include "base/charset.h"
#include "base/plat.h"
#include "base/utf8.h"

#define ALGORITHM_DEFAULT "SHA1"
#define ALIASED_BYTES_MAX 256

/* The user of CREDENTIAL with the hash of HASHED. */
static zk_str_t make_id(const zk_auth_config_t *config, zk_str_t credential, zk_str_t hashed, zk_arena_t *arena)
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

    if (plat_digest(algorithm, hashed.data, zk_str_size(hashed), hash, &hash_size) != APR_SUCCESS)
        return ZK_STR_NULL;
    zk_buffer_append(&text, credential.data, user_size);
    zk_buffer_append(&text, ":", 1);
    zk_base64_encode(&text, hash, hash_size);
    id = zk_arena_copy_str(arena, zk_buffer_str(&text));
    zk_buffer_free(&text);
    return id;
}

zk_str_t zk_auth_digest_id(const zk_auth_config_t *config, zk_str_t credential, zk_arena_t *arena)
{
    return make_id(config, credential, credential, arena);
}

static zk_str_t make_encoded_id(const zk_auth_config_t *config, zk_str_t text, zk_charset_t charset, zk_arena_t *arena)
{
    zk_buffer_t encoded = ZK_BUFFER_INIT;
    zk_str_t id;

    zk_charset_encode(&encoded, charset, text);
    id = make_id(config, text, zk_buffer_str(&encoded), arena);
    zk_buffer_free(&encoded);
    return id;
}

/* ZooKeeper decodes the credential in its default charset.  Recent releases hash the result as UTF-8, older ones in the
 * default charset.  The last alias is for a user whose client sent GBK then, and sends UTF-8 now. */
int zk_digest_aliases(zk_str_t aliases[ZK_DIGEST_ALIASES_MAX], const zk_auth_config_t *config, zk_str_t credential,
                      zk_arena_t *arena)
{
    int count = 0;

    if (credential.length > ALIASED_BYTES_MAX || zk_charset_is_ascii(credential))
        return 0;
    for (int charset = 0; charset < ZK_CHARSETS_COUNT; charset++) {
        zk_buffer_t text = ZK_BUFFER_INIT;
        zk_str_t decoded;

        (void)zk_charset_decode(&text, (zk_charset_t)charset, credential);
        decoded = zk_buffer_str(&text);
        aliases[count++] = zk_auth_digest_id(config, decoded, arena);
        aliases[count++] = make_encoded_id(config, decoded, (zk_charset_t)charset, arena);
        zk_buffer_free(&text);
    }
    if (zk_utf8_is_valid(credential.data, zk_str_size(credential)))
        aliases[count++] = make_encoded_id(config, credential, ZK_CHARSET_GBK, arena);
    return count;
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
