/* jmx_exporter.c -- finds the agent of Prometheus's JMX exporter among the options for a JVM, and its port.
 *
 *     -javaagent:/opt/jmx_prometheus_javaagent.jar=[HOST:]PORT:FILE
 *
 * FILE is YAML.  It is only searched for the two switches that change every name, and for a protection of the port,
 * which then stays closed; a key that looks like one counts.
 *
 * Facts: Arguments.java and JmxCollector.java of prometheus/jmx_exporter. */
#include "config/config_internal.h"

#include <string.h>
#include <apr_lib.h>
#include <apr_strings.h>

#include "base/decode.h"

#define AGENT "-javaagent:"
#define DIGITS "0123456789"

/* People rename the jar, so a word of its usual name anywhere in the path is enough. */
static bool is_exporter(char *jar)
{
    for (char *at = jar; *at != '\0'; at++)
        *at = (char)apr_tolower(*at);
    return strstr(jar, "prometheus") != NULL || (strstr(jar, "jmx") != NULL && strstr(jar, "exporter") != NULL);
}

/* Read [HOST:]PORT: at the start of TEXT into EXPORTER; returns what follows, NULL if it is not there. */
static const char *read_address(zk_config_exporter_t *exporter, const char *text, apr_pool_t *pool)
{
    size_t size = strspn(text, DIGITS);
    int64_t port = 0;

    exporter->host = "0.0.0.0";
    if (text[size] != ':') {
        size_t brackets = *text == '[';

        size = strcspn(text + brackets, brackets > 0 ? "]" : ":");
        exporter->host = apr_pstrmemdup(pool, text + brackets, size);
        if (size == 0 || text[brackets + size] == '\0' || text[2 * brackets + size] != ':')
            return NULL;
        text += 2 * brackets + size + 1;
        size = strspn(text, DIGITS);
    }
    if (text[size] != ':' || !zk_value_parse_int(apr_pstrmemdup(pool, text, size), &port, 1, 65535))
        return NULL;
    exporter->port = (int32_t)port;
    return text + size + 1;
}

/* The value of KEY in LINE, up to the line's end; NULL: it has no such key. */
static const char *value_of(const char *line, const char *key)
{
    for (const char *at = strstr(line, key); at != NULL; at = strstr(at + 1, key)) {
        const char *after = at + strlen(key);

        after += strspn(after, "\"' \t");
        if (*after == ':')
            return after + 1 + strspn(after + 1, " \t");
    }
    return NULL;
}

static bool is_on(const char *line, const char *key, apr_pool_t *pool)
{
    const char *value = value_of(line, key);

    if (value == NULL)
        return false;
    value = apr_pstrmemdup(pool, value, strcspn(value, " \t,}"));
    return zk_value_same_word(value, "true") || zk_value_same_word(value, "yes") || zk_value_same_word(value, "on");
}

/* Take the switches of the YAML in TEXT; returns whether it protects the port. */
static bool read_yaml(zk_config_exporter_t *exporter, char *text, apr_pool_t *pool)
{
    bool is_in_server = false; /* outside it `ssl` is about JMX */
    char *state = NULL;

    for (const char *line = apr_strtok(text, "\r\n", &state); line != NULL; line = apr_strtok(NULL, "\r\n", &state)) {
        size_t indent = strspn(line, " \t");

        if (line[indent] == '#')
            continue;
        is_in_server = value_of(line, "httpServer") != NULL || (is_in_server && indent > 0);
        if (is_in_server && (value_of(line, "authentication") != NULL || value_of(line, "ssl") != NULL))
            return true;
        exporter->has_lower_names |= is_on(line, "lowercaseOutputName", pool);
        exporter->has_lower_labels |= is_on(line, "lowercaseOutputLabelNames", pool);
    }
    return false;
}

/* Apply the file PATH to EXPORTER; false, with the reason in NOTE, if its port has to stay closed. */
static bool read_file(zk_config_t *config, zk_config_exporter_t *exporter, const char *path, zk_note_t *note)
{
    char *bytes = NULL;
    const char *text;
    size_t size = 0;
    apr_status_t rv = zk_config_read_whole(path, &bytes, &size, config->pool, note);

    if (APR_STATUS_IS_ENOENT(rv)) {
        zk_config_say(config, ZK_LOG_WARN,
                      "The JMX exporter's file '%s' is missing: port %d has the names of the exporter's example for "
                      "ZooKeeper, without a password or TLS", path, (int)exporter->port);
        return true;
    }
    if (rv != APR_SUCCESS)
        return false;
    text = bytes;
    zk_decode_text(&text, &size, config->pool);
    if (read_yaml(exporter, apr_pstrmemdup(config->pool, text, size), config->pool)) {
        zk_note(note, APR_SUCCESS, "'%s' asks for a password or TLS (httpServer), which that port cannot have; "
                "metricsProvider.httpsPort has TLS", path);
        return false;
    }
    zk_config_say(config, ZK_LOG_INFO,
                  "The rules in the JMX exporter's file '%s' have no effect: port %d has the names of the exporter's "
                  "example for ZooKeeper", path, (int)exporter->port);
    return true;
}

bool zk_config_take_exporter(zk_config_t *config, const char *option)
{
    size_t size = strcspn(option, "=");
    zk_config_exporter_t exporter = {0};
    const char *path;
    zk_note_t note = {""};

    if (strncmp(option, AGENT, strlen(AGENT)) != 0 || !is_exporter(apr_pstrmemdup(config->pool, option, size)))
        return false;
    path = option[size] == '=' ? read_address(&exporter, option + size + 1, config->pool) : NULL;
    if (path == NULL)
        zk_note(&note, APR_SUCCESS, "it is not followed by =[HOST:]PORT:FILE, with a port from 1 to 65535");
    else if (config->exporter.port != 0)
        zk_note(&note, APR_SUCCESS, "an earlier one has port %d, and there is only one", (int)config->exporter.port);
    else if (read_file(config, &exporter, path, &note)) {
        config->exporter = exporter;
        return true;
    }
    zk_config_say(config, ZK_LOG_WARN, "No port is opened for the JMX exporter's agent %.*s: %s", (int)size, option,
                  note.text);
    return true;
}
