/* client.c -- reads the properties of ZooKeeper's client, and refuses those that protect and would have no effect.
 *
 * Facts: upstream ZKClientConfig.java, ZKConfig.java; Kafka's configuration of brokers, keys zookeeper.ssl.*. */
#include "config/client.h"

#include <string.h>
#include <apr_strings.h>

#include "base/properties.h"
#include "base/value.h"
#include "config/config.h"
#include "config/java_options.h"
#include "transport/family.h"

#define SECURE "zookeeper.client.secure"
#define SSL "zookeeper.ssl."
#define KAFKA_VERIFIES SSL "endpoint.identification.algorithm"

typedef struct property {
    const char *name; /* ZooKeeper's */
    const char *value;
    const char *place; /* where it is, with its name as written */
    bool is_own;       /* only clients read that place */
} property_t;

/* The properties for TLS, which are found in any letter case, and Kafka's names for them. */
static const struct {
    const char *name;
    const char *kafka;
    bool is_switch;
} tls_names[] = {
    {SECURE, SSL "client.enable", true},
    {SSL "keyStore.location", NULL, false},
    {SSL "keyStore.type", NULL, false},
    {SSL "keyStore.password", NULL, false},
    {SSL "keyStore.passwordPath", NULL, false},
    {SSL "client.keyStore.location", NULL, false},
    {SSL "client.keyStore.type", NULL, false},
    {SSL "client.keyStore.password", NULL, false},
    {SSL "client.keyStore.passwordPath", NULL, false},
    {SSL "trustStore.location", NULL, false},
    {SSL "trustStore.type", NULL, false},
    {SSL "trustStore.password", NULL, false},
    {SSL "trustStore.passwordPath", NULL, false},
    {SSL "protocol", NULL, false},
    {SSL "enabledProtocols", SSL "enabled.protocols", false},
    {SSL "ciphersuites", SSL "cipher.suites", false},
    {SSL "hostnameVerification", KAFKA_VERIFIES, true},
    {SSL "crl", SSL "crl.enable", true},
    {SSL "ocsp", SSL "ocsp.enable", true},
};

/* Properties that change the behaviour of upstream's client but have no effect here; a switch only when it is true. */
static const struct {
    const char *key;
    bool is_switch;
    const char *why;
} without_effect[] = {
    {"zookeeper.request.timeout", false,
     "requests time out only with the session (-timeout)"},
    {"zookeeper.disableAutoWatchReset", true, "watches are always set again after a reconnect"},
};

/* The row of tls_names for NAME; -1 without one. */
static int find_tls_name(const char *name)
{
    for (int i = 0; i < (int)(sizeof(tls_names) / sizeof(tls_names[0])); i++)
        if (zk_value_same_word(name, tls_names[i].name) ||
            (tls_names[i].kafka != NULL && zk_value_same_word(name, tls_names[i].kafka)))
            return i;
    return -1;
}

/* ---- reading ---- */

/* Add NAME=VALUE, which is in SOURCE.  False for a size that cannot be used. */
static bool add(zk_client_config_t *config, const char *name, const char *value, const char *source,
                bool is_own, apr_pool_t *pool)
{
    int row = find_tls_name(name);
    property_t property = {row >= 0 ? tls_names[row].name : name, value,
                           apr_pstrcat(pool, source, ": ", name, NULL), is_own};
    int64_t bytes;

    if (zk_value_same_word(name, KAFKA_VERIFIES) && zk_value_same_word(value, "https"))
        property.value = "true";
    if (config->properties == NULL)
        config->properties = apr_array_make(pool, 16, sizeof(property_t));
    APR_ARRAY_PUSH(config->properties, property_t) = property;
    if (strcmp(name, "jute.maxbuffer") != 0)
        return true;
    if (!zk_value_decode_int(value, &bytes, 1, INT32_MAX))
        return false;
    config->frame_bytes_max = (int32_t)bytes;
    return true;
}

