/* former_acls.h -- remembers the ACLs that hid a znode and are gone, so that the feed goes on hiding its past.
 *
 * An ACL goes when its znode is deleted or gets another one.  Those that let everybody read are not kept, so a tree
 * without ACLs costs nothing here.  The memory is bounded: the ACLs that went first are forgotten first, and only the
 * zxid up to which that has happened stays. */
#ifndef ZK_REPLICA_FEED_FORMER_ACLS_H
#define ZK_REPLICA_FEED_FORMER_ACLS_H

#include "tree/acl.h"

#define ZK_FORMER_ACLS_BYTES_MAX ((size_t)4 * 1024 * 1024)
enum { ZK_FORMER_ACLS_PER_PATH_MAX = 32 }; /* different ones */

typedef struct zk_former_acls zk_former_acls_t;

/* Keep ACLs in up to BYTES_MAX; 0: only the zxids below. */
zk_former_acls_t *zk_former_acls_create(size_t bytes_max);
void zk_former_acls_destroy(zk_former_acls_t *former); /* NULL is allowed */

/* ACL, which hides, was that of PATH until the transaction ZXID. */
void zk_former_acls_add(zk_former_acls_t *former, zk_str_t path, const zk_acl_list_t *acl,
                        int64_t zxid);

/* ACLs that hid may have gone unseen, with transactions up to ZXID. */
void zk_former_acls_forget(zk_former_acls_t *former, int64_t zxid);

/* Is every ACL known that went with ZXID or later? */
bool zk_former_acls_are_known(const zk_former_acls_t *former, int64_t zxid);

/* The last transaction with which an ACL that hid has gone, or may have; 0: none. */
int64_t zk_former_acls_last_zxid(const zk_former_acls_t *former);

/* Did each known ACL that PATH had at ZXID or later let IDENTITIES read? */
bool zk_former_acls_allow(const zk_former_acls_t *former, const zk_auth_config_t *config,
                          zk_str_t path, int64_t zxid, const zk_identities_t *identities);

#endif
