/* gssapi_sspi.c -- does Kerberos by SSPI, as the account under which the process runs.
 *
 * The package is "Kerberos", never "Negotiate": its tokens are those of GSSAPI, and it cannot fall back to NTLM.  Each
 * login has a handle of credentials of its own, so that threads share none and none grows old.
 *
 * Facts: Microsoft's "SSPI/Kerberos Interoperability with GSSAPI"; RFC 4121; wine's dlls/kerberos. */
#include "plat_win.h"

#include <apr_lib.h>
#include <apr_strings.h>

#include "gssapi_sspi.h"
#include "plat_library.h"
#include "sasl/kerberos.h"

enum { WRAP_HEADER_BYTES = 16, WRAP_SEALED = 2 }; /* RFC 4121, 4.2.6.2 */

struct zk_gssapi {
    const SecurityFunctionTableW *sspi; /* NULL: there are no credentials yet */
    CredHandle credentials;
    CtxtHandle handle;
    bool has_handle;
};

/* ---- failures ---- */

static const struct {
    SECURITY_STATUS status;
    const char *text;
} causes[] = {
    {SEC_E_NO_CREDENTIALS,
     "this account has no Kerberos credentials; it has to be one of a domain"},
    {SEC_E_NO_AUTHENTICATING_AUTHORITY, "no domain controller answers"},
    {SEC_E_TARGET_UNKNOWN, "the domain does not know that name; setspn -S gives it to an account"},
    {SEC_E_WRONG_PRINCIPAL, "the name belongs to another account than the server's; see setspn -Q"},
    {SEC_E_LOGON_DENIED, "the ticket is for another account than the server's (see setspn -Q), or "
                         "its user may not reach this machine over the network"},
    {SEC_E_TIME_SKEW, "the clocks of the machines differ too much"},
    {SEC_E_KDC_UNKNOWN_ETYPE, "the accounts have no type of encryption in common"},
    {SEC_E_CONTEXT_EXPIRED, "the ticket has expired"},
    {SEC_E_INVALID_TOKEN, "the other side has sent no valid token of Kerberos"},
    {SEC_E_MESSAGE_ALTERED, "the message was changed on its way"},
    {SEC_E_UNSUPPORTED_FUNCTION, "the Kerberos of this system cannot do that"},
    {SEC_E_SECPKG_NOT_FOUND, "this system has no Kerberos"}};

static apr_status_t fail(zk_note_t *note, SECURITY_STATUS status)
{
    const char *text = "Kerberos has failed; klist shows the tickets of this account";

    for (size_t i = 0; i < sizeof(causes) / sizeof(causes[0]); i++)
        if (causes[i].status == status)
            text = causes[i].text;
    return zk_note(note, ZK_E_CONFIG, "%s (SSPI 0x%08lX)", text, (unsigned long)status);
}

/* ---- contexts ---- */

zk_gssapi_t *zk_gssapi_create(void)
{
    return zk_calloc(1, sizeof(zk_gssapi_t));
}

void zk_gssapi_destroy(zk_gssapi_t *context)
{
    if (context->has_handle)
        context->sspi->DeleteSecurityContext(&context->handle);
    if (context->sspi != NULL)
        context->sspi->FreeCredentialsHandle(&context->credentials);
    zk_free(context);
}

/* Give CONTEXT the credentials of this account for USE, unless it has them. */
static SECURITY_STATUS acquire(zk_gssapi_t *context, unsigned long use)
{
    static wchar_t package[] = L"Kerberos";
    INIT_SECURITY_INTERFACE_W get_table;
    const SecurityFunctionTableW *sspi;
    SECURITY_STATUS status;
    TimeStamp expiry;

    if (context->sspi != NULL)
        return SEC_E_OK;
    get_table =
        (INIT_SECURITY_INTERFACE_W)plat_win_function(L"secur32.dll", "InitSecurityInterfaceW");
    sspi = get_table != NULL ? get_table() : NULL;
    if (sspi == NULL)
        return SEC_E_SECPKG_NOT_FOUND;
    status = sspi->AcquireCredentialsHandleW(NULL, package, use, NULL, NULL, NULL, NULL,
                                             &context->credentials, &expiry);
    if (status == SEC_E_OK)
        context->sspi = sspi;
    return status;
}

apr_status_t zk_gssapi_prepare(zk_sasl_acceptor_t *acceptor, zk_note_t *note)
{
    apr_status_t rv = zk_sasl_credentials_check_files(acceptor->credentials, note);
    zk_gssapi_t *context;
    SECURITY_STATUS status;

    if (rv != APR_SUCCESS)
        return rv;
    context = zk_gssapi_create();
    status = acquire(context, SECPKG_CRED_INBOUND);
    zk_gssapi_destroy(context);
    if (status == SEC_E_OK)
        return APR_SUCCESS;
    return zk_note_prefix(note, fail(note, status), "this account cannot accept Kerberos tickets");
}

