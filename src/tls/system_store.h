/* system_store.h -- takes certificates and keys from the stores of Windows, by their thumbprints.
 *
 * A store has Java's name as its type, such as Windows-MY, and thumbprints as its location.  Where no type can be
 * given, the location has both: "Windows-MY:THUMBPRINT". */
#ifndef ZK_TLS_SYSTEM_STORE_H
#define ZK_TLS_SYSTEM_STORE_H

#include "tls/inspect.h"
#include "tls/stores.h"

/* Add to CONTENT the certificates that SOURCE names; if it wants keys, the one certificate, its key and the
 * intermediate authorities of the system. */
apr_status_t zk_tls_system_store_read(zk_tls_content_t *content, const zk_tls_source_t *source,
                                      apr_pool_t *scratch, zk_note_t *note);

#endif
