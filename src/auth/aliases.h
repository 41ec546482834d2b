/* aliases.h -- gives a connection the digest ids that a Java server with a legacy charset derives from its password.
 *
 * An alias only matches existing ACLs.  It is never displayed or stored, because the conversion can lose characters of
 * the password.  Aliases follow the identities in a set, and zk_identities_count excludes them. */
#ifndef ZK_AUTH_ALIASES_H
#define ZK_AUTH_ALIASES_H

#include "auth/scheme.h"

/* Servers that do not know this scheme ignore it in forwarded requests. */
#define ZK_AUTH_ALIAS_SCHEME "digest-alias"

/* The number of entries that zk_identities_at can return. */
int32_t zk_identities_count_with_aliases(const zk_identities_t *set);

#endif
