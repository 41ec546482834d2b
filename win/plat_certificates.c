/* plat_certificates.c -- reads the stores of certificates of Windows, and signs with their keys through CNG.
 *
 * CNG also opens the keys of Microsoft's older providers, for CryptoAPI, and gives them PSS, which TLS 1.3 needs. */
#include "plat_win.h"

#include <wincrypt.h>
#include <ncrypt.h>

#include "base/plat_certificates.h"
#include "plat_library.h"
#include "plat_trust.h"

typedef BOOL WINAPI acquire_fn_t(PCCERT_CONTEXT certificate, DWORD flags, void *parameters,
                                 HCRYPTPROV_OR_NCRYPT_KEY_HANDLE *key, DWORD *kind, BOOL *is_ours);
typedef SECURITY_STATUS WINAPI sign_fn_t(NCRYPT_KEY_HANDLE key, void *padding, PBYTE digest,
                                         DWORD digest_size, PBYTE signature, DWORD room,
                                         DWORD *size, DWORD flags);
typedef SECURITY_STATUS WINAPI free_fn_t(NCRYPT_HANDLE object);

struct plat_key {
    PCCERT_CONTEXT certificate; /* keeps its store open */
    NCRYPT_KEY_HANDLE handle;
    BOOL is_ours; /* else the handle ends with the certificate */
    sign_fn_t *sign;
    free_fn_t *release;
    SRWLOCK lock; /* providers do not promise that threads can share a handle */
};

/* ---- stores ---- */

bool plat_has_stores(void)
{
    return true;
}

/* Only for reading: ordinary accounts cannot open the machine's stores otherwise.  Searches for a server's own
 * certificate include archived ones, because a renewal archives a certificate that is still valid. */
static HCERTSTORE open_store(plat_store_t store, DWORD flags)
{
    DWORD place =
        store.is_machines ? CERT_SYSTEM_STORE_LOCAL_MACHINE : CERT_SYSTEM_STORE_CURRENT_USER;

    return CertOpenStore(CERT_STORE_PROV_SYSTEM_A, 0, 0, place | flags | CERT_STORE_READONLY_FLAG,
                         store.name);
}

void plat_store_each(plat_store_t store, plat_trusted_fn_t *fn, void *baton)
{
    HCERTSTORE opened = open_store(store, CERT_STORE_ENUM_ARCHIVED_FLAG);
    PCCERT_CONTEXT one = NULL;

    if (opened == NULL)
        return;
    while ((one = CertEnumCertificatesInStore(opened, one)) != NULL) /* releases the former one */
        if ((one->dwCertEncodingType & X509_ASN_ENCODING) != 0)
            fn(baton, one->pbCertEncoded, one->cbCertEncoded);
    (void)CertCloseStore(opened, 0);
}

void plat_store_each_trusted(plat_store_t store, plat_trusted_fn_t *fn, void *baton)
{
    plat_win_each_trusted(open_store(store, 0), fn, baton);
}

/* NULL: STORE does not have it. */
static PCCERT_CONTEXT find(plat_store_t store, zk_str_t der)
{
    HCERTSTORE opened = open_store(store, CERT_STORE_ENUM_ARCHIVED_FLAG);
    PCCERT_CONTEXT one = NULL;

    if (opened == NULL)
        return NULL;
    do
        one = CertEnumCertificatesInStore(opened, one);
    while (one != NULL &&
           !zk_str_equal(der, zk_str_n((const char *)one->pbCertEncoded, one->cbCertEncoded)));
    (void)CertCloseStore(opened, 0);
    return one;
}

/* ---- keys ---- */

static apr_status_t fail(zk_note_t *note, const char *what, DWORD error)
{
    const char *cause = "";

    switch ((HRESULT)error) {
    case CRYPT_E_NO_KEY_PROPERTY:
        cause = ": the store has the certificate without its key; import the .pfx file";
        break;
    case NTE_BAD_KEYSET: /* also what a key without rights looks like */
    case NTE_PERM:
    case E_ACCESSDENIED:
    case ERROR_ACCESS_DENIED:
        cause = ": it is gone, or this account may not read it; certlm.msc gives that right, with "
                "All Tasks, Manage Private Keys";
        break;
    case NTE_SILENT_CONTEXT:
        cause = ": it needs a PIN or a confirmation; import it without strong protection";
        break;
    case NTE_NOT_SUPPORTED:
    case NTE_BAD_PROVIDER:
    case NTE_PROV_TYPE_NOT_DEF:
        cause = ": its provider cannot do that through CNG; import it with certutil -csp "
                "\"Microsoft Software Key Storage Provider\" -importpfx";
        break;
    default:
        break;
    }
    return zk_note(note, ZK_E_CONFIG, "cannot %s the key (0x%08lX)%s", what, (unsigned long)error,
                   cause);
}

