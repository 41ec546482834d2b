/* plat_certificates.c -- tells that POSIX systems keep no stores of certificates with keys. */
#include "base/plat_certificates.h"

bool plat_has_stores(void)
{
    return false;
}

void plat_store_each(plat_store_t store, plat_trusted_fn_t *fn, void *baton)
{
    (void)store;
    (void)fn;
    (void)baton;
}

void plat_store_each_trusted(plat_store_t store, plat_trusted_fn_t *fn, void *baton)
{
    plat_store_each(store, fn, baton);
}

apr_status_t plat_key_open(plat_key_t **key, plat_store_t store, zk_str_t certificate,
                           zk_note_t *note)
{
    (void)certificate;
    *key = NULL;
    return zk_note(note, ZK_E_UNSUPPORTED, "this system has no store %s", store.name);
}

apr_status_t plat_key_sign(plat_key_t *key, plat_signature_t kind, zk_str_t digest,
                           uint8_t *signature, size_t *size, zk_note_t *note)
{
    (void)key;
    (void)kind;
    (void)digest;
    (void)signature;
    *size = 0;
    return zk_note(note, ZK_E_UNSUPPORTED, "this system keeps no keys");
}

void plat_key_close(plat_key_t *key)
{
    (void)key;
}
