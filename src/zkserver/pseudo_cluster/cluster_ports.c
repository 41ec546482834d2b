/* cluster_ports.c -- passes a changed clientPort of one server on to the server lists of the others.
 *
 * The zoo.cfg of a server has its own port as clientPort, and those of the others at the end of their lines:
 *
 *     clientPort=2181
 *     server.1=localhost:2888:3888
 *     server.2=localhost:2889:3889;2182
 *
 * So whoever changes a clientPort changes one line.  The other lists follow with the next start or restart: consoles
 * and `zkcli members` find servers by them. */
#include "zkserver/pseudo_cluster/cluster.h"

#include <string.h>
#include <apr_strings.h>

#include "cli/output.h"
#include "config/config.h"
#include "zkserver/files.h"

/* Where TEXT, a zoo.cfg, has the port of server NAME for clients; NULL: nowhere. */
static char *find_port(char *text, const char *name, apr_pool_t *scratch)
{
    char *line = strstr(text, apr_pstrcat(scratch, "\nserver.", name, "=", NULL));
    char *port = line != NULL ? line + 1 + strcspn(line + 1, ";\r\n") : NULL;

    return port != NULL && *port == ';' ? port + 1 : NULL;
}

/* Let the list of READER have PORT for server NAME.  *HAS_CHANGED is set if it had another one. */
static apr_status_t set_port(const zk_cluster_member_t *reader, const char *name, const char *port,
                             bool *has_changed, apr_pool_t *scratch, zk_note_t *note)
{
    const char *path = reader->instance->config_file;
    char *text = NULL;
    size_t size = 0;
    size_t length;
    char *at;
    apr_status_t rv = zk_config_read_whole(path, &text, &size, scratch, note);

    if (rv != APR_SUCCESS)
        return rv;
    text = apr_pstrmemdup(scratch, text, size);
    at = find_port(text, name, scratch);
    length = at != NULL ? strspn(at, "0123456789") : 0;
    if (length == 0 || (length == strlen(port) && memcmp(at, port, length) == 0))
        return APR_SUCCESS;
    *has_changed = true;
    return zk_verb_write_file(path,
                              apr_pstrcat(scratch,
                                          apr_pstrmemdup(scratch, text, (size_t)(at - text)), port,
                                          at + length, NULL),
                              scratch, note);
}

apr_status_t zk_cluster_pass_ports_on(const zk_cluster_t *cluster, FILE *out, apr_pool_t *pool,
                                      zk_note_t *note)
{
    const zk_cluster_member_t *members = (const zk_cluster_member_t *)cluster->members->elts;
    int count = cluster->members->nelts;
    apr_status_t rv = APR_SUCCESS;

    for (int i = 0; i < count; i++) {
        const char *port = zk_instance_value(members[i].instance, "clientPort");
        bool has_changed = false;

        for (int j = 0; j < count && port != NULL && rv == APR_SUCCESS; j++)
            if (j != i && zk_cluster_is_laid_out(&members[j], pool))
                rv = set_port(&members[j], members[i].name, port, &has_changed, pool, note);
        if (has_changed)
            fprintf(
                out,
                "server %s has client port %s now; the others find it there once they have been "
                "restarted\n",
                members[i].name, port);
    }
    return rv;
}
