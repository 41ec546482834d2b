/* join_files.c -- refuses or renames data that is in the way of a server that joins, and writes its
 * zoo.cfg and myid. */
#include "zkserver/join/join_internal.h"

#include <string.h>
#include <apr_strings.h>

#include "base/plat_public.h"
#include "base/plat_rights.h"
#include "client/ask.h"
#include "store/datadir.h"
#include "zkserver/files.h"

bool zk_join_test_files(const zk_join_t *join)
{
    const zk_instance_t *instance = join->instance;
    int64_t pid = zk_instance_process(instance, NULL);

    if (pid == 0 && zk_instance_holds_lock(join->data_dir, join->pool))
        pid = zk_instance_owner(instance);
    if (pid != 0 || zk_instance_holds_lock(join->data_dir, join->pool))
        return zk_join_refuse(join,
                              "a server uses %s (process %" PRId64
                              "): stop it first, or name another "
                              "place: zkserver join ... --data DIR CONFIG",
                              join->data_dir, pid);
    if (zk_member_has_own_list(instance))
        return zk_join_refuse(
            join,
            "%s lists servers of its own: remove its lines `server.N`, or name another "
            "file as the last word",
            instance->config_file);
    if (!zk_member_has_data(instance, join->data_dir) || join->plan->sets_aside)
        return true;
    return zk_join_refuse(join,
                          "%s holds data, in whose place the ensemble's would come. Choose another "
                          "directory with --data, or rename what is there with --set-aside.",
                          join->data_dir);
}

bool zk_join_set_aside(const zk_join_t *join)
{
    const char *const dirs[] = {join->data_dir, join->instance->data_log_dir};
    const char *asides[] = {NULL, NULL};
    zk_note_t note = {""};

    for (size_t i = 0; join->plan->sets_aside && i < 2; i++) {
        if (dirs[i] != NULL &&
            zk_member_set_aside(&asides[i], dirs[i], join->pool, &note) != APR_SUCCESS)
            return zk_join_refuse(join, "%s", note.text);
        if (asides[i] != NULL)
            zk_join_say(join, "the data that was there is in %s now", asides[i]);
    }
    for (size_t i = 0; i < 2; i++) /* only now: the two may be one directory */
        if (asides[i] != NULL &&
            zk_verb_make_directory_like(apr_pstrcat(join->pool, dirs[i], "/" ZK_STORE_VERSION_DIR, NULL),
                                        asides[i], join->pool, &note) != APR_SUCCESS)
            return zk_join_refuse(join, "%s", note.text);
    return true;
}

/* The line `KEY=VALUE` with the value of the ensemble, else that of this server's file, else
 * DEFAULT_VALUE. */
static const char *common_line(const zk_join_t *join, const char *answer, const char *key,
                               const char *default_value)
{
    const char *value = zk_ask_line(answer, apr_pstrcat(join->pool, key, "=", NULL), join->pool);

    if (value == NULL || *value == '\0')
        value = zk_instance_value(join->instance, key);
    return apr_pstrcat(join->pool, key, "=", value != NULL ? value : default_value, "\n", NULL);
}

/* Does the ensemble's list give this server's port for clients? */
static bool is_port_listed(const zk_join_t *join)
{
    const zk_server_list_t *list = join->remote != NULL ? join->remote->servers : NULL; /* none without a quorum */
    const zk_member_t *member = list != NULL ? zk_server_list_find(list, join->self.sid) : NULL;

    return !join->self.omits_ports && (member == NULL || member->client_port > 0);
}