void zk_client_config_define(zk_client_config_t *config, const char *name, const char *value,
                             apr_pool_t *pool)
{
    (void)add(config, name, value, "-D", true, pool);
}

bool zk_client_config_read_environment(zk_client_config_t *config, apr_pool_t *pool,
                                       zk_note_t *note)
{
    apr_array_header_t *options = apr_array_make(pool, 8, sizeof(zk_java_option_t));

    if (zk_java_options_read(options, ZK_JAVA_CLIENT, note) != APR_SUCCESS)
        return false;
    for (int i = 0; i < options->nelts; i++) {
        const zk_java_option_t *option = &APR_ARRAY_IDX(options, i, zk_java_option_t);

        if (option->name != NULL) /* as in Java, a bad number is ignored */
            (void)add(config, option->name, option->value, option->variable,
                      strcmp(option->variable, "CLIENT_JVMFLAGS") == 0 ||
                          strcmp(option->variable, ZK_JAVA_COMMAND_LINE) == 0,
                      pool);
    }
    return true;
}

static void complain_of(const char *source, const zk_property_t *entry, zk_buffer_t *complaints)
{
    for (size_t i = 0; i < sizeof(without_effect) / sizeof(without_effect[0]); i++)
        if (strcmp(entry->key, without_effect[i].key) == 0 &&
            (!without_effect[i].is_switch || zk_value_same_word(entry->value, "true")))
            zk_buffer_printf(complaints, "note: %s: %s has no effect: %s\n", source, entry->key,
                             without_effect[i].why);
}

bool zk_client_config_read_file(zk_client_config_t *config, const char *name,
                                zk_buffer_t *complaints, apr_pool_t *pool, zk_note_t *note)
{
    apr_array_header_t *entries = NULL;
    char *text = NULL;
    size_t size = 0;
    apr_status_t rv = zk_config_read_whole(name, &text, &size, pool, note);

    if (rv == APR_SUCCESS)
        rv = zk_properties_parse(&entries, text, size, pool, note);
    if (rv != APR_SUCCESS) {
        zk_note_prefix(note, rv, "-client-configuration");
        return false;
    }
    for (int i = 0; i < entries->nelts; i++) {
        const zk_property_t *entry = &APR_ARRAY_IDX(entries, i, zk_property_t);
        const char *source = apr_psprintf(pool, "%s line %d", name, entry->line);

        complain_of(source, entry, complaints);
        if (!add(config, entry->key, entry->value, source, true, pool)) {
            zk_note(note, APR_SUCCESS, "%s: jute.maxbuffer must be a number from 1 to %d", source,
                    INT32_MAX);
            return false;
        }
    }
    return true;
}

static int count_of(const zk_client_config_t *config)
{
    return config->properties != NULL ? config->properties->nelts : 0;
}

static const property_t *find(const zk_client_config_t *config, const char *name)
{
    for (int i = count_of(config) - 1; i >= 0; i--)
        if (strcmp(APR_ARRAY_IDX(config->properties, i, property_t).name, name) == 0)
            return &APR_ARRAY_IDX(config->properties, i, property_t);
    return NULL;
}

const char *zk_client_config_property(const zk_client_config_t *config, const char *name)
{
    const property_t *property = find(config, name);

    return property != NULL ? property->value : NULL;
}

bool zk_client_config_is_true(const zk_client_config_t *config, const char *name, bool standard)
{
    const char *value = zk_client_config_property(config, name);

    return value != NULL ? zk_value_same_word(value, "true") : standard;
}

/* ---- checking ---- */

