/* credential.h -- reads the credential with which a command changes an ensemble.
 *
 * It is "user:password", as for `addauth digest`, and never a word of the command line, which other
 * users of the machine can read. */
#ifndef ZK_ZKSERVER_JOIN_CREDENTIAL_H
#define ZK_ZKSERVER_JOIN_CREDENTIAL_H

#include <apr_pools.h>

#include "base/status.h"
#include "zkserver/verbs.h"

/* The environment variable that may hold it. */
#define ZK_CREDENTIAL_VARIABLE "ZKSERVER_AUTH"

/* That of FILE (cli/auth_file.h); without FILE, that of the environment; NULL in *CREDENTIAL where there is none. */
apr_status_t zk_credential_find(const char **credential, const char *file, apr_pool_t *pool,
                                zk_note_t *note);

/* Ask the user at the terminal for the password of `super`, with PROMPT; NULL without a terminal, or
 * when nothing is typed.  A line with a colon may also be USER:PASSWORD, which *OTHER then receives; else NULL. */
const char *zk_credential_ask(zk_verbs_t *verbs, const char *prompt, const char **other);

/* The same for a new password, which must be typed twice. */
apr_status_t zk_credential_ask_new(const char **credential, apr_pool_t *pool, zk_note_t *note);

/* The value of DigestAuthenticationProvider.superDigest that makes CREDENTIAL the superuser's, in
 * POOL. */
const char *zk_credential_digest(const char *credential, apr_pool_t *pool);

#endif
