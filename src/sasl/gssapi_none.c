/* gssapi_none.c -- refuses Kerberos, and its rules, in builds without its library. */
#include "sasl/kerberos.h"
#include "sasl/mechanism.h"
#include "sasl/rules.h"

static const char no_kerberos[] = "this build has no Kerberos; packages for Linux and Windows have "
                                  "it, and builds from source with libkrb5-dev";

static bool can(zk_note_t *note)
{
    (void)zk_note(note, ZK_E_UNSUPPORTED, "%s", no_kerberos);
    return false;
}

/* The functions that acceptor.c calls after `can` are never reached. */
const zk_sasl_mechanism_t zk_sasl_mechanism_gssapi = {.name = ZK_SASL_GSSAPI, .can = can};

bool zk_sasl_kerberos_is_by_account(void)
{
    return false;
}

const char *zk_sasl_default_realm(apr_pool_t *pool)
{
    (void)pool;
    return "";
}

apr_status_t zk_sasl_rules_create(zk_sasl_rules_t **rules, const zk_sasl_rules_settings_t *settings,
                                  apr_pool_t *pool, zk_note_t *note)
{
    (void)settings;
    (void)pool;
    *rules = NULL;
    return zk_note(note, ZK_E_UNSUPPORTED, "%s", no_kerberos);
}

apr_status_t zk_sasl_rules_apply(const zk_sasl_rules_t *rules, const char **identity,
                                 const char *principal, apr_pool_t *pool, zk_note_t *note)
{
    (void)rules;
    (void)principal;
    (void)pool;
    *identity = NULL;
    return zk_note(note, ZK_E_UNSUPPORTED, "%s", no_kerberos);
}
