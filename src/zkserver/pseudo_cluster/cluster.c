/* cluster.c -- finds, creates and checks the servers of a pseudo-cluster. */
#include "zkserver/pseudo_cluster/cluster.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <apr_file_info.h>
#include <apr_lib.h>
#include <apr_strings.h>

#include "base/file.h"
#include "base/plat.h"
#include "config/config.h"
#include "zkserver/files.h"
#include "zkserver/join/own_address.h"

/* ---- finding servers ---- */

/* Order numbers by value, other names alphabetically. */
static int compare_members(const void *a, const void *b)
{
    const char *left = ((const zk_cluster_member_t *)a)->name;
    const char *right = ((const zk_cluster_member_t *)b)->name;

    if (isdigit((unsigned char)*left) && isdigit((unsigned char)*right)) {
        long first = strtol(left, NULL, 10);
        long second = strtol(right, NULL, 10);

        if (first != second)
            return first < second ? -1 : 1;
    }
    return strcmp(left, right);
}

static void add_member(zk_cluster_t *cluster, const char *name, const char *config_file,
                       apr_pool_t *pool)
{
    zk_cluster_member_t *member = apr_array_push(cluster->members);

    member->name = name;
    member->instance = zk_instance_at(config_file, pool);
    member->instance->log_dir =
        apr_pstrcat(pool, zk_verb_directory_of(config_file, pool), "/logs", NULL);
    member->instance->output_file =
        apr_pstrcat(pool, member->instance->log_dir, "/zookeeper.out", NULL);
}

static zk_cluster_t *make_cluster(const char *dir, apr_pool_t *pool)
{
    zk_cluster_t *cluster = apr_pcalloc(pool, sizeof(*cluster));

    cluster->dir = dir;
    cluster->members = apr_array_make(pool, 3, sizeof(zk_cluster_member_t));
    return cluster;
}

static void look_into(zk_cluster_t *cluster, const char *name, apr_pool_t *pool)
{
    static const char *const places[] = {"zoo.cfg", "conf/zoo.cfg"};
    size_t i;

    for (i = 0; i < sizeof(places) / sizeof(places[0]); i++) {
        const char *path = apr_pstrcat(pool, cluster->dir, "/", name, "/", places[i], NULL);

        if (zk_file_exists(path, pool)) {
            add_member(cluster, name, path, pool);
            return;
        }
    }
}

static bool is_numbered(const zk_cluster_member_t *member)
{
    return member->name[strspn(member->name, "0123456789")] == '\0';
}

static bool is_created(const zk_cluster_member_t *member, apr_pool_t *pool)
{
    return is_numbered(member) && zk_cluster_is_laid_out(member, pool);
}

/* True if CREATED lists MEMBER: by the number of its directory, or as a server that has no such directory in DIR. */
static bool is_listed(const zk_cluster_member_t *member, const zk_cluster_member_t *created, const char *dir,
                      apr_pool_t *pool)
{
    const zk_config_t *own = member->instance->survey.config;
    const zk_server_list_t *list = created->instance->survey.config->servers;
    const zk_member_t *self = own->servers != NULL ? zk_server_list_find(own->servers, own->server_id) : NULL;
    const zk_member_t *listed = list != NULL ? zk_server_list_find(list, own->server_id) : NULL;

    if (is_numbered(member))
        return list != NULL && zk_server_list_find(list, apr_atoi64(member->name)) != NULL;
    return self != NULL && listed != NULL && zk_member_has_same_addresses(self, listed) &&
           !zk_file_exists(apr_psprintf(pool, "%s/%" APR_INT64_T_FMT, dir, (apr_int64_t)own->server_id), pool);
}

/* A cluster may have been created beside other servers, as in E:\ or /etc/paddock. */
static void drop_unrelated(zk_cluster_t *cluster, apr_pool_t *pool)
{
    const zk_cluster_member_t *found = (const zk_cluster_member_t *)(const void *)cluster->members->elts;
    int count = cluster->members->nelts;
    const zk_cluster_member_t *created = NULL;

    for (int i = 0; i < count && created == NULL; i++)
        if (is_created(&found[i], pool))
            created = &found[i];
    if (created == NULL)
        return;
    cluster->members = apr_array_make(pool, count, sizeof(*found));
    for (int i = 0; i < count; i++)
        if (is_created(&found[i], pool) || is_listed(&found[i], created, cluster->dir, pool))
            APR_ARRAY_PUSH(cluster->members, zk_cluster_member_t) = found[i];
}

