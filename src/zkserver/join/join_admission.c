/* join_admission.c -- rejects a new ensemble that any host could join, and prints how to require certificates.
 *
 * A host that is admitted at the quorum port gets the whole tree, regardless of ACLs.  The settings are read as text,
 * because the configuration may be missing or incomplete until `join` has written it. */
#include "zkserver/join/join_internal.h"

#include <string.h>
#include <apr_strings.h>

#include "base/decode.h"
#include "base/file.h"
#include "base/host.h"
#include "base/value.h"
#include "zkserver/files.h"
#include "zkserver/join/own_address.h"
#include "zkserver/join/shell_line.h"

/* Beside zoo.cfg.  It has its own CA, because each server certificate of the quorum's CA grants the whole tree. */
#define CERTIFICATES_DIR "quorum-tls"

/* ---- who is admitted ---- */

static bool is_true(const zk_config_t *config, const char *key)
{
    const char *text = zk_config_text(config, key);

    return text != NULL && zk_value_same_word(text, "true");
}

/* Any other hostname may resolve to a public address, even if it does not today. */
static bool is_loopback(const char *host)
{
    return zk_value_same_word(host, "localhost") || (zk_host_is_numeric(host) && zk_own_address_is_loopback(host));
}

static bool is_certificate_optional(const zk_config_t *config)
{
    const char *text = zk_config_text(config, "ssl.quorum.clientAuth");

    return text != NULL && !zk_value_same_word(text, "need");
}

/* Why CONFIG admits a server without credentials; NULL if it does not. */
static const char *find_opening(const zk_config_t *config)
{
    if (is_true(config, "quorum.auth.serverRequireSasl"))
        return NULL;
    if (is_true(config, "portUnification"))
        return "portUnification=true accepts servers without TLS";
    if (is_true(config, "sslQuorum"))
        return is_certificate_optional(config) ? "ssl.quorum.clientAuth accepts servers without a certificate" : NULL;
    if (is_true(config, "quorum.auth.enableSasl"))
        return "SASL between servers is optional without quorum.auth.serverRequireSasl=true";
    return "neither TLS nor SASL is required between servers";
}

/* ---- how to require certificates ---- */

/* The settings (const char *) that make CONFIG require certificates, apart from the key store and the trust store. */
static apr_array_header_t *list_switches(const zk_config_t *config, apr_pool_t *pool)
{
    apr_array_header_t *lines = apr_array_make(pool, 5, sizeof(const char *));

    if (!is_true(config, "sslQuorum"))
        APR_ARRAY_PUSH(lines, const char *) = "sslQuorum=true";
    if (is_true(config, "portUnification"))
        APR_ARRAY_PUSH(lines, const char *) = "portUnification=false";
    if (is_certificate_optional(config))
        APR_ARRAY_PUSH(lines, const char *) = "ssl.quorum.clientAuth=need";
    return lines;
}

static void print_edit(const zk_join_t *join, const char *file, const apr_array_header_t *lines)
{
    (void)zk_join_refuse(join, "To require certificates, edit %s so that it has these settings, and run this command "
                               "again:", file);
    for (int i = 0; i < lines->nelts; i++)
        (void)zk_join_refuse(join, "    %s", APR_ARRAY_IDX(lines, i, const char *));
}

/* The command that creates the certificate for HOST in DIR, for the account of the server. */
static const char *create_command(const zk_join_t *join, const char *dir, const char *host)
{
    apr_pool_t *pool = join->pool;
    const char *word = zk_shell_word(dir, pool);
    const char *sudo = zk_shell_sudo(pool);
    const char *account = zk_shell_foreign_owner(join->data_dir, pool);
    const char *command = apr_psprintf(pool, "%s%s certs create %s --server %s", sudo, zk_shell_zktool(pool), word,
                                       zk_shell_word(host, pool));

    if (account == NULL) /* a package has no data directory before its first start */
        account = zk_shell_foreign_owner(zk_verb_directory_of(dir, pool), pool);
    return account == NULL ? command
                           : apr_psprintf(pool, "%s && %schown -R %s %s", command, sudo, zk_shell_word(account, pool),
                                          word);
}

