/* pages.h -- defines the numbers of listing children by pages, operation 7004: docs/developing/client-protocol.md. */
#ifndef ZK_WIRE_PAGES_H
#define ZK_WIRE_PAGES_H

/* A server that has the operation says that this path exists.  No znode can have it, so all others answer NoNode. */
#define ZK_PAGES_QUESTION "paddock:pages"

/* Of the names in a page, with their lengths; the first one may be longer.  Java's clients accept 1 MB. */
enum { ZK_PAGE_BYTES_MAX = 512 * 1024 };

#endif