/* Is the switch NAME true, off or not set?  Else NOTE says so. */
static bool check_switch(const zk_client_config_t *config, const char *name, apr_pool_t *pool,
                         zk_note_t *note)
{
    const property_t *property = find(config, name);

    if (property == NULL || zk_value_same_word(property->value, "true") ||
        zk_java_value_declines(property->value, pool))
        return true;
    zk_note(note, APR_SUCCESS,
            "%s is neither %s: write it without quotes, and a comment on a line of its own",
            property->place,
            strstr(property->place, KAFKA_VERIFIES) != NULL ? "HTTPS nor empty" : "true nor false");
    return false;
}

static bool is_for_tls(const property_t *property)
{
    return property->is_own && strncmp(property->name, SSL, strlen(SSL)) == 0;
}

/* Check the properties of a connection for which TLS is neither turned on nor off. */
static bool check_plain(const zk_client_config_t *config, zk_buffer_t *complaints, apr_pool_t *pool,
                        zk_note_t *note)
{
    const property_t *idle = NULL;

    for (int i = 0; i < count_of(config); i++) {
        const property_t *property = &APR_ARRAY_IDX(config->properties, i, property_t);
        const char *all = apr_pstrcat(pool, property->name, "=", property->value, NULL);
        const char *at = strstr(all, "client.secure");

        if (at == NULL)
            at = strstr(all, "ssl.client.enable");
        if (at != NULL && (at = strchr(at, '=')) != NULL && !zk_java_value_declines(at + 1, pool)) {
            zk_note(note, APR_SUCCESS,
                    "%s has no effect, and the connection would be without TLS: write " SECURE
                    "=true",
                    property->place);
            return false;
        }
        if (idle == NULL && is_for_tls(property))
            idle = property;
    }
    if (idle != NULL)
        zk_buffer_printf(complaints,
                         "note: connecting without TLS: %s has no effect without " SECURE "=true\n",
                         idle->place);
    return true;
}

static bool check_secure(const zk_client_config_t *config, zk_buffer_t *complaints,
                         apr_pool_t *pool, zk_note_t *note)
{
    const property_t *supplier = find(config, SSL "context.supplier.class");

    for (size_t i = 0; i < sizeof(tls_names) / sizeof(tls_names[0]); i++)
        if (tls_names[i].is_switch && !check_switch(config, tls_names[i].name, pool, note))
            return false;
    if (supplier != NULL && *supplier->value != '\0') {
        zk_note(note, APR_SUCCESS,
                "%s is a Java class, which cannot be loaded: name the certificates with " SSL
                "keyStore.location and " SSL "trustStore.location",
                supplier->place);
        return false;
    }
    for (int i = 0; i < count_of(config); i++) {
        const property_t *property = &APR_ARRAY_IDX(config->properties, i, property_t);

        if (is_for_tls(property) && find_tls_name(property->name) < 0)
            zk_buffer_printf(complaints, "note: %s has no effect on a client\n", property->place);
    }
    return true;
}

bool zk_client_config_check(const zk_client_config_t *config, bool *uses_tls,
                            zk_buffer_t *complaints, apr_pool_t *pool, zk_note_t *note)
{
    const property_t *secure = find(config, SECURE);

    /* Without either property, a command of zkserver keeps the families of its server. */
    if (find(config, ZK_PREFER_IPV4_STACK) != NULL || find(config, ZK_PREFER_IPV6_ADDRESSES) != NULL)
        zk_families_select(zk_client_config_is_true(config, ZK_PREFER_IPV4_STACK, false),
                           zk_client_config_property(config, ZK_PREFER_IPV6_ADDRESSES));
    if (!check_switch(config, SECURE, pool, note) ||
        !check_switch(config, "zookeeper.sasl.client", pool, note))
        return false;
    *uses_tls = *uses_tls || zk_client_config_is_true(config, SECURE, false);
    if (*uses_tls)
        return check_secure(config, complaints, pool, note);
    if (secure != NULL && *secure->value == '\0')
        zk_buffer_printf(complaints, "note: connecting without TLS: %s is empty\n", secure->place);
    return secure != NULL || check_plain(config, complaints, pool, note);
}
