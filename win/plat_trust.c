/* plat_trust.c -- reads the certificate authorities that Windows trusts. */
#include "plat_win.h"

#include <wincrypt.h>

#include "base/plat.h"

/* It is a path of the machine that built OpenSSL, such as \etc\ssl of the current drive, which any user may create. */
bool plat_openssl_folder_is_safe(void)
{
    return false;
}

void plat_trusted_each(plat_trusted_fn_t *fn, void *baton)
{
    HCERTSTORE store = CertOpenSystemStoreW(0, L"ROOT");
    PCCERT_CONTEXT one = NULL;

    if (store == NULL)
        return;
    while ((one = CertEnumCertificatesInStore(store, one)) != NULL) /* releases the former one */
        if (one->dwCertEncodingType == X509_ASN_ENCODING)
            fn(baton, one->pbCertEncoded, one->cbCertEncoded);
    (void)CertCloseStore(store, 0);
}
