/* gssapi_sspi.h -- declares what only Windows adds to sasl/gssapi.h: the client's side of a context. */
#ifndef ZK_WIN_GSSAPI_SSPI_H
#define ZK_WIN_GSSAPI_SSPI_H

#include "plat_win.h"

#define SECURITY_WIN32
#include <sspi.h>

#include "sasl/gssapi.h"

/* Take the server's next token, at first none, and append ours for TARGET, SERVICE/HOST.  May wait for a domain
 * controller.  The context is established only when the server has proved who it is. */
apr_status_t zk_gssapi_initiate(zk_gssapi_t *context, const char *target, zk_str_t received,
                                zk_buffer_t *token, bool *is_established, zk_note_t *note);

#endif
