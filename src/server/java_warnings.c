/* java_warnings.c -- warns of znodes that a Java server would delete.
 *
 * Znodes with a time to live are allowed here by default.  A Java server without
 * extendedTypesEnabled=true treats them as ephemerals of a session that does not exist: it deletes
 * them at its start, also when it is in one ensemble with us.  With that key in zoo.cfg both treat
 * them alike, and no warning is needed.
 *
 * zk_prepare_rejects_ttl prevents new TTL znodes only while a Java server is connected. */
#include "server/server_internal.h"

#include <inttypes.h>

#include "base/log.h"

void zk_server_warn_of_java(zk_server_t *server, bool is_last)
{
    const zk_config_t *config = server->config;
    int64_t count = zk_tree_ttls_count(zk_replica_tree(server->replica));

    if (count == 0 || (server->told_ttls && !is_last) ||
        (config->extended_types_enabled &&
         zk_config_property(config, "zookeeper.extendedTypesEnabled") != NULL))
        return;
    server->told_ttls = true;
    zk_warn("There are znodes with a time to live (%" PRId64 "). A Java server deletes them when "
            "it starts%s, unless extendedTypesEnabled=true is in the zoo.cfg of every server; "
            "'zktool check --for java %s' tells what else it needs",
            count, config->distributed ? ", also as a member of this ensemble" : "",
            config->file != NULL ? config->file : config->data_dir);
}
