/* feed_view.c -- decides what a client may see of past changes.
 *
 * A path is readable since a change if every ACL that it has had from then until today lets the client read, whichever
 * znode had the path.  So nothing that happens later, be it a delete, a create or a setACL, opens what was hidden.
 *
 *   the value    needs the path readable since the change, or is the value that the client can read today
 *   the change   needs READ on the znode if that still exists.  If not, it tells a name, and needs the parent readable
 *                since the change, and so on up to a znode that has existed all the time
 *
 * ACLs that are gone are in former_acls.c.  For the time that it does not reach, the ACLs of a znode are known if it
 * has never had another one, or if the batch has all of them.  What is not known is withheld, and the client is told.
 * Where the path of the request may itself be a hidden name, it is told so whether or not a znode was there.
 *
 * The rule for users: docs/security.md. */
#include "replica/feed/feed_view.h"

#include "base/map.h"
#include "replica/feed/former_acls.h"
#include "replica/replica_internal.h"
#include "replica/snapshots/recovery.h"
#include "tree/path.h"
#include "wire/codec.h"

typedef enum verdict { HIDDEN, UNKNOWN, READABLE } verdict_t;

/* What the batch tells of a path.  A place is the index of a change; those here are one more, and 0 where there is
 * none. */
typedef struct story {
    size_t first_created, last_deleted;
    size_t hidden_until; /* where the last ACL went that hid from the client; SIZE_MAX: it stays */
    int32_t aversion;    /* at the end */
    bool begins_with_create;
} story_t;

typedef struct view {
    zk_replica_t *replica;
    const zk_identities_t *identities;
    const zk_feed_batch_t *batch;
    zk_arena_t *arena;    /* of the stories; NULL: they were not needed yet */
    zk_map_str_t stories; /* by path */
} view_t;

static bool allows(const view_t *view, const zk_acl_list_t *acl)
{
    return zk_acl_allows(&view->replica->options.auth, acl, ZK_PERM_READ, view->identities);
}

static int64_t zxid_at(const view_t *view, size_t place)
{
    return view->batch->changes[place].record.zxid;
}

/* ---- what the batch tells ---- */

/* CHANGE comes after PLACE changes of the batch, and END of them are over with it. */
static void continue_story(view_t *view, const zk_feed_change_t *change, size_t place, size_t end)
{
    story_t *story;

    if (change->record.type == ZK_OP_SET_DATA || change->record.withheld)
        return;
    story = zk_map_str_get(&view->stories, change->record.path);
    if (story == NULL) {
        story = zk_arena_calloc(view->arena, 1, sizeof(*story));
        story->begins_with_create = change->record.type == ZK_OP_CREATE;
        (void)zk_map_str_set(&view->stories, change->record.path, story);
    }
    if (change->record.type == ZK_OP_CREATE && story->first_created == 0)
        story->first_created = place + 1;
    if (change->record.type == ZK_OP_DELETE)
        story->last_deleted = end;
    story->aversion = change->record.version;
    if (change->acl != NULL && !zk_acl_vector_allows(&view->replica->options.auth, change->acl,
                                                     ZK_PERM_READ, view->identities))
        story->hidden_until = SIZE_MAX;
    else if (story->hidden_until == SIZE_MAX)
        story->hidden_until = end;
}

static const story_t *story_of(view_t *view, zk_str_t path)
{
    static const story_t none;
    const story_t *story;

    if (view->arena == NULL) {
        view->arena = zk_arena_create();
        for (size_t place = 0; place < view->batch->count; place++)
            continue_story(view, &view->batch->changes[place], place, place + 1);
        for (const zk_feed_above_t *above = view->batch->above; above != NULL; above = above->next)
            continue_story(view, &above->change, above->place, above->place);
    }
    story = zk_map_str_get(&view->stories, path);
    return story != NULL ? story : &none;
}

