/* scram_text.c -- reads, writes and computes what both sides of SCRAM-SHA-256 send. */
#include "sasl/scram_text.h"

#include <string.h>

#include "base/base64.h"
#include "base/plat.h"

enum { RANDOM_BYTES = 24 };

zk_str_t zk_scram_text(const zk_buffer_t *buffer)
{
    size_t size = zk_buffer_size(buffer);

    return zk_str_n(size > 0 ? (const char *)zk_buffer_bytes(buffer) : "", size);
}

zk_str_t zk_scram_take(zk_str_t *rest, char letter)
{
    size_t size = zk_str_size(*rest);
    const char *start = rest->data;
    const char *comma;

    if (size < 2 || start[0] != letter || start[1] != '=')
        return ZK_STR_NULL;
    comma = memchr(start, ',', size);
    *rest = comma != NULL ? zk_str_n(comma + 1, size - (size_t)(comma + 1 - start)) : zk_str("");
    return zk_str_n(start + 2, (comma != NULL ? (size_t)(comma - start) : size) - 2);
}

/* ---- names ---- */

void zk_scram_write_name(zk_buffer_t *out, const char *name)
{
    for (; *name != '\0'; name++)
        if (*name == ',' || *name == '=')
            zk_buffer_append(out, *name == ',' ? "=2C" : "=3D", 3);
        else
            zk_buffer_append(out, name, 1);
}

bool zk_scram_read_name(zk_buffer_t *out, zk_str_t text)
{
    size_t size = zk_str_size(text);

    for (size_t i = 0; i < size; i++) {
        zk_str_t rest = zk_str_n(text.data + i, size - i);

        if (zk_str_starts_with(rest, "=2C") || zk_str_starts_with(rest, "=3D")) {
            zk_buffer_append(out, rest.data[1] == '2' ? "," : "=", 1);
            i += 2;
        } else if (rest.data[0] == '=' || rest.data[0] == '\0') {
            return false;
        } else {
            zk_buffer_append(out, rest.data, 1);
        }
    }
    return size > 0;
}

/* ---- base64 ---- */

/* Only the canonical form is taken: the bytes have to give TEXT again. */
bool zk_scram_read_base64(zk_buffer_t *out, zk_str_t text)
{
    zk_buffer_t again = ZK_BUFFER_INIT;
    size_t before = zk_buffer_size(out);
    bool is_valid = zk_str_size(text) > 0 && zk_base64_decode(out, text);

    if (is_valid)
        zk_base64_encode(&again, zk_buffer_bytes(out) + before, zk_buffer_size(out) - before);
    is_valid = is_valid && zk_str_equal(zk_scram_text(&again), text);
    if (!is_valid)
        out->length = out->start + before;
    zk_buffer_free(&again);
    return is_valid;
}

apr_status_t zk_scram_write_random(zk_buffer_t *out, zk_note_t *note)
{
    uint8_t bytes[RANDOM_BYTES];
    apr_status_t rv = plat_random_bytes(bytes, sizeof(bytes));

    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "SCRAM-SHA-256: cannot make a nonce");
    zk_base64_encode(out, bytes, sizeof(bytes));
    return APR_SUCCESS;
}

/* ---- proofs ---- */

apr_status_t zk_scram_prove(zk_scram_proofs_t *proofs, const char *password, zk_str_t salt,
                            int32_t iterations, zk_str_t messages, zk_note_t *note)
{
    uint8_t salted[ZK_HMAC_BYTES], client_key[ZK_HMAC_BYTES], server_key[ZK_HMAC_BYTES];
    uint8_t stored_key[PLAT_DIGEST_BYTES_MAX];
    size_t size;

    if (!zk_pbkdf2(salted, password, salt, iterations) ||
        !zk_hmac(client_key, salted, zk_str("Client Key")) ||
        !zk_hmac(server_key, salted, zk_str("Server Key")) ||
        plat_digest_kind(PLAT_DIGEST_SHA256, client_key, sizeof(client_key), stored_key, &size) !=
            APR_SUCCESS ||
        !zk_hmac(proofs->client, stored_key, messages) ||
        !zk_hmac(proofs->server, server_key, messages))
        return zk_note(note, ZK_E_UNSUPPORTED, "SCRAM-SHA-256: this system refuses to compute it");
    for (size_t i = 0; i < ZK_HMAC_BYTES; i++)
        proofs->client[i] ^= client_key[i];
    return APR_SUCCESS;
}

bool zk_scram_is_proof(zk_str_t text, const uint8_t proof[ZK_HMAC_BYTES])
{
    zk_buffer_t given = ZK_BUFFER_INIT;
    bool is_whole = zk_scram_read_base64(&given, text) && zk_buffer_size(&given) == ZK_HMAC_BYTES;
    unsigned difference = 0;

    for (size_t i = 0; is_whole && i < ZK_HMAC_BYTES; i++)
        difference |= (unsigned)(zk_buffer_bytes(&given)[i] ^ proof[i]);
    zk_buffer_free(&given);
    return is_whole && difference == 0;
}