/* The error of the system, or 0. */
static DWORD acquire(plat_key_t *key)
{
    acquire_fn_t *acquire_key =
        (acquire_fn_t *)plat_win_function(L"crypt32.dll", "CryptAcquireCertificatePrivateKey");
    HCRYPTPROV_OR_NCRYPT_KEY_HANDLE handle = 0;
    BOOL is_ours = FALSE;
    DWORD kind = 0;

    key->sign = (sign_fn_t *)plat_win_function(L"ncrypt.dll", "NCryptSignHash");
    key->release = (free_fn_t *)plat_win_function(L"ncrypt.dll", "NCryptFreeObject");
    if (acquire_key == NULL || key->sign == NULL || key->release == NULL)
        return (DWORD)NTE_NOT_SUPPORTED;
    if (!acquire_key(key->certificate,
                     CRYPT_ACQUIRE_ONLY_NCRYPT_KEY_FLAG | CRYPT_ACQUIRE_SILENT_FLAG, NULL, &handle,
                     &kind, &is_ours))
        return GetLastError() != 0 ? GetLastError() : (DWORD)NTE_FAIL;
    if (kind != CERT_NCRYPT_KEY_SPEC) {
        if (is_ours)
            (void)CryptReleaseContext(handle, 0);
        return (DWORD)NTE_NOT_SUPPORTED;
    }
    key->handle = handle;
    key->is_ours = is_ours;
    return 0;
}

apr_status_t plat_key_open(plat_key_t **key, plat_store_t store, zk_str_t certificate,
                           zk_note_t *note)
{
    PCCERT_CONTEXT found = find(store, certificate);
    plat_key_t *made;
    DWORD error;

    *key = NULL;
    if (found == NULL)
        return zk_note(note, ZK_E_NOT_FOUND, "the store %s does not have the certificate",
                       store.name);
    made = zk_calloc(1, sizeof(*made));
    InitializeSRWLock(&made->lock);
    made->certificate = found;
    error = acquire(made);
    if (error != 0) {
        plat_key_close(made);
        return fail(note, "open", error);
    }
    *key = made;
    return APR_SUCCESS;
}

/* NULL: CNG has no such digest. */
static const wchar_t *name_digest(size_t size)
{
    switch (size) {
    case 20:
        return BCRYPT_SHA1_ALGORITHM;
    case 32:
        return BCRYPT_SHA256_ALGORITHM;
    case 48:
        return BCRYPT_SHA384_ALGORITHM;
    case 64:
        return BCRYPT_SHA512_ALGORITHM;
    default:
        return NULL;
    }
}

apr_status_t plat_key_sign(plat_key_t *key, plat_signature_t kind, zk_str_t digest,
                           uint8_t *signature, size_t *size, zk_note_t *note)
{
    const DWORD digest_size = (DWORD)zk_str_size(digest);
    BCRYPT_PKCS1_PADDING_INFO pkcs1 = {name_digest(digest_size)};
    BCRYPT_PSS_PADDING_INFO pss = {pkcs1.pszAlgId, digest_size};
    void *const paddings[] = {&pkcs1, &pss, NULL}; /* by KIND */
    static const DWORD flags[] = {BCRYPT_PAD_PKCS1, BCRYPT_PAD_PSS, 0};
    SECURITY_STATUS status;
    DWORD written = 0;

    if (pkcs1.pszAlgId == NULL)
        return fail(note, "sign with", (DWORD)NTE_BAD_ALGID);
    AcquireSRWLockExclusive(&key->lock);
    status = key->sign(key->handle, paddings[kind], (PBYTE)(uintptr_t)digest.data, digest_size,
                       signature, (DWORD)*size, &written, flags[kind] | NCRYPT_SILENT_FLAG);
    ReleaseSRWLockExclusive(&key->lock);
    *size = written;
    return status == ERROR_SUCCESS ? APR_SUCCESS : fail(note, "sign with", (DWORD)status);
}

void plat_key_close(plat_key_t *key)
{
    if (key->is_ours)
        (void)key->release(key->handle);
    if (key->certificate != NULL)
        (void)CertFreeCertificateContext(key->certificate);
    zk_free(key);
}