/* Is every ACL known that went after the batch? */
static bool is_rest_known(const view_t *view)
{
    return zk_former_acls_are_known(zk_recovery_former_acls(view->replica), view->batch->zxid + 1);
}

/* ---- one path ---- */

/* Is ZNODE, which is at PATH today or NULL, the one that was there with the change in PLACE? */
static bool has_lasted(view_t *view, const zk_znode_t *znode, zk_str_t path, size_t place)
{
    int64_t zxid = zxid_at(view, place);
    zk_stat_persisted_t stat;

    if (znode == NULL)
        return false;
    zk_znode_stat_persisted(znode, &stat);
    if (stat.czxid != zxid || (view->batch->above == NULL &&
                               (place + 1 == view->batch->count || zxid_at(view, place + 1) != zxid)))
        return stat.czxid <= zxid;
    return story_of(view, path)->last_deleted <= place; /* a multi may have replaced it */
}

/* Is PATH, where ZNODE is today, readable since the change in PLACE? */
static verdict_t judge_path(view_t *view, const zk_znode_t *znode, zk_str_t path, size_t place)
{
    const zk_former_acls_t *former = zk_recovery_former_acls(view->replica);
    int64_t zxid = zxid_at(view, place);
    zk_stat_persisted_t stat;
    const story_t *story;
    bool has_beginning;

    if ((znode != NULL && !allows(view, zk_znode_acl(znode))) ||
        !zk_former_acls_allow(former, &view->replica->options.auth, path, zxid, view->identities))
        return HIDDEN;
    if (zk_former_acls_are_known(former, zxid))
        return READABLE;
    story = story_of(view, path);
    if (story->hidden_until > place)
        return HIDDEN;
    has_beginning = story->first_created > 0 && story->first_created <= place + 1;
    if (has_beginning && is_rest_known(view))
        return READABLE;
    if (!has_lasted(view, znode, path, place))
        return has_beginning && story->last_deleted > place ? READABLE : UNKNOWN;
    zk_znode_stat_persisted(znode, &stat);
    return stat.aversion <= 0 || (has_beginning && story->aversion == stat.aversion) ? READABLE
                                                                                     : UNKNOWN;
}

/* May the client know that there was a znode at PATH with the change in PLACE? */
static verdict_t judge_name(view_t *view, zk_str_t path, size_t place)
{
    verdict_t least = READABLE;
    const zk_znode_t *znode;

    do {
        verdict_t verdict;

        path = zk_path_parent(path);
        if (path.length <= 0)
            path = zk_str("/");
        znode = zk_tree_find(view->replica->tree, path);
        verdict = judge_path(view, znode, path, place);
        least = verdict < least ? verdict : least;
    } while (least != HIDDEN && path.length > 1 && !has_lasted(view, znode, path, place));
    return least;
}

/* ---- the path of the request ---- */

/* The child of ABOVE on the way down to PATH, which is longer. */
static zk_str_t step_down(zk_str_t path, zk_str_t above)
{
    size_t size = zk_str_size(above) + 1;

    while (size < zk_str_size(path) && path.data[size] != '/')
        size++;
    return zk_str_n(path.data, size);
}

/* Was the znode that is at PATH today created by ZXID?  If so, STAT is its own. */
static bool is_there_since(const view_t *view, zk_str_t path, int64_t zxid, zk_stat_persisted_t *stat)
{
    const zk_znode_t *znode = zk_tree_find(view->replica->tree, path);

    if (znode == NULL)
        return false;
    zk_znode_stat_persisted(znode, stat);
    return stat->czxid <= zxid;
}

/* Could a znode at PATH have had a name that cannot be judged?  The answer must not depend on whether there was one, so
 * the batch is asked only about a name that the client could list. */
