/* join_first.c -- `join --first`: makes this server the first of a new ensemble.
 *
 * A server that runs alone keeps its data and is restarted: only a server that was started as a
 * member of an ensemble takes others in. */
#include "zkserver/join/join_internal.h"

#include <string.h>
#include <apr_strings.h>

#include "base/file.h"
#include "base/plat_public.h"
#include "base/value.h"
#include "store/datadir.h"
#include "zkserver/join/credential.h"
#include "zkserver/service/service.h"

/* The digest of the superuser: that in zoo.cfg, else that of a credential; false without one. */
static bool find_super_digest(const zk_join_t *join, const char **digest)
{
    const char *credential = join->plan->credential;
    zk_note_t note = {""};
    bool is_unreadable = credential == NULL && zk_credential_find(&credential, join->plan->connection.auth_file,
                                                                  join->pool, &note) != APR_SUCCESS;

    *digest = zk_instance_value(join->instance, "DigestAuthenticationProvider.superDigest");
    if (*digest != NULL) {
        if (is_unreadable || (credential != NULL && strcmp(*digest, zk_credential_digest(credential, join->pool)) != 0))
            fputs("warning: the given password is ignored, because DigestAuthenticationProvider.superDigest is already "
                  "set. To change the superuser's password, change that setting\n", join->verbs->err);
        return true;
    }
    if (is_unreadable)
        return zk_join_refuse(join, "%s", note.text);
    if (credential == NULL && zk_credential_ask_new(&credential, join->pool, &note) != APR_SUCCESS)
        return zk_join_refuse(join, "%s", note.text);
    if (credential == NULL)
        return zk_join_refuse(
            join, "an ensemble needs a superuser, who may add servers: put `super:PASSWORD`, "
                  "with a password of your choice, into a file and name it with --auth FILE, "
                  "or into the environment as " ZK_CREDENTIAL_VARIABLE);
    *digest = zk_credential_digest(credential, join->pool);
    return true;
}

static int64_t read_own_id(const zk_join_t *join)
{
    const char *line;
    int64_t sid = 1;
    zk_note_t note;

    if (zk_config_read_line(apr_pstrcat(join->pool, join->data_dir, "/myid", NULL), &line,
                            join->pool, &note) == APR_SUCCESS)
        (void)zk_value_parse_int(zk_value_trim(line, join->pool), &sid, 0, INT64_MAX);
    return sid;
}

/* True if an earlier `join --first` has written CONFIG, and the server has not led since. */
static bool is_unfinished(const zk_config_t *config)
{
    return config->servers->count == 1 && config->servers->version == 0 && config->reconfig_enabled &&
           config->super_digest != NULL;
}

bool zk_join_first(zk_join_t *join)
{
    bool was_running = zk_instance_holds_lock(join->data_dir, join->pool);
    const char *files = apr_pstrcat(join->pool, join->data_dir, "/" ZK_STORE_VERSION_DIR, NULL);
    const char *digest;
    const char *line;
    zk_config_t *config;
    zk_note_t note = {""};

    if (zk_verb_load(&config, join->verbs, join->words, join->instance, &note) == APR_SUCCESS &&
        config->distributed && (was_running || !is_unfinished(config)))
        return zk_join_refuse(join, "%s makes this server a member of an ensemble already",
                              join->instance->config_file);
    if (zk_file_find(apr_pstrcat(join->pool, files, "/" ZK_STORE_NO_VOTE, NULL), join->pool, NULL) == APR_SUCCESS)
        return zk_join_refuse(join, ZK_STORE_NO_VOTE_HELP ", and run this command again", files);
    if (!zk_join_choose_place(join, !was_running))
        return false;
    if (zk_join_has_only_local_clients(join))
        return zk_join_refuse(join,
                              "no other machine could join, because %s has clientPortAddress=%s: remove that line, or "
                              "configure a secureClientPort",
                              join->instance->config_file, join->self.client_host);
    if (!zk_join_check_admission(join) || !find_super_digest(join, &digest))
        return false;
    if (was_running &&
        zk_service_run(join->verbs, join->words, join->instance, zk_verb_check_restart,
                       zk_verb_check_restart) != ZK_VERB_OK)
        return false;
    if (was_running && !zk_join_control(join, zk_verb_stop, zk_service_stop))
        return false;
    if (zk_instance_holds_lock(join->data_dir, join->pool))
        return zk_join_refuse(join,
                              "stop the server where it was started, and run this command again");
    join->self.sid = read_own_id(join);
    zk_join_choose_line(join, NULL);
    line = apr_psprintf(join->pool, "server.%" APR_INT64_T_FMT "=%s\n", (apr_int64_t)join->self.sid,
                        zk_joiner_line(&join->self, false, join->pool));
    if (!zk_join_write_files(join, line, digest) ||
        zk_joiner_delete(join->data_dir, join->pool, &note) != APR_SUCCESS)
        return false;
    if (join->plan->no_start) {
        if (!zk_join_install_service(join))
            return false;
        if (plat_file_is_public(join->instance->config_file, join->pool))
            fprintf(join->verbs->err, "warning: " ZK_CONFIG_PUBLIC_HASH "\n", join->instance->config_file);
        zk_join_say(join, "start the server now; others join it with `zkserver join %s`",
                    zk_join_address(join));
        return true;
    }
    if (!zk_join_start(join))
        return false;
    if (!zk_join_await(join, ZK_JOIN_ROLE_MS_MAX))
        return zk_join_refuse(join, "it does not serve; its log is %s",
                              join->instance->output_file);
    zk_join_tell_clients(join);
    zk_join_say(join, "others join it with `zkserver join %s`", zk_join_address(join));
    return true;
}
