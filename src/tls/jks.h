/* jks.h -- decodes Java's own key store format, JKS. */
#ifndef ZK_TLS_JKS_H
#define ZK_TLS_JKS_H

#include "tls/stores.h"

/* Decode SOURCE into CONTENT, which is empty.  Its password protects the file and the keys in it. */
apr_status_t zk_tls_jks_read(zk_tls_content_t *content, const zk_tls_source_t *source,
                             zk_note_t *note);

#endif