static bool is_in_doubt(view_t *view, zk_str_t path)
{
    const zk_feed_batch_t *batch = view->batch;
    zk_str_t above = zk_str("/"), next = above;
    zk_stat_persisted_t stat;
    int32_t aversion = 0;

    if (path.length <= 1 || batch->first_zxid == 0 || batch->zxid < 0 ||
        zk_former_acls_are_known(zk_recovery_former_acls(view->replica), batch->first_zxid))
        return false;
    /* Down to the last znode that is older than the batch. */
    for (; is_there_since(view, next, next.length == 1 ? INT64_MAX : batch->first_zxid - 1, &stat);
         next = step_down(path, above)) {
        if (next.length == path.length)
            return false;
        above = next;
        aversion = stat.aversion;
    }
    if (aversion > 0 || next.length == path.length)
        return aversion > 0;
    if (!allows(view, zk_znode_acl(zk_tree_find(view->replica->tree, above))) ||
        !story_of(view, next)->begins_with_create)
        return true;
    /* All below it began in the batch.  Only an ACL that went afterwards can be unknown. */
    for (; !is_rest_known(view) && next.length < path.length; next = step_down(path, next))
        if (!is_there_since(view, next, batch->zxid, &stat) || stat.aversion > 0)
            return true;
    return false;
}

/* ---- one change ---- */

static bool is_present_value(const zk_znode_t *znode, const zk_znode_change_t *change)
{
    return zk_znode_mzxid(znode) == change->zxid &&
           zk_str_equal(zk_znode_data(znode), change->data);
}

/* May the client see CHANGE, which is in PLACE?  If so, its data is taken out where it may not see that. */
static verdict_t judge_change(view_t *view, size_t place, zk_znode_change_t *change)
{
    const zk_znode_t *znode = zk_tree_find(view->replica->tree, change->path);
    verdict_t value, name = READABLE;

    if (znode != NULL && !allows(view, zk_znode_acl(znode)))
        return HIDDEN;
    value = judge_path(view, znode, change->path, place);
    if (!has_lasted(view, znode, change->path, place))
        name = judge_name(view, change->path, place);
    else if (value != READABLE && is_present_value(znode, change))
        value = READABLE;
    if (value != READABLE && !zk_str_is_null(change->data)) {
        change->data = ZK_STR_NULL;
        change->withheld = true;
    }
    return name;
}

uint32_t zk_feed_view_encode(zk_replica_t *replica, const zk_identities_t *identities,
                             zk_str_t path, const zk_feed_batch_t *batch, zk_buffer_t *bytes)
{
    view_t view = {replica, identities, batch, NULL, ZK_MAP_STR_INIT};
    bool sees_all = zk_identities_is_super(identities) || replica->options.auth.skip_acl;
    /* In place of the changes of a transaction whose names are withheld: an operation that changes no value. */
    zk_znode_change_t notice = {
        .type = ZK_OP_SET_ACL, .version = -1, .path = path, .data = ZK_STR_NULL, .withheld = true};
    bool has_doubt = !sees_all && is_in_doubt(&view, path);
    uint32_t count = 0;

    if (has_doubt) { /* one for the whole answer */
        notice.zxid = batch->first_zxid;
        notice.time = batch->first_time;
        zk_record_encode(&zk_record_znode_change, &notice, bytes);
        count++;
    }
    for (size_t place = 0; place < batch->count; place++) {
        zk_znode_change_t change = batch->changes[place].record;
        /* A gap notice names only the path of the request. */
        verdict_t verdict = sees_all || change.withheld ? READABLE : judge_change(&view, place, &change);

        if (verdict == HIDDEN || (verdict == UNKNOWN && (has_doubt || notice.zxid == change.zxid)))
            continue;
        if (verdict == UNKNOWN) {
            notice.zxid = change.zxid;
            notice.time = change.time;
            change = notice;
        }
        zk_record_encode(&zk_record_znode_change, &change, bytes);
        count++;
    }
    zk_map_str_free(&view.stories);
    if (view.arena != NULL)
        zk_arena_destroy(view.arena);
    return count;
}
