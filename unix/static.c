/* static.c -- keeps a statically linked program from depending on the libraries and paths of the system that built it.
 *
 * A static glibc still loads the modules that /etc/nsswitch.conf names, and a static OpenSSL its providers.  Those of
 * another system bring their own C library into the process, which then crashes.  So nothing is loaded.
 *
 * The linker sends calls of NAME to __wrap_NAME (src/cmake/static.cmake). */
#define OPENSSL_SUPPRESS_DEPRECATED

#include <stddef.h>
#include <unistd.h>
#include <openssl/evp.h>

#ifdef __GLIBC__
#include <nss.h>

/* These sources are part of the C library since glibc 2.34. */
__attribute__((constructor)) static void use_built_in_names(void)
{
    __nss_configure_lookup("hosts", "files dns");
    __nss_configure_lookup("passwd", "files");
    __nss_configure_lookup("group", "files");
    __nss_configure_lookup("services", "files");
}
#endif

void *__wrap_dlopen(const char *file, int mode);
void *__wrap_iconv_open(const char *to, const char *from);
const char *__wrap_X509_get_default_cert_file(void);
const char *__real_X509_get_default_cert_file(void);
const EVP_CIPHER *__wrap_EVP_rc2_40_cbc(void);
const EVP_CIPHER *__real_EVP_rc2_40_cbc(void);

void *__wrap_dlopen(const char *file, int mode)
{
    (void)file;
    (void)mode;
    return NULL;
}

/* The converters of glibc are modules too. */
void *__wrap_iconv_open(const char *to, const char *from)
{
    (void)to;
    (void)from;
    return (void *)-1;
}

/* The authorities that this system trusts. */
const char *__wrap_X509_get_default_cert_file(void)
{
    static const char *const bundles[] = {
        "/etc/ssl/certs/ca-certificates.crt", /* Debian, Ubuntu, Alpine, Arch */
        "/etc/pki/tls/certs/ca-bundle.crt",   /* RHEL, Amazon Linux */
        "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", /* Fedora */
        "/etc/ssl/ca-bundle.pem",             /* SUSE */
        "/etc/ssl/cert.pem"};

    for (size_t i = 0; i < sizeof(bundles) / sizeof(bundles[0]); i++)
        if (access(bundles[i], R_OK) == 0)
            return bundles[i];
    return __real_X509_get_default_cert_file();
}

/* Java encrypted the certificates of a PKCS12 file with this cipher until version 11.0.11.  OpenSSL looks for it in
 * the provider "legacy", which is a module; a copy counts as the application's own cipher and needs no provider.
 * OpenSSL calls this once, while it starts. */
const EVP_CIPHER *__wrap_EVP_rc2_40_cbc(void)
{
    static const EVP_CIPHER *copy;

    if (copy == NULL)
        copy = EVP_CIPHER_meth_dup(__real_EVP_rc2_40_cbc());
    return copy;
}
