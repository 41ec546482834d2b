/* library.c -- keeps OpenSSL from files that other users may write. */
#include "tls/library.h"

#include <stdlib.h>
#include <openssl/provider.h>

#include "base/plat.h"

OSSL_PROVIDER *zk_tls_library_load_provider(OSSL_LIB_CTX *context, const char *name)
{
    /* OpenSSL cannot be told to load no module, so it gets a directory name that Windows does not allow. */
    if (!plat_openssl_folder_is_safe() && getenv("OPENSSL_MODULES") == NULL &&
        OSSL_PROVIDER_set_default_search_path(context, "C:\\no|modules") != 1)
        return NULL;
    return OSSL_PROVIDER_load(context, name);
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
