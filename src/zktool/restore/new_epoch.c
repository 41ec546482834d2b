/* new_epoch.c -- chooses the epoch in which restored or imported data starts.
 *
 * The epoch must exceed every epoch that clients have seen, but the files that record those may be lost.  So it follows
 * the clock, which in the long run advances faster than elections.  Units of ten minutes keep zxids below 2^53 until
 * 2064.  They cannot separate restores in quick succession, so the epoch also exceeds every trace of an earlier one. */
#include "zktool/restore/new_epoch.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/file.h"
#include "base/plat.h"
#include "store/datadir.h"

#define RECORD_NAME ".paddock-restore-epoch"
#define ORIGIN_S INT64_C(1767225600) /* 2026-01-01 UTC */

/* Both leave room for elections if the clock is far ahead. */
#define EXACT_CLOCK_MAX (ZK_EXACT_EPOCHS - 65536)
#define CLOCK_MAX INT64_C(0x7f000000)

enum { UNIT_S = 600, CLOCK_MIN = 1000 /* a week after the origin */ };

static int64_t higher(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

int zk_new_epoch_parse(int64_t *known, const zk_tool_t *tool, const zk_arguments_t *arguments)
{
    const char *text = zk_arguments_value(arguments, "--above");
    char *end;

    *known = 0;
    if (text == NULL)
        return ZK_TOOL_OK;
    errno = 0;
    *known = strtoll(text, &end, text[0] == '0' && text[1] == 'x' ? 16 : 10) >> 32;
    if (errno == 0 && end != text && *end == '\0' && *known >= 0 && *known < CLOCK_MAX)
        return ZK_TOOL_OK;
    return zk_tool_refuse(tool, arguments, "option '--above' needs a zxid or a fencing token, not '%s'", text);
}

int64_t zk_new_epoch_at(int64_t known, int64_t now_ms)
{
    int64_t seconds = now_ms / 1000 - ORIGIN_S;

    /* Earlier releases counted seconds.  Their data stays on that scale, because zxids must not decrease. */
    if (known >= ZK_EXACT_EPOCHS - ZK_RESTORE_EPOCH_STEP)
        return higher(known + 1, seconds < CLOCK_MAX ? seconds : CLOCK_MAX);
    return higher(known + ZK_RESTORE_EPOCH_STEP,
                  seconds / UNIT_S < EXACT_CLOCK_MAX ? seconds / UNIT_S : EXACT_CLOCK_MAX);
}

bool zk_new_epoch_may_be_restore(int64_t from, int64_t to)
{
    return to >= CLOCK_MIN && to - from >= ZK_RESTORE_EPOCH_STEP;
}

static const char *parent_of(const char *dir, apr_pool_t *pool)
{
    char *whole, *parent;

    if (apr_filepath_merge(&whole, NULL, dir, 0, pool) != APR_SUCCESS ||
        apr_filepath_merge(&parent, whole, "..", 0, pool) != APR_SUCCESS)
        return dir;
    return parent;
}

static void warn_if_unreadable(const zk_tool_t *tool, apr_status_t rv, const zk_note_t *note)
{
    if (rv != APR_SUCCESS && !APR_STATUS_IS_ENOENT(rv) && !APR_STATUS_IS_ENOTDIR(rv))
        fprintf(tool->err, "warning: %s; the new zxids may be lower than earlier ones, unless you pass --above\n",
                note->text);
}

/* The epoch in the file NAME of DIR; 0 if there is none below LIMIT. */
static int64_t read_epoch(const zk_tool_t *tool, const char *dir, const char *name, int64_t limit)
{
    const zk_store_t store = {.snapshot_dir = dir};
    const char *path = apr_pstrcat(tool->pool, dir, "/", name, NULL);
    zk_note_t note = {""};
    int64_t epoch = 0;
    apr_finfo_t info;
    apr_status_t rv = apr_stat(&info, path, APR_FINFO_TYPE, tool->pool);

    if (rv != APR_SUCCESS)
        zk_note(&note, rv, "cannot read '%s'", path);
    else if (info.filetype == APR_REG)
        rv = zk_epoch_read(&epoch, &store, name, tool->pool, &note);
    warn_if_unreadable(tool, rv, &note);
    return epoch < limit ? epoch : 0;
}

/* The highest epoch in the subdirectories of DIR, such as a renamed version-2. */
static int64_t old_data_epoch(const zk_tool_t *tool, const char *dir)
{
    zk_note_t note = {""};
    int64_t epoch = 0;
    const char *const *names;

    warn_if_unreadable(tool, zk_dir_list(&names, dir, tool->pool, &note), &note);
    for (; *names != NULL; names++) {
        const char *below = apr_pstrcat(tool->pool, dir, "/", *names, NULL);

        if (**names != '.' && strcmp(*names, "lost+found") != 0)
            epoch = higher(epoch, read_epoch(tool, below, "acceptedEpoch", CLOCK_MAX));
    }
    return epoch;
}

int64_t zk_new_epoch_choose(const zk_tool_t *tool, const char *dir, int64_t known)
{
    int64_t recorded = read_epoch(tool, parent_of(dir, tool->pool), RECORD_NAME, EXACT_CLOCK_MAX);
    int64_t epoch = zk_new_epoch_at(higher(known, higher(recorded, old_data_epoch(tool, dir))), plat_wall_ms());

    if (epoch >= ZK_EXACT_EPOCHS)
        fputs("warning: zxids stay above 2^53, as in the old data; compare fencing tokens as 64-bit integers\n",
              tool->err);
    return epoch;
}

void zk_new_epoch_record(const zk_tool_t *tool, const char *dir, int64_t epoch)
{
    const char *path = apr_pstrcat(tool->pool, parent_of(dir, tool->pool), "/" RECORD_NAME, NULL);
    const char *text = apr_psprintf(tool->pool, "%" APR_INT64_T_FMT "\n", (apr_int64_t)epoch);
    zk_note_t note = {""};

    if (epoch >= ZK_EXACT_EPOCHS) /* the next restore here may be for another ensemble */
        return;
    if (zk_file_write(path, zk_str(text), ZK_FILE_PRIVATE, tool->pool, &note) != APR_SUCCESS)
        fprintf(tool->err, "warning: the new epoch is not recorded: %s; a later restore of this ensemble may repeat "
                           "zxids, unless you pass --above\n", note.text);
}