/* One call that makes a token: for TARGET as a client, with NULL as the server. */
static SECURITY_STATUS exchange(zk_gssapi_t *context, wchar_t *target, zk_str_t received,
                                zk_buffer_t *token, unsigned long *flags)
{
    SecBuffer in = {(ULONG)zk_str_size(received), SECBUFFER_TOKEN,
                    (void *)(uintptr_t)received.data};
    SecBuffer out = {ZK_SASL_KERBEROS_TOKEN_BYTES_MAX, SECBUFFER_TOKEN, NULL};
    SecBufferDesc input = {SECBUFFER_VERSION, 1, &in}, output = {SECBUFFER_VERSION, 1, &out};
    CtxtHandle *former = context->has_handle ? &context->handle : NULL;
    SECURITY_STATUS status =
        acquire(context, target != NULL ? SECPKG_CRED_OUTBOUND : SECPKG_CRED_INBOUND);
    TimeStamp expiry;

    if (status != SEC_E_OK)
        return status;
    out.pvBuffer = zk_malloc(out.cbBuffer);
    if (target != NULL)
        status = context->sspi->InitializeSecurityContextW(
            &context->credentials, former, target,
            ISC_REQ_MUTUAL_AUTH | ISC_REQ_INTEGRITY | ISC_REQ_SEQUENCE_DETECT, 0,
            SECURITY_NATIVE_DREP, former != NULL ? &input : NULL, 0, &context->handle, &output,
            flags, &expiry);
    else
        status = context->sspi->AcceptSecurityContext(&context->credentials, former, &input,
                                                      ASC_REQ_INTEGRITY, SECURITY_NATIVE_DREP,
                                                      &context->handle, &output, flags, &expiry);
    if (status == SEC_E_OK || status == SEC_I_CONTINUE_NEEDED) {
        context->has_handle = true;
        zk_buffer_append(token, out.pvBuffer, out.cbBuffer);
    }
    zk_free(out.pvBuffer);
    return status;
}

apr_status_t zk_gssapi_accept(zk_gssapi_t *context, const zk_sasl_acceptor_t *acceptor,
                              zk_str_t received, zk_buffer_t *answer, bool *is_established,
                              zk_note_t *note)
{
    unsigned long flags = 0;
    SECURITY_STATUS status = zk_str_size(received) > 0
                                 ? exchange(context, NULL, received, answer, &flags)
                                 : SEC_E_INVALID_TOKEN;

    (void)acceptor;
    if (status != SEC_E_OK && status != SEC_I_CONTINUE_NEEDED)
        return zk_note_prefix(note, fail(note, status), "the ticket is refused");
    *is_established = status == SEC_E_OK;
    if (*is_established && (flags & ASC_RET_NULL_SESSION) != 0)
        return zk_note(note, ZK_E_MALFORMED, "the ticket is anonymous");
    return APR_SUCCESS;
}

apr_status_t zk_gssapi_initiate(zk_gssapi_t *context, const char *target, zk_str_t received,
                                zk_buffer_t *token, bool *is_established, zk_note_t *note)
{
    wchar_t *wide = plat_win_wide(target);
    unsigned long flags = 0;
    SECURITY_STATUS status =
        wide != NULL ? exchange(context, wide, received, token, &flags) : SEC_E_TARGET_UNKNOWN;

    zk_free(wide);
    if (status != SEC_E_OK && status != SEC_I_CONTINUE_NEEDED)
        return fail(note, status);
    *is_established = status == SEC_E_OK;
    if (*is_established && (flags & ISC_RET_MUTUAL_AUTH) == 0)
        return zk_note(note, ZK_E_CONFIG, "the server has not proved who it is");
    return APR_SUCCESS;
}

/* ---- messages ---- */

static void append_part(zk_buffer_t *out, const SecBuffer *part)
{
    if (part->cbBuffer > 0)
        zk_buffer_append(out, part->pvBuffer, part->cbBuffer);
}

/* Windows leaves the data as it is, and the message is token, data and padding.  Wine writes the beginning of the
 * message over the data, and the rest into the token. */
apr_status_t zk_gssapi_wrap(zk_gssapi_t *context, zk_str_t plain, zk_buffer_t *wrapped,
                            zk_note_t *note)
{
    const ULONG size = (ULONG)zk_str_size(plain);
    SecPkgContext_Sizes sizes;
    SecBuffer parts[3];
    SecBufferDesc message = {SECBUFFER_VERSION, 3, parts};
    char *room;
    SECURITY_STATUS status =
        context->sspi->QueryContextAttributesW(&context->handle, SECPKG_ATTR_SIZES, &sizes);

    if (status != SEC_E_OK)
        return fail(note, status);
    room = memcpy(zk_malloc(size + sizes.cbSecurityTrailer + sizes.cbBlockSize), plain.data, size);
    parts[0] = (SecBuffer){sizes.cbSecurityTrailer, SECBUFFER_TOKEN, room + size};
    parts[1] = (SecBuffer){size, SECBUFFER_DATA, room};
    parts[2] =
        (SecBuffer){sizes.cbBlockSize, SECBUFFER_PADDING, room + size + sizes.cbSecurityTrailer};
    status = context->sspi->EncryptMessage(&context->handle, SECQOP_WRAP_NO_ENCRYPT, &message, 0);
    if (status == SEC_E_OK && memcmp(room, plain.data, size) == 0) {
        for (size_t i = 0; i < message.cBuffers; i++)
            append_part(wrapped, &parts[i]);
    } else if (status == SEC_E_OK) {
        append_part(wrapped, &parts[1]);
        append_part(wrapped, &parts[0]);
    }
    zk_free(room);
    return status == SEC_E_OK ? APR_SUCCESS : fail(note, status);
}

