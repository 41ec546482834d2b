/* records.c -- decrypts the TLS 1.3 records that zkload receives, without authenticating them.
 *
 * A server sends one record for each response.  With SSL_read, the client spends as much on a record as the server,
 * on the same cores.  GCM without its tag is counter mode, which takes one call of AES for a record.  That is only
 * acceptable in a benchmark.  RFC 8446 defines the records (5.2), their nonces (5.3) and the keys (7.1 and 7.3). */
#include "records.h"

#include <errno.h>
#include <stdio.h>
#include <unistd.h>

#include <openssl/hmac.h>

#include "session.h"
#include "wire.h"

enum { HEADER_BYTES = 5, TAG_BYTES = 16, NONCE_BYTES = 12, BLOCK_BYTES = 16, BODY_BYTES_MAX = 16384 + 256 };

struct records {
    EVP_CIPHER_CTX *aes;
    uint8_t iv[EVP_MAX_MD_SIZE];
    uint64_t sequence;
    size_t taken, plain; /* the range of BYTES with unread data */
    size_t parsed, size; /* the range with an incomplete record */
    uint8_t bytes[4 * BODY_BYTES_MAX];
};

/* HKDF-Expand-Label, for a result of SIZE bytes that fits into one HASH. */
static void expand(uint8_t *to, const EVP_MD *hash, const uint8_t *secret, const char *label, int size)
{
    char info[32];
    int length = snprintf(info, sizeof info, "%c%c%c%s%c%c", 0, size, (int)strlen(label), label, 0, 1);

    HMAC(hash, secret, EVP_MD_size(hash), (const uint8_t *)info, (size_t)length, to, NULL);
}

records_t *records_new(const SSL *ssl, const char *line)
{
    if (strstr(line, "SERVER_TRAFFIC_SECRET_0 ") != line)
        return NULL;
    const SSL_CIPHER *suite = SSL_get_current_cipher(ssl);
    int nid = SSL_CIPHER_get_cipher_nid(suite);
    if (nid != NID_aes_128_gcm && nid != NID_aes_256_gcm)
        return NULL;
    const EVP_CIPHER *aes = nid == NID_aes_128_gcm ? EVP_aes_128_ecb() : EVP_aes_256_ecb();
    const EVP_MD *hash = SSL_CIPHER_get_handshake_digest(suite);
    uint8_t key[EVP_MAX_MD_SIZE], *secret = OPENSSL_hexstr2buf(strrchr(line, ' ') + 1, NULL);
    records_t *records = resized(NULL, sizeof *records);

    memset(records, 0, offsetof(records_t, bytes));
    expand(key, hash, secret, "tls13 key", EVP_CIPHER_key_length(aes));
    expand(records->iv, hash, secret, "tls13 iv", NONCE_BYTES);
    OPENSSL_free(secret);
    records->aes = EVP_CIPHER_CTX_new();
    if (EVP_EncryptInit_ex(records->aes, aes, NULL, key, NULL) != 1)
        die("zkload: AES");
    return records;
}

/* Decrypt the SIZE bytes at BODY, which a tag follows, and append them to the unread data.  Skips session tickets.
 * Returns false for any other message, such as an alert or a key update. */
static bool decrypt(records_t *records, const uint8_t *body, size_t size)
{
    uint8_t text[BODY_BYTES_MAX], nonce[NONCE_BYTES] = {0};
    int length = 0;

    put64(nonce + 4, records->sequence++);
    for (int i = 0; i < NONCE_BYTES; i++)
        nonce[i] ^= records->iv[i];
    for (uint32_t counter = 2; (size_t)length < size; length += BLOCK_BYTES) {
        memcpy(text + length, nonce, NONCE_BYTES);
        put32(text + length + NONCE_BYTES, counter++);
    }
    if (EVP_EncryptUpdate(records->aes, text, &length, text, length) != 1)
        return false;
    for (size_t at = 0; at < size; at += BLOCK_BYTES)
        for (size_t i = 0; i < BLOCK_BYTES; i++)
            text[at + i] ^= body[at + i];
    size--; /* the content type is the last byte before the padding */
    while (text[size] == 0 && size != 0)
        size--;
    if (text[size] != SSL3_RT_APPLICATION_DATA)
        return text[size] == SSL3_RT_HANDSHAKE && text[0] == SSL3_MT_NEWSESSION_TICKET;
    memcpy(records->bytes + records->plain, text, size);
    records->plain += size;
    return true;
}

static bool decrypt_complete_records(records_t *records)
{
    while (records->size - records->parsed >= HEADER_BYTES) {
        const uint8_t *header = records->bytes + records->parsed;
        size_t size = (size_t)header[3] << 8 | header[4];
        if (size <= TAG_BYTES || size > BODY_BYTES_MAX)
            return false;
        if (records->size - records->parsed < HEADER_BYTES + size)
            break;
        if (!decrypt(records, header + HEADER_BYTES, size - TAG_BYTES))
            return false;
        records->parsed += HEADER_BYTES + size;
    }
    return true;
}

ssize_t records_read(records_t *records, int fd, void *bytes, size_t size)
{
    while (!records_has_more(records)) {
        records->size -= records->parsed;
        memmove(records->bytes, records->bytes + records->parsed, records->size);
        records->taken = records->plain = records->parsed = 0;
        ssize_t got = read(fd, records->bytes + records->size, sizeof records->bytes - records->size);
        if (got <= 0)
            return got;
        records->size += (size_t)got;
        if (!decrypt_complete_records(records)) {
            errno = EPROTO;
            return -1;
        }
    }
    if (size > records->plain - records->taken)
        size = records->plain - records->taken;
    memcpy(bytes, records->bytes + records->taken, size);
    records->taken += size;
    return (ssize_t)size;
}

bool records_has_more(const records_t *records)
{
    return records->taken < records->plain;
}
