/* plat_trust.c -- reads the certificate authorities that Windows trusts. */
#include "plat_trust.h"

#include <string.h>

#define ANY_PURPOSE "2.5.29.37.0"

/* It is a path of the machine that built OpenSSL, such as \etc\ssl of the current drive, which any user may create. */
bool plat_openssl_folder_is_safe(void)
{
    return false;
}

static HCERTSTORE open_disallowed(DWORD place)
{
    return CertOpenStore(CERT_STORE_PROV_SYSTEM_A, 0, 0, place | CERT_STORE_READONLY_FLAG, "Disallowed");
}

static bool is_in(HCERTSTORE store, PCCERT_CONTEXT certificate)
{
    PCCERT_CONTEXT found =
        store != NULL ? CertFindCertificateInStore(store, X509_ASN_ENCODING, 0, CERT_FIND_EXISTING, certificate, NULL)
                      : NULL;

    if (found != NULL)
        (void)CertFreeCertificateContext(found);
    return found != NULL;
}

static bool names_tls(const BYTE *der, DWORD size)
{
    CERT_ENHKEY_USAGE *purposes = NULL;
    DWORD decoded_size = 0;
    bool is_named = false;

    if (!CryptDecodeObjectEx(X509_ASN_ENCODING, X509_ENHANCED_KEY_USAGE, der, size, CRYPT_DECODE_ALLOC_FLAG, NULL,
                             &purposes, &decoded_size))
        return false;
    for (DWORD i = 0; i < purposes->cUsageIdentifier && !is_named; i++) {
        const char *purpose = purposes->rgpszUsageIdentifier[i];

        is_named = strcmp(purpose, szOID_PKIX_KP_SERVER_AUTH) == 0 || strcmp(purpose, szOID_PKIX_KP_CLIENT_AUTH) == 0 ||
                   strcmp(purpose, ANY_PURPOSE) == 0;
    }
    LocalFree(purposes);
    return is_named;
}

/* The purposes that an administrator sets are a property in the store.  OpenSSL checks those in the certificate. */
static bool is_for_tls(PCCERT_CONTEXT certificate)
{
    DWORD size = 0;
    BYTE *der;
    bool is_allowed;

    if (!CertGetCertificateContextProperty(certificate, CERT_ENHKEY_USAGE_PROP_ID, NULL, &size))
        return true;
    der = zk_malloc((size_t)size + 1);
    is_allowed =
        CertGetCertificateContextProperty(certificate, CERT_ENHKEY_USAGE_PROP_ID, der, &size) && names_tls(der, size);
    zk_free(der);
    return is_allowed;
}

void plat_win_each_trusted(HCERTSTORE store, plat_trusted_fn_t *fn, void *baton)
{
    HCERTSTORE machines = open_disallowed(CERT_SYSTEM_STORE_LOCAL_MACHINE);
    HCERTSTORE users = open_disallowed(CERT_SYSTEM_STORE_CURRENT_USER);
    const HCERTSTORE opened[] = {store, machines, users};
    PCCERT_CONTEXT one = NULL;

    while (store != NULL && (one = CertEnumCertificatesInStore(store, one)) != NULL) /* releases the former one */
        if ((one->dwCertEncodingType & X509_ASN_ENCODING) != 0 && !is_in(machines, one) && !is_in(users, one) &&
            is_for_tls(one))
            fn(baton, one->pbCertEncoded, one->cbCertEncoded);
    for (size_t i = 0; i < sizeof(opened) / sizeof(opened[0]); i++)
        if (opened[i] != NULL)
            (void)CertCloseStore(opened[i], 0);
}

void plat_trusted_each(plat_trusted_fn_t *fn, void *baton)
{
    plat_win_each_trusted(CertOpenSystemStoreW(0, L"ROOT"), fn, baton);
}
