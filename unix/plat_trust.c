/* plat_trust.c -- leaves it to OpenSSL to find the certificate authorities that this system trusts. */
#include "base/plat.h"

bool plat_openssl_folder_is_safe(void)
{
    return true;
}

void plat_trusted_each(plat_trusted_fn_t *fn, void *baton)
{
    (void)fn;
    (void)baton;
}
