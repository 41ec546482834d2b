/* archive.c -- checks the keys of the archive, and converts their durations to milliseconds. */
#include "config/config_internal.h"

#include <string.h>
#include <apr_lib.h>
#include <apr_strings.h>

#include "base/moment.h"

#define MAX_AGE_MS_MIN 2000
#define KEEP_MS_USUAL_MIN 3600000

/* A hundred years: more is `forever`. */
#define KEEP_MS_MAX (INT64_C(36525) * 24 * 3600 * 1000)

/* Convert TEXT, such as "30d"; false if it is no span of time.  "6M" is rejected, because it may mean months. */
static bool parse_span(const char *text, int64_t *ms, apr_pool_t *pool)
{
    static const struct {
        char unit;
        int64_t ms;
    } units[] = {{'m', 60000}, {'h', 3600000}, {'d', 86400000}, {'w', INT64_C(604800000)}};
    size_t length = strlen(text);
    int64_t count;
    size_t i;

    if (zk_value_same_word(text, "forever")) {
        *ms = INT64_MAX;
        return true;
    }
    for (i = 0; length > 1 && i < sizeof(units) / sizeof(units[0]); i++)
        if ((text[length - 1] == units[i].unit ||
             (units[i].unit != 'm' && apr_tolower(text[length - 1]) == units[i].unit)) &&
            zk_value_parse_int(apr_pstrmemdup(pool, text, length - 1), &count, 1,
                               KEEP_MS_MAX / units[i].ms)) {
            *ms = count * units[i].ms;
            return true;
        }
    return false;
}

apr_status_t zk_config_check_archive(zk_config_t *config, const char *name, zk_note_t *note)
{
    const config_place_t keep = zk_config_place(config, name, "archive.keep");
    const config_place_t max_age = zk_config_place(config, name, "archive.maxAge");
    const config_place_t dir = zk_config_place(config, name, "archive.dir");

    if (config->archive_dir != NULL && *config->archive_dir == '\0')
        return zk_config_refuse(&dir, note, "the name of a folder is expected");
    if (!parse_span(config->archive_keep, &config->archive_keep_ms, config->pool))
        return zk_config_refuse(
            &keep, note, "'%s' is no span of time (30d, 12h, 90m, 4w or forever is expected)",
            config->archive_keep);
    if (config->archive_dir != NULL && config->archive_keep_ms < KEEP_MS_USUAL_MIN)
        zk_config_say(config, ZK_LOG_WARN,
                      "archive.keep=%s keeps less than an hour, because m means minutes. Write months in days: "
                      "180d for six months", config->archive_keep);
    if (!zk_moment_read_span(&config->archive_max_age_ms, config->archive_max_age) ||
        config->archive_max_age_ms < MAX_AGE_MS_MIN)
        return zk_config_refuse(&max_age, note, "'%s' is not a duration of at least 2s, such as 30s or 5m",
                                config->archive_max_age);
    return APR_SUCCESS;
}
