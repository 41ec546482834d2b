/* library.c -- starts OpenSSL, and keeps it from files that other users may write. */
#include "tls/library.h"

#include <stdlib.h>

#include "base/plat.h"

void zk_tls_library_start(void)
{
    /* The first choice holds for the process.  If this fails, so does the next function, and is reported. */
    if (!plat_openssl_folder_is_safe())
        (void)OPENSSL_init_crypto(OPENSSL_INIT_NO_LOAD_CONFIG, NULL);
}

void zk_tls_library_trust_files(SSL_CTX *context)
{
    const char *file = getenv(X509_get_default_cert_file_env());
    const char *folder = getenv(X509_get_default_cert_dir_env());

    if (plat_openssl_folder_is_safe()) {
        (void)SSL_CTX_set_default_verify_paths(context);
        return;
    }
    if (file != NULL)
        (void)SSL_CTX_set_default_verify_file(context);
    if (folder != NULL)
        (void)SSL_CTX_set_default_verify_dir(context);
}