/* The lines of zoo.cfg that make this server a member of the ensemble that LIST_LINES list. */
static const char *config_lines(const zk_join_t *join, const char *list_lines, const char *digest)
{
    const char *answer = join->remote != NULL ? zk_join_read_settings(join) : NULL;
    const char *client_host = join->self.client_host;
    bool has_port = join->self.client_port >= 0;
    bool ran_alone = join->remote == NULL && join->instance->survey.config->entries->nelts > 0;
    /* A server that ran alone keeps its tickTime, which is 3000 if its file has none. */
    const char *tick_ms = ran_alone ? "3000" : "2000";
    const char *text =
        apr_pstrcat(join->pool, "dataDir=", zk_properties_escape(join->data_dir, join->pool), "\n",
                    common_line(join, answer, "tickTime", tick_ms),
                    common_line(join, answer, "initLimit", "10"),
                    common_line(join, answer, "syncLimit", "5"), NULL);

    if (has_port && (zk_instance_value(join->instance, "clientPort") != NULL || !is_port_listed(join)))
        text = apr_psprintf(join->pool, "%sclientPort=%d\n", text, join->self.client_port);
    if (has_port && (zk_instance_value(join->instance, "clientPortAddress") != NULL ||
                     (client_host != NULL && !is_port_listed(join))))
        text =
            apr_pstrcat(join->pool, text,
                        "clientPortAddress=", client_host != NULL ? client_host : "", "\n", NULL);
    if (strchr(list_lines, '|') != NULL) /* without this such a list is refused */
        text = apr_pstrcat(join->pool, text, "multiAddress.enabled=true\n", NULL);
    if (digest != NULL)
        text = apr_pstrcat(join->pool, text, "DigestAuthenticationProvider.superDigest=", digest,
                           "\n", NULL);
    return apr_pstrcat(join->pool, text, "reconfigEnabled=true\nstandaloneEnabled=false\n",
                       list_lines, NULL);
}

/* Print each value of this server's file that the block, which has been written, overrides with the ensemble's. */
static void tell_overridden(const zk_join_t *join)
{
    static const char *const keys[] = {"tickTime", "initLimit", "syncLimit",
                                       "DigestAuthenticationProvider.superDigest"};
    const zk_instance_t *written = zk_instance_at(join->instance->config_file, join->pool);

    for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++) {
        const char *before = zk_instance_value(join->instance, keys[i]);
        const char *after = zk_instance_value(written, keys[i]);
        bool may_show = zk_config_may_show(keys[i]);

        if (before != NULL && after != NULL && strcmp(before, after) != 0)
            zk_join_say(join,
                        "the ensemble's %s=%s overrides this server's %s; to keep that, move its "
                        "line to the end of the file and restart",
                        keys[i], may_show ? after : "***", may_show ? before : "own");
    }
}

/* Without a start, the files do not show which account will run the server. */
static void tell_owner(const zk_join_t *join)
{
    const char *file = join->instance->config_file;

    if (join->plan->no_start && !plat_rights_are_ours() && !plat_file_is_public(file, join->pool))
        zk_join_say(join, "%s has a password hash, so only its owner and group can read it. If the server runs under "
                          "another account, make that account the owner", file);
}

bool zk_join_write_files(zk_join_t *join, const char *list_lines, const char *digest)
{
    zk_note_t note = {""};

    if (zk_joiner_save(&join->self, join->data_dir, join->pool, &note) != APR_SUCCESS ||
        zk_member_write_config(join->instance->config_file, config_lines(join, list_lines, digest),
                               join->data_dir, join->pool, &note) != APR_SUCCESS)
        return zk_join_refuse(join, "%s", note.text);
    zk_join_say(join, "wrote %s and %s/myid", join->instance->config_file, join->data_dir);
    if (digest != NULL)
        tell_owner(join);
    tell_overridden(join);
    return true;
}

const char *zk_join_list_with_self(const zk_join_t *join, const zk_server_list_t *list)
{
    const char *lines = zk_member_list_lines(list, join->pool);

    if (zk_server_list_find(list, join->self.sid) != NULL)
        return lines;
    return apr_psprintf(join->pool, "%sserver.%" APR_INT64_T_FMT "=%s\n", lines,
                        (apr_int64_t)join->self.sid, zk_joiner_line(&join->self, true, join->pool));
}
