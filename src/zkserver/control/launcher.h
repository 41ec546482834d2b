/* launcher.h -- runs Paddock for ZooKeeper's main classes, and the real Java for everything else.
 *
 * zkserver does this when it is run through a link called `java`.  The directory above that link's `bin` can serve as
 * JAVA_HOME for tools that start ZooKeeper with a java command.
 *
 *   QuorumPeerMain, ZooKeeperServerMain   the server runs in this process, whose command line stays that of Java
 *   ZooKeeperMain                         this process becomes zkcli
 *   anything else                         goes unchanged to PADDOCK_JAVA_HOME/bin/java, or to the real java in PATH
 *
 * The server must not run from another file, because `start-stop-daemon --exec` compares it with the link's target. */
#ifndef ZK_ZKSERVER_CONTROL_LAUNCHER_H
#define ZK_ZKSERVER_CONTROL_LAUNCHER_H

#include "base/log_file.h"
#include "config/config.h"
#include "zkserver/verbs.h"

/* Run the java command line ARGV; returns the exit code.  SERVE runs a server.  Call this function instead of
 * plat_process_init, because the real Java would inherit the ignored signals. */
int zk_launcher_run(int argc, const char *const *argv, zk_verbs_serve_fn_t *serve);

/* The file that the launcher has opened for the log, because standard output is discarded; NULL if there is none. */
zk_log_file_t *zk_launcher_log(void);

/* ZK_E_CONFIG, with NOTE filled, if the launcher's main class would ignore the server list of CONFIG. */
apr_status_t zk_launcher_check_class(const zk_config_t *config, zk_note_t *note);

#endif
