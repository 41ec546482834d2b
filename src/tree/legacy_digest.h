/* legacy_digest.h -- recognises the tree digests of a Java server whose default charset is not UTF-8.
 *
 * Facts: upstream DigestCalculator.java encodes the path in the default charset. */
#ifndef ZK_TREE_LEGACY_DIGEST_H
#define ZK_TREE_LEGACY_DIGEST_H

#include "tree/tree.h"

/* True if DIGEST is the digest of TREE with its paths in UTF-8 or in one of zk_charset_t.  The first DIGEST that
 * differs from zk_tree_digest costs one pass over the tree; from then on the tree maintains the other digests too. */
bool zk_tree_has_digest(zk_tree_t *tree, uint64_t digest);

/* The end of a message about a digest that zk_tree_has_digest has rejected; "" if all paths are ASCII. */
const char *zk_tree_digest_hint(const zk_tree_t *tree);

#endif
