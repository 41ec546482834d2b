/* stamp.c -- tells whether the files of a configuration have changed. */
#include "tls/stamp.h"

#include <string.h>

void zk_tls_stamp_take(zk_tls_stamp_t *stamp, const zk_tls_settings_t *settings,
                       apr_pool_t *scratch)
{
    const char *const paths[ZK_TLS_FILES] = {settings->key.path, settings->key.password_path,
                                             settings->key_path, settings->trust.path,
                                             settings->trust.password_path,
                                             settings->client_key.path, settings->client_key.password_path,
                                             settings->server_trust.path, settings->server_trust.password_path};

    memset(stamp, 0, sizeof(*stamp));
    for (int i = 0; i < ZK_TLS_FILES; i++) {
        apr_finfo_t info;
        apr_status_t rv =
            paths[i] == NULL
                ? APR_ENOENT
                : apr_stat(&info, paths[i], APR_FINFO_IDENT | APR_FINFO_SIZE | APR_FINFO_MTIME,
                           scratch);

        if (rv != APR_SUCCESS && rv != APR_INCOMPLETE)
            continue;
        if ((info.valid & APR_FINFO_IDENT) == APR_FINFO_IDENT) {
            stamp->files[i].device = info.device;
            stamp->files[i].inode = info.inode;
        }
        stamp->files[i].size = info.size;
        stamp->files[i].changed = info.mtime;
    }
}

bool zk_tls_stamp_is_equal(const zk_tls_stamp_t *left, const zk_tls_stamp_t *right)
{
    for (int i = 0; i < ZK_TLS_FILES; i++)
        if (left->files[i].device != right->files[i].device ||
            left->files[i].inode != right->files[i].inode ||
            left->files[i].size != right->files[i].size ||
            left->files[i].changed != right->files[i].changed)
            return false;
    return true;
}
