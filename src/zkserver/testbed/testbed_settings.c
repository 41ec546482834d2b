/* testbed_settings.c -- makes the configurations of `zkserver test` from its defaults and the user's settings.
 *
 * The environment is not read: JAVA_TOOL_OPTIONS and the like are meant for the test that starts the servers. */
#include "zkserver/testbed/testbed.h"

#include <string.h>
#include <apr_cstr.h>
#include <apr_fnmatch.h>
#include <apr_strings.h>

#include "base/file.h"
#include "transport/family.h"
#include "transport/reservation.h"
#include "zkserver/files.h"

#define HOST ZK_RESERVATION_HOST
#define KEY_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"
#define PROPERTY_WORD "-Dzookeeper."

enum {
    TICK_MS = 500,
    /* initLimit and syncLimit, so that a busy machine causes no election that the test has not asked for. */
    LIMIT_MS = 60000
};

/* As properties, so that both a setting and a -D override them. */
static const char *const default_properties[] = {
    PROPERTY_WORD "forceSync=no",      PROPERTY_WORD "preAllocSize=64",       PROPERTY_WORD "4lw.commands.whitelist=*",
    PROPERTY_WORD "leaderTimeoutMs=0", PROPERTY_WORD "leaderDiskTimeoutMs=0",
};

static const char own_data[] = "the data is temporary";
static const char own_ports[] = "the servers take free ports of " HOST;
static const char own_list[] = "the list of servers follows from their number";

static const struct {
    const char *pattern, *why;
} refused_keys[] = {
    {"dataDir", own_data},
    {"dataLogDir", own_data},
    {"pidFile", "the servers end with their parent"},
    {"secureClientPort", "only 0 is possible, which takes a free port"},
    {"metricsProvider.*", "the admin port has /metrics"},
    {"*Port", own_ports},
    {"*PortAddress", own_ports},
    {"admin.serverAddress", own_ports},
    {"quorumListenOnAllIPs", own_ports},
    {"server.[0-9]*", own_list},
    {"group.*", own_list},
    {"weight.*", own_list},
    {"peerType", own_list},
    {"dynamicConfigFile", own_list},
    {"oraclePath", own_list},
};

/* ---- the command line ---- */

static bool may_set(const char *key, zk_note_t *note)
{
    for (size_t i = 0; i < sizeof(refused_keys) / sizeof(refused_keys[0]); i++)
        if (apr_fnmatch(refused_keys[i].pattern, key, 0) == APR_SUCCESS) {
            zk_note(note, APR_SUCCESS, "'%s' cannot be set: %s", key, refused_keys[i].why);
            return false;
        }
    return true;
}

static bool read_setting(zk_testbed_t *bed, const char *word, zk_note_t *note)
{
    size_t length = strspn(word, KEY_CHARACTERS);
    const char *key = apr_pstrmemdup(bed->verbs->pool, word, length);

    if (strcmp(word, "secureClientPort=0") == 0) {
        bed->has_secure_port = true;
        return true;
    }
    if (length == 0 || word[length] != '=' || strpbrk(word, "\r\n") != NULL) {
        zk_note(note, APR_SUCCESS, "'%s' is not a setting: that is KEY=VALUE, as one line of zoo.cfg", key);
        return false;
    }
    APR_ARRAY_PUSH(bed->settings, zk_property_t) = (zk_property_t){.key = key, .value = word + length + 1};
    return may_set(key, note);
}

bool zk_testbed_read_settings(zk_testbed_t *bed, const zk_verb_arguments_t *words, zk_note_t *note)
{
    const zk_arguments_t *given = words->given;
    int first = given->count > 0 && strchr(given->words[0], '=') == NULL;
    int64_t count = 1;

    if (first > 0 && !zk_argument_read_number(&count, given->words[0], 1, ZK_TESTBED_SERVERS_MAX)) {
        zk_note(note, APR_SUCCESS, "'%s' is neither a number of servers from 1 to %d nor KEY=VALUE", given->words[0],
                ZK_TESTBED_SERVERS_MAX);
        return false;
    }
    bed->count = (int)count;
    bed->defines = words->defines;
    bed->settings = apr_array_make(bed->verbs->pool, given->count + 1, sizeof(zk_property_t));
    for (int i = first; i < given->count; i++)
        if (!read_setting(bed, given->words[i], note))
            return false;
    for (int i = 0; i < bed->defines->nelts; i++) {
        const char *key = apr_cstr_skip_prefix(APR_ARRAY_IDX(bed->defines, i, const char *), PROPERTY_WORD);

        if (key != NULL && !may_set(apr_pstrmemdup(bed->verbs->pool, key, strcspn(key, "=")), note))
            return false;
    }
    return true;
}

/* ---- the files ---- */

/* The line for KEY with VALUE, or "" if the user has set it. */
static const char *default_line(const zk_testbed_t *bed, const char *key, int64_t value, apr_pool_t *pool)
{
    return zk_instance_entry(bed->settings, key) != NULL
               ? ""
               : apr_psprintf(pool, "%s=%" APR_INT64_T_FMT "\n", key, (apr_int64_t)value);
}

