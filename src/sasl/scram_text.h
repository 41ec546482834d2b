/* scram_text.h -- private to sasl/: reads, writes and computes what both sides of SCRAM-SHA-256 send.
 *
 *     n,,n=bob,r=NONCE                  ->
 *                                       <-   r=NONCE+MORE,s=SALT,i=4096
 *     c=biws,r=NONCE+MORE,p=PROOF       ->
 *                                       <-   v=SIGNATURE
 *
 * Names and passwords count byte by byte, without SASLprep, as in Cyrus SASL.
 *
 * Facts: RFC 5802, RFC 7677. */
#ifndef ZK_SASL_SCRAM_TEXT_H
#define ZK_SASL_SCRAM_TEXT_H

#include "base/openssl.h"

enum { ZK_SCRAM_ITERATIONS = 4096, ZK_SCRAM_ITERATIONS_MAX = 65536 };

/* What proves a password in one login. */
typedef struct zk_scram_proofs {
    uint8_t client[ZK_HMAC_BYTES], server[ZK_HMAC_BYTES];
} zk_scram_proofs_t;

/* The content of BUFFER, never null. */
zk_str_t zk_scram_text(const zk_buffer_t *buffer);

/* If *REST begins with "LETTER=", take that attribute and its comma off and return its value; else null. */
zk_str_t zk_scram_take(zk_str_t *rest, char letter);

/* Append NAME with ',' and '=' as "=2C" and "=3D", and the reverse; false: TEXT is no name. */
void zk_scram_write_name(zk_buffer_t *out, const char *name);
bool zk_scram_read_name(zk_buffer_t *out, zk_str_t text);

/* Append the bytes that TEXT stands for; false: TEXT is empty or no base64. */
bool zk_scram_read_base64(zk_buffer_t *out, zk_str_t text);

/* Append random bytes in base64, for a nonce or a salt. */
apr_status_t zk_scram_write_random(zk_buffer_t *out, zk_note_t *note);

/* Compute PROOFS for MESSAGES: the first three, joined by commas, without the header "n,," and the proof. */
apr_status_t zk_scram_prove(zk_scram_proofs_t *proofs, const char *password, zk_str_t salt,
                            int32_t iterations, zk_str_t messages, zk_note_t *note);

/* Is TEXT the base64 of PROOF?  The time does not tell where they differ. */
bool zk_scram_is_proof(zk_str_t text, const uint8_t proof[ZK_HMAC_BYTES]);

#endif