apr_status_t zk_cluster_find(zk_cluster_t **out, const char *dir, apr_pool_t *pool, zk_note_t *note)
{
    zk_cluster_t *cluster = make_cluster(dir, pool);
    const char *const *names;
    apr_status_t rv = zk_dir_list(&names, dir, pool, NULL);

    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot read the directory '%s'", dir);
    for (; *names != NULL; names++)
        if (**names != '.' && cluster->members->nelts < ZK_CLUSTER_SERVERS_MAX)
            look_into(cluster, *names, pool);
    if (cluster->members->nelts == 0)
        return zk_note(note, ZK_E_NOT_FOUND,
                       "'%s' holds no server: none of its directories has a zoo.cfg", dir);
    qsort(cluster->members->elts, (size_t)cluster->members->nelts, sizeof(zk_cluster_member_t),
          compare_members);
    drop_unrelated(cluster, pool);
    *out = cluster;
    return APR_SUCCESS;
}

zk_cluster_t *zk_cluster_of_files(const char *const *files, int count, apr_pool_t *pool)
{
    zk_cluster_t *cluster = make_cluster(".", pool);
    int i;

    for (i = 0; i < count; i++)
        add_member(cluster, files[i], files[i], pool);
    return cluster;
}

/* ---- creating servers ---- */

#define MARK "laid out by `pseudo-cluster`"

static const char *data_dir_of(const zk_cluster_plan_t *plan, int id, apr_pool_t *pool)
{
    char separator = strchr(plan->dir, '\\') != NULL && strchr(plan->dir, '/') == NULL ? '\\' : '/';

    if (plan->data_dir != NULL)
        return apr_psprintf(pool, "%s%c%d", plan->data_dir, separator, id);
    return apr_psprintf(pool, "%s%c%d%cdata", plan->dir, separator, id, separator);
}

static const char *config_text(const zk_cluster_plan_t *plan, int id, apr_pool_t *pool)
{
    const char *text = apr_psprintf(
        pool,
        "# Server %d of %d on this machine, " MARK ".\n"
        "\n"
        "tickTime=2000\n"
        "\n"
        "# Ticks that a server may take to connect to the leader and load its data, and to answer "
        "it.\n"
        "initLimit=10\n"
        "syncLimit=5\n"
        "\n"
        "dataDir=%s\n"
        "clientPort=%d\n"
        "admin.serverPort=%d\n"
        "\n"
        "# To accept clients from other machines, remove clientPortAddress.\n"
        ZK_CLUSTER_LOOPBACK_LINE
        "listenOnIPv6Loopback=true\n"
        "\n"
        "# All servers: host, port of the leader, port of the election.\n",
        id, plan->count, zk_properties_escape(data_dir_of(plan, id, pool), pool),
        plan->client_port + id - 1, plan->client_port + 2 * ZK_CLUSTER_ELECTION_DISTANCE + id - 1);
    int i;

    /* Without client ports: Curator clients on other machines would switch to localhost. */
    for (i = 1; i <= plan->count; i++)
        text = apr_psprintf(pool, "%sserver.%d=localhost:%d:%d\n", text, i,
                            plan->client_port + ZK_CLUSTER_QUORUM_DISTANCE + i - 1,
                            plan->client_port + ZK_CLUSTER_ELECTION_DISTANCE + i - 1);
    return text;
}

bool zk_cluster_is_laid_out(const zk_cluster_member_t *member, apr_pool_t *scratch)
{
    char *text = NULL;
    size_t size = 0;
    zk_note_t note;

    if (zk_config_read_whole(member->instance->config_file, &text, &size, scratch, &note) !=
        APR_SUCCESS)
        return false;
    return strstr(apr_pstrmemdup(scratch, text, size), MARK) != NULL;
}

static apr_status_t lay_out_one(const zk_cluster_plan_t *plan, int id, apr_pool_t *pool,
                                zk_note_t *note)
{
    const char *dir = apr_psprintf(pool, "%s/%d", plan->dir, id);
    const char *data_dir = data_dir_of(plan, id, pool);
    apr_status_t rv = zk_verb_make_directory(dir, pool, note);

    if (rv == APR_SUCCESS)
        rv = zk_verb_make_private_directory(data_dir, pool, note);
    if (rv == APR_SUCCESS)
        rv = zk_verb_write_file(apr_pstrcat(pool, data_dir, "/myid", NULL),
                                apr_psprintf(pool, "%d\n", id), pool, note);
    if (rv == APR_SUCCESS)
        rv = zk_verb_write_file(apr_pstrcat(pool, dir, "/zoo.cfg", NULL),
                                config_text(plan, id, pool), pool, note);
    return rv;
}

