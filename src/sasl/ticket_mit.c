/* ticket_mit.c -- gets Kerberos tickets from a ticket cache or a keytab, through GSSAPI.
 *
 * Those of a keytab are kept in memory, one store for each principal and file, so that a client that connects again
 * asks the key distribution centre only when its ticket has expired. */
#include <string.h>
#include <apr_strings.h>
#include <gssapi/gssapi_ext.h>
#include <gssapi/gssapi_krb5.h>

#include "base/buffer.h"
#include "sasl/ticket.h"

/* The first of PLACES is the file that the user has named, and HOW says in what way it is used. */
static apr_status_t acquire(void **ticket, const char *principal, const gss_key_value_set_desc *places,
                            const char *how, zk_note_t *note)
{
    gss_buffer_desc text = {principal != NULL ? strlen(principal) : 0, (void *)(uintptr_t)principal};
    gss_buffer_desc why = GSS_C_EMPTY_BUFFER;
    gss_name_t name = GSS_C_NO_NAME;
    gss_cred_id_t credentials = GSS_C_NO_CREDENTIAL;
    OM_uint32 ignored, minor = 0, more = 0;
    OM_uint32 major = GSS_S_COMPLETE;

    if (principal != NULL)
        major = gss_import_name(&minor, &text, GSS_KRB5_NT_PRINCIPAL_NAME, &name);
    if (major == GSS_S_COMPLETE)
        major = gss_acquire_cred_from(&minor, name, GSS_C_INDEFINITE, GSS_C_NO_OID_SET, GSS_C_INITIATE, places,
                                      &credentials, NULL, NULL);
    gss_release_name(&ignored, &name);
    *ticket = credentials;
    if (major == GSS_S_COMPLETE)
        return APR_SUCCESS;
    (void)gss_display_status(&ignored, minor != 0 ? minor : major, minor != 0 ? GSS_C_MECH_CODE : GSS_C_GSS_CODE,
                             GSS_C_NO_OID, &more, &why);
    (void)zk_note(note, ZK_E_CONFIG, "no Kerberos ticket for '%s' %s '%s': %.*s", principal != NULL ? principal : "",
                  how, places->elements[0].value, (int)why.length, why.value != NULL ? (const char *)why.value : "");
    gss_release_buffer(&ignored, &why);
    return ZK_E_CONFIG;
}

static apr_status_t from_cache(void **ticket, const char *principal, const char *cache, zk_note_t *note)
{
    gss_key_value_element_desc place = {"ccache", cache};

    return acquire(ticket, principal, &(gss_key_value_set_desc){1, &place}, "in the ticket cache", note);
}

static apr_status_t from_key_table(void **ticket, const char *principal, const char *key_table, zk_note_t *note)
{
    zk_buffer_t store = ZK_BUFFER_INIT;
    gss_key_value_element_desc places[2] = {{"client_keytab", key_table}, {"ccache", NULL}};
    apr_status_t rv;

    zk_buffer_printf(&store, "MEMORY:paddock %s %s", principal != NULL ? principal : "", key_table);
    zk_buffer_append(&store, "", 1);
    places[1].value = (const char *)zk_buffer_bytes(&store);
    rv = acquire(ticket, principal, &(gss_key_value_set_desc){2, places}, "with the keys of", note);
    zk_buffer_free(&store);
    return rv;
}

apr_status_t zk_sasl_ticket_get(void **ticket, const char *principal, const char *cache, const char *key_table,
                                zk_note_t *note)
{
    zk_note_t unused = {""};

    if (key_table == NULL)
        return from_cache(ticket, principal, cache, note);
    if (cache != NULL && from_cache(ticket, principal, cache, &unused) == APR_SUCCESS)
        return APR_SUCCESS;
    return from_key_table(ticket, principal, key_table, note);
}

void zk_sasl_ticket_free(void *ticket)
{
    gss_cred_id_t credentials = ticket;
    OM_uint32 ignored;

    if (ticket != NULL)
        gss_release_cred(&ignored, &credentials);
}