/* The size of the data in WRAPPED, a message of RFC 4121 that is not encrypted; 0: it is something else. */
static ULONG plain_size(zk_str_t wrapped)
{
    const uint8_t *header = (const uint8_t *)wrapped.data;
    size_t size = zk_str_size(wrapped);
    size_t overhead;

    if (size < WRAP_HEADER_BYTES || header[0] != 5 || header[1] != 4 ||
        (header[2] & WRAP_SEALED) != 0)
        return 0;
    overhead = WRAP_HEADER_BYTES + ((size_t)header[4] << 8 | header[5]);
    return size > overhead ? (ULONG)(size - overhead) : 0;
}

/* Windows takes the message as one stream.  Wine knows no streams, and takes it in the parts that it writes. */
apr_status_t zk_gssapi_unwrap(zk_gssapi_t *context, zk_str_t wrapped, zk_buffer_t *plain,
                              zk_note_t *note)
{
    const ULONG size = (ULONG)zk_str_size(wrapped), data_size = plain_size(wrapped);
    SecBuffer parts[2] = {{size, SECBUFFER_STREAM, NULL}, {0, SECBUFFER_DATA, NULL}};
    SecBufferDesc message = {SECBUFFER_VERSION, 2, parts};
    unsigned long protection;
    SECURITY_STATUS status;
    char *room;

    if (size == 0)
        return fail(note, SEC_E_INVALID_TOKEN);
    parts[0].pvBuffer = room = memcpy(zk_malloc(size), wrapped.data, size);
    status = context->sspi->DecryptMessage(&context->handle, &message, 0, &protection);
    if (status == SEC_E_INVALID_TOKEN && data_size > 0) {
        parts[0] = (SecBuffer){size - data_size, SECBUFFER_TOKEN, room + data_size};
        parts[1] = (SecBuffer){data_size, SECBUFFER_DATA, memcpy(room, wrapped.data, size)};
        status = context->sspi->DecryptMessage(&context->handle, &message, 0, &protection);
    }
    if (status == SEC_E_OK)
        append_part(plain, &parts[1]);
    zk_free(room);
    return status == SEC_E_OK ? APR_SUCCESS : fail(note, status);
}

/* ---- names ---- */

apr_status_t zk_gssapi_client(zk_gssapi_t *context, zk_buffer_t *principal, zk_note_t *note)
{
    SecPkgContext_NativeNamesW names = {NULL, NULL};
    apr_pool_t *scratch;
    SECURITY_STATUS status =
        context->sspi->QueryContextAttributesW(&context->handle, SECPKG_ATTR_NATIVE_NAMES, &names);

    if (status != SEC_E_OK)
        return zk_note_prefix(note, fail(note, status),
                              "the ticket is valid, but the system does not tell whose it is");
    if (names.sClientName != NULL) {
        ZK_ASSERT(apr_pool_create_unmanaged_ex(&scratch, zk_pool_abort, NULL) == APR_SUCCESS);
        zk_buffer_printf(principal, "%s", plat_win_narrow(names.sClientName, scratch));
        apr_pool_destroy(scratch);
        context->sspi->FreeContextBuffer(names.sClientName);
    }
    if (names.sServerName != NULL)
        context->sspi->FreeContextBuffer(names.sServerName);
    return APR_SUCCESS;
}

bool zk_sasl_kerberos_is_by_account(void)
{
    return true;
}

/* The realm of a domain is its name in DNS, in capitals. */
const char *zk_sasl_default_realm(apr_pool_t *pool)
{
    LSA_OBJECT_ATTRIBUTES none = {0};
    POLICY_DNS_DOMAIN_INFO *domain = NULL;
    LSA_HANDLE policy;
    char *realm = apr_pstrdup(pool, "");

    if (LsaOpenPolicy(NULL, &none, POLICY_VIEW_LOCAL_INFORMATION, &policy) != 0)
        return realm;
    if (LsaQueryInformationPolicy(policy, PolicyDnsDomainInformation, (void **)&domain) == 0) {
        const LSA_UNICODE_STRING *name = &domain->DnsDomainName;
        wchar_t *ended = apr_pcalloc(pool, name->Length + sizeof(wchar_t));

        if (name->Length > 0)
            realm = plat_win_narrow(memcpy(ended, name->Buffer, name->Length), pool);
        LsaFreeMemory(domain);
    }
    LsaClose(policy);
    for (char *at = realm; *at != '\0'; at++)
        *at = (char)apr_toupper(*at);
    return realm;
}
