/* java.h -- checks what a Java server would do with a data directory, and what it would need. */
#ifndef ZK_ZKTOOL_CHECK_JAVA_H
#define ZK_ZKTOOL_CHECK_JAVA_H

#include "store/store.h"
#include "zktool/configured.h"
#include "zktool/tool.h"

/* A release of ZooKeeper: 30802 is 3.8.2, 30800 is 3.8 without a patch number.  The default is not 3.10, whose verdict
 * would hide from users of 3.9 that their admin port is open, or that their tree is too deep. */
enum { ZK_TOOL_JAVA_DEFAULT = 30900 };

/* Parse TEXT ("3.8", "3.8.2", "3.8.2-139d619"); false if it is not a release, or it is older than 3.4. */
bool zk_tool_java_release(const char *text, int *release);

/* Print what a Java server of RELEASE would do with STORE, and how to prevent it.  CONFIG (may be
 * NULL) is the zoo.cfg that it would read.  LOST_LOGS (may be NULL) says why Paddock would not use these logs.
 * IS_ASSUMED: the user has not specified RELEASE.
 * The exit code: 0 nothing to do; 1 it would start, but lose data, or something is unverified; 2 it would refuse,
 * or start with an old state. */
int zk_tool_check_java(zk_tool_t *tool, zk_store_t *store, int release, bool is_assumed,
                       const zk_tool_config_t *config, const char *lost_logs);

#endif