apr_status_t zk_cluster_lay_out(const zk_cluster_plan_t *plan, apr_pool_t *pool, zk_note_t *note)
{
    apr_status_t rv = APR_SUCCESS;
    int id;

    if (plan->count < 1 || plan->count > ZK_CLUSTER_SERVERS_MAX)
        return zk_note(note, ZK_E_USAGE, "%d servers cannot be laid out: 1 to %d can", plan->count,
                       ZK_CLUSTER_SERVERS_MAX);
    if (plan->client_port < 1 ||
        plan->client_port + 2 * ZK_CLUSTER_ELECTION_DISTANCE + plan->count > 65535)
        return zk_note(note, ZK_E_USAGE,
                       "the first client port is %d; with the ports that follow from it, it may be "
                       "1 to %d",
                       plan->client_port, 65535 - 2 * ZK_CLUSTER_ELECTION_DISTANCE - plan->count);
    for (id = 1; id <= plan->count; id++)
        if (zk_file_exists(apr_psprintf(pool, "%s/%d", plan->dir, id), pool))
            return zk_note(
                note, APR_EEXIST,
                "'%s/%d' is there already; start what is there with `pseudo-cluster start "
                "%s`, or remove it with `pseudo-cluster destroy %s`",
                plan->dir, id, plan->dir, plan->dir);
    for (id = 1; id <= plan->count && plan->needs_free_ports && rv == APR_SUCCESS; id++)
        rv = zk_own_address_test("0.0.0.0", plan->client_port + id - 1, "--port", pool, note);
    for (id = 1; id <= plan->count && rv == APR_SUCCESS; id++)
        rv = lay_out_one(plan, id, pool, note);
    return rv;
}

/* Where the data of server NAME is: beside that of the others, `DATA/1`, or in its own directory. */
static const char *data_dir_beside(const zk_cluster_t *cluster, int name, apr_pool_t *pool)
{
    const zk_cluster_member_t *other = &APR_ARRAY_IDX(cluster->members, 0, zk_cluster_member_t);
    const char *data_dir = other->instance->data_dir;

    if (data_dir != NULL && strcmp(apr_filepath_name_get(data_dir), other->name) == 0)
        return apr_psprintf(pool, "%s/%d", zk_verb_directory_of(data_dir, pool), name);
    return apr_psprintf(pool, "%s/%d/data", cluster->dir, name);
}

apr_status_t zk_cluster_lay_out_more(const zk_cluster_t *cluster, int name, int client_port, const char *lines,
                                     apr_pool_t *pool, zk_note_t *note)
{
    const char *dir = apr_psprintf(pool, "%s/%d", cluster->dir, name);
    const char *file = apr_pstrcat(pool, dir, "/zoo.cfg", NULL);
    const char *text =
        apr_psprintf(pool, "# Server %d on this machine, " MARK ".\ndataDir=%s\nclientPort=%d\nadmin.serverPort=%d\n%s",
                     name, zk_properties_escape(data_dir_beside(cluster, name, pool), pool), client_port,
                     client_port + 2 * ZK_CLUSTER_ELECTION_DISTANCE, lines);
    apr_status_t rv = zk_verb_make_directory(dir, pool, note);

    if (rv == APR_SUCCESS)
        rv = zk_verb_write_file(file, "", pool, note);
    for (int i = 0; i < cluster->members->nelts && rv == APR_SUCCESS; i++)
        plat_copy_restrict(file, APR_ARRAY_IDX(cluster->members, i, zk_cluster_member_t).instance->config_file, pool);
    return rv == APR_SUCCESS ? zk_verb_write_file(file, text, pool, note) : rv;
}

/* ---- checking ---- */

int zk_cluster_check(const zk_cluster_t *cluster, FILE *out, apr_pool_t *pool)
{
    int count = cluster->members->nelts;
    const char **files = apr_palloc(pool, (apr_size_t)(count + 1) * sizeof(*files));
    int i;

    for (i = 0; i < count; i++)
        files[i] = APR_ARRAY_IDX(cluster->members, i, zk_cluster_member_t).instance->config_file;
    return zk_config_compare(files, count, out, pool);
}
