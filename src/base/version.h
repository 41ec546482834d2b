/* version.h -- returns the version of this build. */
#ifndef ZK_BASE_VERSION_H
#define ZK_BASE_VERSION_H

/* "<release>-g<commit>", or only the release if the commit is unknown. */
const char *zk_version(void);

/* "3.9.5-paddock-<version>, built on <date> <time> UTC": the ZooKeeper release we behave like, then our own.
 * Clients parse it, and some accept only letters, digits, dots and hyphens before the comma. */
const char *zk_version_line(void);

#endif
