/* lacking.c -- decides whether voters without a state prevent the election of a leader.
 *
 * Why all voters are enough: every acknowledged write is on a quorum of disks, unless disks were
 * lost.  With every voter present, writes that none of them has are lost already, and waiting does
 * not restore them.  Damaged files may still hold some of them, which an operator could save; so a
 * voter whose files prove more than the candidate has prevents the election. */
#include "zab/lacking.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>

#include "base/log.h"
#include "base/mutation.h"

/* A zxid with counter 0 is the beginning of an epoch, and no transaction: whoever has taken part in
 * that epoch has all that came before it. */
static bool has_all_of(int64_t peer_epoch, int64_t zxid, int64_t held_zxid)
{
    return held_zxid <= zxid || ((held_zxid & UINT32_MAX) == 0 && held_zxid >> 32 <= peer_epoch);
}

bool zk_lacking_is_covered(const zk_lacking_t *lacking, int64_t peer_epoch, int64_t zxid)
{
    return lacking->is_set && ((lacking->peer_epoch <= peer_epoch &&
                                has_all_of(peer_epoch, zxid, lacking->held_zxid)) ||
                               ZK_MUTATION(damaged_files_ignored));
}

bool zk_lacking_complete(const zk_voters_t *voters, const bool *agrees, const zk_lacking_t *lacking,
                         int64_t peer_epoch, int64_t zxid)
{
    int32_t i;

    if (ZK_MUTATION(all_voters_are_not_enough))
        return false;
    for (i = 0; i < voters->count; i++)
        if (!agrees[i] && !zk_lacking_is_covered(&lacking[i], peer_epoch, zxid))
            return false;
    return true;
}

/* ---- messages to the operator ---- */

typedef struct lacking_text {
    char bytes[1024];
    size_t used;
} lacking_text_t;

static void add(lacking_text_t *text, const char *format, ...) ZK_PRINTF(2, 3);
static void add(lacking_text_t *text, const char *format, ...)
{
    va_list arguments;
    int length;

    va_start(arguments, format);
    length =
        vsnprintf(text->bytes + text->used, sizeof(text->bytes) - text->used, format, arguments);
    va_end(arguments);
    if (length > 0)
        text->used += (size_t)length;
    if (text->used >= sizeof(text->bytes))
        text->used = sizeof(text->bytes) - 1;
}

static void describe(lacking_text_t *text, int64_t sid, const zk_lacking_t *lacking)
{
    add(text, "%sserver %" PRId64 " has no vote, because its data ", text->used > 0 ? "; " : "", sid);
    if (lacking->held_zxid == 0)
        add(text, "directory is empty, or has only restored or standalone data");
    else if (lacking->held_zxid == ZK_HELD_UNKNOWN)
        add(text, "is damaged, or its latest logs are missing (how much it held is not known)");
    else
        add(text, "is damaged (it held transactions up to 0x%" PRIx64 ")", (uint64_t)lacking->held_zxid);
}

bool zk_lacking_explain(const zk_voters_t *voters, const bool *heard, const zk_lacking_t *lacking, int64_t peer_epoch,
                        int64_t zxid, zk_buffer_t *out)
{
    lacking_text_t why = {"", 0}, away = {"", 0}, ahead = {"", 0};
    int32_t i;

    for (i = 0; i < voters->count; i++) {
        if (lacking[i].is_set)
            describe(&why, voters->sids[i], &lacking[i]);
        if (lacking[i].is_set && !zk_lacking_is_covered(&lacking[i], peer_epoch, zxid))
            add(&ahead, "%s%" PRId64, ahead.used > 0 ? ", " : "", voters->sids[i]);
        else if (!lacking[i].is_set && !heard[i])
            add(&away, "%s%" PRId64, away.used > 0 ? ", " : "", voters->sids[i]);
    }
    if (why.used > 0 && away.used > 0)
        zk_buffer_printf(out, "%s. Start the members that are away (%s): what was written last may be on their disks. "
                         "A member whose disk is lost for good is started with an empty data directory",
                         why.bytes, away.bytes);
    else if (ahead.used > 0)
        zk_buffer_printf(
            out, "%s. The best data of the other members ends at 0x%" PRIx64 ". If a volume is missing, or a mount "
            "hides later logs, correct the mount and restart that member. If its dataLogDir was changed, undo that. "
            "Otherwise stop all members, and run "
            "'zktool recover' with the data directories of all of them, because one may "
            "have the records that another has lost (see \"Restore after lost disks\" in the manual). Only to give up "
            "the later writes, empty version-2 of server %s (in dataDir and dataLogDir) and start it again",
            why.bytes, (uint64_t)zxid, ahead.bytes);
    return away.used == 0;
}

void zk_lacking_log(const zk_voters_t *voters, const bool *heard, const zk_lacking_t *lacking,
                    int64_t peer_epoch, int64_t zxid)
{
    zk_buffer_t text = ZK_BUFFER_INIT;
    bool are_all_present = zk_lacking_explain(voters, heard, lacking, peer_epoch, zxid, &text);

    if (zk_buffer_size(&text) > 0)
        zk_log(are_all_present ? ZK_LOG_ERROR : ZK_LOG_WARN, "No leader can be elected: %.*s",
               (int)zk_buffer_size(&text), (const char *)zk_buffer_bytes(&text));
    zk_buffer_free(&text);
}
