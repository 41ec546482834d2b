/* gssapi_mit.c -- accepts Kerberos tickets with MIT's library, and a key of ours from a key table.
 *
 * The library is called directly, because Cyrus SASL has one key table for the whole process, and leaves out the realm
 * of some names. */
#include <errno.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>
#include <apr_strings.h>
#include <gssapi/gssapi_ext.h>
#include <gssapi/gssapi_krb5.h>
#include <krb5.h>
#include <profile.h>

#include "sasl/gssapi.h"
#include "sasl/kerberos.h"

struct zk_gssapi {
    gss_ctx_id_t handle;
    gss_name_t client;
};

/* ---- failures ---- */

/* Put what STATUS of type TYPE means into NOTE, after SENTENCE. */
static apr_status_t fail(zk_note_t *note, const char *sentence, OM_uint32 major, OM_uint32 minor)
{
    gss_buffer_desc text = GSS_C_EMPTY_BUFFER;
    bool has_minor = minor != 0;
    OM_uint32 ignored, more = 0;

    if (gss_display_status(&ignored, has_minor ? minor : major,
                           has_minor ? GSS_C_MECH_CODE : GSS_C_GSS_CODE, GSS_C_NO_OID, &more,
                           &text) != GSS_S_COMPLETE)
        return zk_note(note, ZK_E_CONFIG, "%s", sentence);
    (void)zk_note(note, ZK_E_CONFIG, "%s: %.*s", sentence, (int)text.length,
                  (const char *)text.value);
    gss_release_buffer(&ignored, &text);
    return ZK_E_CONFIG;
}

/* ---- our key ---- */

static apr_status_t release_key(void *key)
{
    gss_cred_id_t credential = key;
    OM_uint32 ignored;

    gss_release_cred(&ignored, &credential);
    return APR_SUCCESS;
}

/* Does the environment or krb5.conf name a replay cache? */
static bool is_cache_configured(void)
{
    bool is_configured = getenv("KRB5RCACHENAME") != NULL || getenv("KRB5RCACHETYPE") != NULL;
    const char *dir = getenv("KRB5RCACHEDIR");
    krb5_context context;
    profile_t profile;
    char *name = NULL;

    if (is_configured || (dir != NULL && access(dir, W_OK | X_OK) == 0))
        return true;
    if (krb5_init_context(&context) != 0)
        return false;
    if (krb5_get_profile(context, &profile) == 0) {
        (void)profile_get_string(profile, "libdefaults", "default_rcache_name", NULL, NULL, &name);
        is_configured = name != NULL;
        profile_release_string(name);
        profile_release(profile);
    }
    krb5_free_context(context);
    return is_configured;
}

/* The library opens its cache by name.  All acceptors share this file, so a reload forgets no authenticator. */
static char memory_path[32];

static void create_memory_file(void)
{
#ifdef MFD_CLOEXEC
    int descriptor = memfd_create("kerberos-replay-cache", MFD_CLOEXEC);

    if (descriptor >= 0)
        snprintf(memory_path, sizeof(memory_path), "/proc/self/fd/%d", descriptor);
#endif
}

/* The path of the replay cache, or NULL to let the library choose.  Its default is the last resort: it has a
 * predictable name in a shared directory, where another account can create it first. */
static const char *choose_cache(zk_sasl_acceptor_t *acceptor)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    const char *dir = acceptor->cache_dir; /* the server may not have created it yet */

    if (is_cache_configured())
        return NULL;
    (void)pthread_once(&once, create_memory_file);
    if (access(memory_path, R_OK | W_OK) == 0)
        return memory_path;
    /* One for each account, because a run as root may leave its own. */
    if (dir != NULL && (access(dir, W_OK | X_OK) == 0 || errno == ENOENT))
        acceptor->cache_path = apr_psprintf(acceptor->pool, "%s/kerberos-%lu.rcache", dir, (unsigned long)geteuid());
    return acceptor->cache_path;
}

/* Tell the library in STORE, which has room for both, where our key and that cache are. */
static void name_files(gss_key_value_set_desc *store, zk_sasl_acceptor_t *acceptor)
{
    const char *cache = choose_cache(acceptor);

    if (acceptor->credentials->key_table != NULL)
        store->elements[store->count++] =
            (gss_key_value_element_desc){"keytab", acceptor->credentials->key_table};
    if (cache != NULL)
        store->elements[store->count++] =
            (gss_key_value_element_desc){"rcache", apr_pstrcat(acceptor->pool, "file2:", cache, NULL)};
}

/* Find the key of our principal; "*" or none means any key of the table. */
apr_status_t zk_gssapi_prepare(zk_sasl_acceptor_t *acceptor, zk_note_t *note)
{
    const zk_sasl_credentials_t *ours = acceptor->credentials;
    const char *principal = ours->principal;
    gss_key_value_element_desc elements[2];
    gss_key_value_set_desc store = {0, elements};
    gss_OID_set_desc kerberos = {1, (gss_OID)gss_mech_krb5};
    gss_name_t name = GSS_C_NO_NAME;
    gss_cred_id_t key = GSS_C_NO_CREDENTIAL;
    OM_uint32 major = GSS_S_COMPLETE;
    OM_uint32 minor = 0;
    OM_uint32 ignored;

    name_files(&store, acceptor);
    if (principal != NULL && strcmp(principal, "*") != 0) {
        gss_buffer_desc text = {strlen(principal), apr_pstrdup(acceptor->pool, principal)};

        major = gss_import_name(&minor, &text, (gss_OID)GSS_KRB5_NT_PRINCIPAL_NAME, &name);
    }
    if (major == GSS_S_COMPLETE)
        major = gss_acquire_cred_from(&minor, name, GSS_C_INDEFINITE, &kerberos, GSS_C_ACCEPT,
                                      &store, &key, NULL, NULL);
    if (name != GSS_C_NO_NAME)
        gss_release_name(&ignored, &name);
    if (major != GSS_S_COMPLETE) {
        const char *table = ours->key_table != NULL ? ours->key_table : "the system's default one";

        return fail(
            note,
            apr_psprintf(acceptor->pool,
                         "no key for the principal '%s' in the key table %s (option 'keyTab'); "
                         "klist -k shows what it has",
                         principal != NULL ? principal : "*", table),
            major, minor);
    }
    acceptor->shared = key;
    apr_pool_cleanup_register(acceptor->pool, key, release_key, apr_pool_cleanup_null);
    return APR_SUCCESS;
}