/* The file in DIR that `zktool certs create` writes for HOST. */
static const char *find_key_store(const char *dir, const char *host, apr_pool_t *pool)
{
    char *name = apr_pstrdup(pool, host);

    for (char *colon; (colon = strchr(name, ':')) != NULL;)
        *colon = '_';
    return zk_verb_absolute(apr_pstrcat(pool, dir, "/", name, ".pem", NULL), pool);
}

static void push_path(apr_array_header_t *lines, const char *key, const char *path)
{
    const char *line = apr_pstrcat(lines->pool, key, "=", zk_properties_escape(path, lines->pool), NULL);

    APR_ARRAY_PUSH(lines, const char *) = line;
}

/* Print the commands that create a certificate, and add it and LINES to FILE. */
static void print_setup(const zk_join_t *join, const char *file, apr_array_header_t *lines)
{
    apr_pool_t *pool = join->pool;
    zk_str_t text = join->instance->survey.config->text;
    const char *host = apr_pstrmemdup(pool, join->self.host, strcspn(join->self.host, "%")); /* no IPv6 zone */
    const char *dir =
        zk_verb_absolute(apr_pstrcat(pool, zk_verb_directory_of(file, pool), "/" CERTIFICATES_DIR, NULL), pool);
    const char *key_store = find_key_store(dir, host, pool);
    bool can_append = zk_encoding_of(text.data, zk_str_size(text)) != ZK_ENCODING_UTF16;
    bool must_create = !zk_file_exists(key_store, pool);

    push_path(lines, "ssl.quorum.keyStore.location", key_store);
    push_path(lines, "ssl.quorum.trustStore.location", zk_verb_absolute(apr_pstrcat(pool, dir, "/ca.pem", NULL), pool));
    if (must_create || can_append)
        (void)zk_join_refuse(join, "To set up certificates, run the following%s%s:", zk_shell_place(),
                             can_append ? ", and then this command again" : "");
    if (must_create)
        (void)zk_join_refuse(join, "    %s", create_command(join, dir, host));
    if (can_append)
        (void)zk_join_refuse(join, "    %s", zk_shell_append(file, lines, pool));
    else
        print_edit(join, file, lines);
    (void)zk_join_refuse(join, "Before another server joins, it needs these settings too, with ca.pem and its own "
                               "certificate: repeat `zktool certs create` here with its address. See tls.md.");
}

bool zk_join_check_admission(const zk_join_t *join)
{
    zk_config_t *config = zk_verb_define(join->verbs, join->words);
    const char *file = zk_verb_absolute(join->instance->config_file, join->pool);
    const char *opening;
    bool listens_everywhere;

    config->entries = join->instance->survey.config->entries;
    opening = find_opening(config);
    listens_everywhere = is_true(config, "quorumListenOnAllIPs");
    if (opening == NULL || join->plan->trusts_network || (is_loopback(join->self.host) && !listens_everywhere))
        return true;
    (void)zk_join_refuse(join,
                         "any host that reaches ports %d and %d of %s could join this ensemble and read all its data, "
                         "because %s. Nothing was changed.",
                         join->self.quorum_port, join->self.election_port,
                         listens_everywhere ? "this machine (quorumListenOnAllIPs=true)" : join->self.host, opening);
    if (zk_config_text(config, "ssl.quorum.keyStore.location") != NULL)
        print_edit(join, file, list_switches(config, join->pool));
    else
        print_setup(join, file, list_switches(config, join->pool));
    return zk_join_refuse(join, "Alternatively, require SASL between servers (sasl.md), or add --trusted-network if "
                                "only trusted hosts can reach these ports.");
}