/* What all servers have alike.  The user's lines come first, so that line N of a message is setting N. */
static const char *common_lines(const zk_testbed_t *bed, apr_pool_t *pool)
{
    const char *tick = zk_instance_entry(bed->settings, "tickTime");
    const char *standalone = zk_instance_entry(bed->settings, "standaloneEnabled");
    bool has_list = bed->count > 1 || (standalone != NULL && apr_cstr_casecmp(standalone, "false") == 0);
    const char *text = "";
    int64_t tick_ms = TICK_MS, ticks;

    if (tick != NULL && !zk_argument_read_number(&tick_ms, tick, 1, INT32_MAX))
        tick_ms = TICK_MS; /* loading will refuse it */
    ticks = LIMIT_MS / tick_ms + 2;
    for (int i = 0; i < bed->settings->nelts; i++) {
        const zk_property_t *setting = &APR_ARRAY_IDX(bed->settings, i, zk_property_t);

        text = apr_pstrcat(pool, text, setting->key, "=", zk_properties_escape(setting->value, pool), "\n", NULL);
    }
    text = apr_pstrcat(pool, text, default_line(bed, "tickTime", TICK_MS, pool),
                       default_line(bed, "initLimit", ticks, pool), default_line(bed, "syncLimit", ticks, pool),
                       default_line(bed, "maxSessionTimeout", 10 * LIMIT_MS, pool),
                       default_line(bed, "maxClientCnxns", 0, pool), NULL);
    for (int i = 0; i < bed->count && has_list; i++) {
        const uint16_t *ports = bed->members[i].ports;

        text = apr_psprintf(pool, "%sserver.%d=" HOST ":%d:%d;" HOST ":%d\n", text, i + 1,
                            ports[ZK_TESTBED_PORT_QUORUM], ports[ZK_TESTBED_PORT_ELECTION],
                            ports[ZK_TESTBED_PORT_CLIENT]);
    }
    return text;
}

static apr_status_t write_files(const zk_testbed_t *bed, const zk_testbed_member_t *member, const char *common,
                                apr_pool_t *pool, zk_note_t *note)
{
    const char *text = apr_psprintf(pool, "%sdataDir=%s\nclientPort=%d\nclientPortAddress=" HOST "\n"
                                    "admin.serverPort=%d\n", common, zk_properties_escape(member->dir, pool),
                                    member->ports[ZK_TESTBED_PORT_CLIENT], member->ports[ZK_TESTBED_PORT_ADMIN]);
    apr_status_t rv = zk_verb_make_directory(member->dir, pool, note);

    if (bed->has_secure_port)
        text = apr_psprintf(pool, "%ssecureClientPort=%d\nsecureClientPortAddress=" HOST "\n", text,
                            member->ports[ZK_TESTBED_PORT_SECURE]);
    if (rv == APR_SUCCESS)
        rv = zk_file_write(apr_pstrcat(pool, member->dir, "/myid", NULL),
                           zk_str(apr_psprintf(pool, "%d\n", member->id)), ZK_FILE_UNSYNCED, pool, note);
    if (rv != APR_SUCCESS)
        return rv;
    return zk_file_write(apr_pstrcat(pool, member->dir, "/zoo.cfg", NULL), zk_str(text), ZK_FILE_UNSYNCED, pool, note);
}

apr_status_t zk_testbed_lay_out(zk_testbed_t *bed, const char *dir, apr_pool_t *pool, zk_note_t *note)
{
    uint16_t *ports = apr_pcalloc(pool, sizeof(*ports) * ZK_TESTBED_PORTS * ZK_TESTBED_SERVERS_MAX);
    apr_status_t rv = zk_reservation_make(ports, ZK_TESTBED_PORTS * bed->count, pool);
    const char *common;

    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot reserve %d ports of " HOST, ZK_TESTBED_PORTS * bed->count);
    for (int i = 0; i < bed->count; i++) {
        zk_testbed_member_t *member = &bed->members[i];

        member->id = i + 1;
        member->name = apr_psprintf(pool, "server-%d", member->id);
        member->dir = zk_verb_absolute(apr_psprintf(pool, "%s/%d", dir, member->id), pool);
        member->ports = &ports[(size_t)i * ZK_TESTBED_PORTS];
    }
    common = common_lines(bed, pool);
    for (int i = 0; i < bed->count && rv == APR_SUCCESS; i++)
        rv = write_files(bed, &bed->members[i], common, pool, note);
    return rv;
}

apr_status_t zk_testbed_load(zk_config_t **out, const zk_testbed_t *bed, const zk_testbed_member_t *member,
                             apr_pool_t *pool, zk_note_t *note)
{
    const char *file = apr_pstrcat(pool, member->dir, "/zoo.cfg", NULL);
    zk_config_t *config = *out = zk_config_create(pool);
    apr_status_t rv;

    for (size_t i = 0; i < sizeof(default_properties) / sizeof(default_properties[0]); i++)
        (void)zk_config_define_argument(config, default_properties[i]);
    for (int i = 0; i < bed->defines->nelts; i++)
        (void)zk_config_define_argument(config, APR_ARRAY_IDX(bed->defines, i, const char *));
    rv = zk_config_load_file(config, file, note);
    zk_families_select(config->ipv4_only, config->ipv6_addresses);
    if (strpbrk(config->audit_file, "/\\") == NULL)
        config->audit_file = apr_pstrcat(pool, member->dir, "/", config->audit_file, NULL);
    return rv;
}