/* ---- one login ---- */

zk_gssapi_t *zk_gssapi_create(void)
{
    zk_gssapi_t *context = zk_malloc(sizeof(*context));

    *context = (zk_gssapi_t){GSS_C_NO_CONTEXT, GSS_C_NO_NAME};
    return context;
}

void zk_gssapi_destroy(zk_gssapi_t *context)
{
    OM_uint32 ignored;

    if (context->handle != GSS_C_NO_CONTEXT)
        gss_delete_sec_context(&ignored, &context->handle, GSS_C_NO_BUFFER);
    if (context->client != GSS_C_NO_NAME)
        gss_release_name(&ignored, &context->client);
    zk_free(context);
}

static gss_buffer_desc buffer_of(zk_str_t token)
{
    gss_buffer_desc buffer = {zk_str_size(token), (void *)(uintptr_t)token.data};

    return buffer;
}

/* Append RESULT to OUT, and release it. */
static apr_status_t take(zk_buffer_t *out, gss_buffer_desc *result)
{
    OM_uint32 ignored;

    zk_buffer_append(out, result->value, result->length);
    gss_release_buffer(&ignored, result);
    return APR_SUCCESS;
}

apr_status_t zk_gssapi_accept(zk_gssapi_t *context, const zk_sasl_acceptor_t *acceptor,
                              zk_str_t received, zk_buffer_t *answer, bool *is_established,
                              zk_note_t *note)
{
    gss_buffer_desc input = buffer_of(received);
    gss_buffer_desc output = GSS_C_EMPTY_BUFFER;
    OM_uint32 flags = 0;
    OM_uint32 minor = 0;
    OM_uint32 major = gss_accept_sec_context(&minor, &context->handle, acceptor->shared, &input,
                                             GSS_C_NO_CHANNEL_BINDINGS, &context->client, NULL,
                                             &output, &flags, NULL, NULL);

    (void)take(answer, &output);
    if (GSS_ERROR(major))
        return fail(note, "the ticket is refused", major, minor);
    *is_established = (major & GSS_S_CONTINUE_NEEDED) == 0;
    if (*is_established && (flags & GSS_C_ANON_FLAG) != 0)
        return zk_note(note, ZK_E_MALFORMED, "the ticket is anonymous");
    return APR_SUCCESS;
}

apr_status_t zk_gssapi_wrap(zk_gssapi_t *context, zk_str_t plain, zk_buffer_t *wrapped,
                            zk_note_t *note)
{
    gss_buffer_desc input = buffer_of(plain);
    gss_buffer_desc output = GSS_C_EMPTY_BUFFER;
    OM_uint32 minor = 0;
    OM_uint32 major =
        gss_wrap(&minor, context->handle, 0, GSS_C_QOP_DEFAULT, &input, NULL, &output);

    return major == GSS_S_COMPLETE ? take(wrapped, &output) : fail(note, "gss_wrap", major, minor);
}

apr_status_t zk_gssapi_unwrap(zk_gssapi_t *context, zk_str_t wrapped, zk_buffer_t *plain,
                              zk_note_t *note)
{
    gss_buffer_desc input = buffer_of(wrapped);
    gss_buffer_desc output = GSS_C_EMPTY_BUFFER;
    OM_uint32 minor = 0;
    OM_uint32 major = gss_unwrap(&minor, context->handle, &input, &output, NULL, NULL);

    (void)take(plain, &output);
    return major == GSS_S_COMPLETE ? APR_SUCCESS : fail(note, "gss_unwrap", major, minor);
}

apr_status_t zk_gssapi_client(zk_gssapi_t *context, zk_buffer_t *principal, zk_note_t *note)
{
    gss_buffer_desc name = GSS_C_EMPTY_BUFFER;
    OM_uint32 minor = 0;
    OM_uint32 major = gss_display_name(&minor, context->client, &name, NULL);

    return major == GSS_S_COMPLETE ? take(principal, &name)
                                   : fail(note, "the ticket has no name", major, minor);
}

/* ---- the configuration ---- */

bool zk_sasl_kerberos_is_by_account(void)
{
    return false;
}

const char *zk_sasl_default_realm(apr_pool_t *pool)
{
    krb5_context context;
    char *realm = NULL;
    const char *copy = "";

    if (krb5_init_context(&context) != 0)
        return copy;
    if (krb5_get_default_realm(context, &realm) == 0) {
        copy = apr_pstrdup(pool, realm);
        krb5_free_default_realm(context, realm);
    }
    krb5_free_context(context);
    return copy;
}
