/* pod_files.c -- writes the files of a pod's server: zoo.cfg, its list, myid and the key store. */
#include "zkserver/pod/pod.h"

#include <string.h>
#include <apr_strings.h>

#include "base/file.h"
#include "zkserver/files.h"
#include "zkserver/join/credential.h"

/* NULL if PATH cannot be read. */
static const char *read_text(const char *path, apr_pool_t *pool, zk_note_t *note)
{
    char *text = NULL;
    size_t size = 0;

    return zk_config_read_whole(path, &text, &size, pool, note) == APR_SUCCESS ? text : NULL;
}

/* Let PATH hold TEXT, durably, in one step, and for this user alone. */
static apr_status_t write_text(const char *path, const char *text, apr_pool_t *scratch, zk_note_t *note)
{
    const char *present = read_text(path, scratch, note);
    apr_status_t rv;

    if (present != NULL && strcmp(present, text) == 0)
        return APR_SUCCESS;
    rv = zk_verb_make_directory(zk_verb_directory_of(path, scratch), scratch, note);
    return rv == APR_SUCCESS ? zk_file_write(path, zk_str(text), ZK_FILE_PRIVATE, scratch, note) : rv;
}

apr_status_t zk_pod_write_list(const zk_pod_t *pod, const char **file, const char *servers, int64_t version,
                               apr_pool_t *pool, zk_note_t *note)
{
    *file = apr_psprintf(pool, "%s.dynamic.%" APR_UINT64_T_HEX_FMT, pod->config_file, (apr_uint64_t)version);
    return write_text(*file, servers, pool, note);
}

/* db.autocreate=false: servers with new volumes are never a quorum among themselves. */
apr_status_t zk_pod_write_config(const zk_pod_t *pod, const char *data_dir, const char *list_file,
                                 apr_pool_t *scratch, zk_note_t *note)
{
    const char *settings = read_text(pod->settings, scratch, note);
    const char *credential = NULL;
    apr_status_t rv = settings != NULL ? zk_credential_find(&credential, NULL, scratch, note) : ZK_E_CONFIG;

    if (rv == APR_SUCCESS)
        rv = write_text(apr_pstrcat(scratch, data_dir, "/myid", NULL),
                        apr_psprintf(scratch, "%d\n", (int)pod->ordinal + 1), scratch, note);
    if (rv != APR_SUCCESS)
        return rv;
    return write_text(pod->config_file,
                      apr_psprintf(scratch,
                                   "# Written at each start by `zkserver pod run`, from %s.\n%s\n\n"
                                   "reconfigEnabled=true\nstandaloneEnabled=false\ndb.autocreate=false\n"
                                   "DigestAuthenticationProvider.superDigest=%s\ndynamicConfigFile=%s\n",
                                   pod->settings, settings, zk_credential_digest(credential, scratch),
                                   zk_properties_escape(list_file, scratch)),
                      scratch, note);
}

apr_status_t zk_pod_write_key_store(const zk_pod_t *pod, apr_pool_t *scratch, zk_note_t *note)
{
    const char *store, *key, *certificate;

    if (pod->tls == NULL)
        return APR_SUCCESS;
    store = zk_instance_value(zk_instance_at(pod->settings, scratch), "ssl.keyStore.location");
    if (store == NULL)
        return zk_note(note, ZK_E_CONFIG, "PADDOCK_POD_TLS is set, and %s has no ssl.keyStore.location", pod->settings);
    key = read_text(apr_pstrcat(scratch, pod->tls, "/tls.key", NULL), scratch, note);
    certificate = key != NULL ? read_text(apr_pstrcat(scratch, pod->tls, "/tls.crt", NULL), scratch, note) : NULL;
    if (certificate == NULL)
        return ZK_E_CONFIG;
    return write_text(store, apr_pstrcat(scratch, key, "\n", certificate, NULL), scratch, note);
}
