/* reload.c -- `reload`: checks the configuration of a running server, and asks the server to apply it. */
#include "zkserver/verbs_internal.h"

#include <inttypes.h>

#include "base/plat_reload.h"

static apr_status_t signal_server(const zk_instance_t *instance, zk_note_t *note)
{
    int64_t pid = zk_instance_server(instance);
    apr_status_t rv;

    if (pid == 0)
        return zk_note(note, ZK_E_USAGE, "no running server was found; run this as root or as the server's user");
    rv = plat_process_reload(pid);
    return rv == APR_SUCCESS ? rv : zk_note(note, rv, "cannot signal process %" PRId64, pid);
}

int zk_verb_reload(zk_verbs_t *verbs, const zk_verb_arguments_t *words, const zk_instance_t *instance)
{
    zk_note_t note = {""};
    zk_config_t *config;
    apr_status_t rv = zk_verb_load(&config, verbs, words, instance, &note);

    zk_config_print_warnings(config, verbs->err);
    if (rv == APR_SUCCESS)
        rv = words->service != NULL ? plat_service_reload(words->service, &note) : signal_server(instance, &note);
    if (rv != APR_SUCCESS) {
        fprintf(verbs->err, "Not reloaded: %s\n", note.text);
        return ZK_VERB_FAILED;
    }
    fputs("Reload requested. The server logs which changes it applied, and which require a restart.\n", verbs->out);
    return ZK_VERB_OK;
}
