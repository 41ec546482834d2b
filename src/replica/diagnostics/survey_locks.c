/* survey_locks.c -- lists the znodes of the contenders for all locks at or below a path, in steps.
 *
 * They are those that existed when the question came, also if they are deleted before the scan reaches them.  A znode
 * that is not ephemeral counts if its name is that of a contender, since it blocks the lock for ever.  Names of no
 * known layout count only directly below the path, where the asker has said that there is a lock. */
#include "replica/diagnostics/survey_kinds.h"

#include "replica/replica_internal.h"
#include "tree/scan.h"
#include "wire/codec.h"
#include "wire/contenders.h"

enum { ZNODE_COST = 2, CONTENDER_COST = 8, ZNODES_AT_ONCE = 32 };

typedef struct locks_survey {
    zk_survey_task_t *task;
    zk_scan_t *scan;
    size_t cost;
    /* Only to compare: these znodes may be gone. */
    const zk_znode_t *top;
    const zk_znode_t *parent; /* of the last contender */
    zk_locks_answer_t head;
    zk_buffer_t path;
} locks_t;

void zk_locks_end(void *state)
{
    locks_t *locks = state;

    zk_scan_end(locks->scan);
    zk_buffer_free(&locks->path);
    zk_free(locks);
}

/* A lease of Curator's semaphore is named like a contender, but has no place in a queue. */
static bool is_lease(zk_str_t name)
{
    static const char ending[] = "-lease-";
    size_t size = sizeof(ending) - 1, tail = size + 10;

    return zk_str_size(name) >= tail && memcmp(name.data + zk_str_size(name) - tail, ending, size) == 0;
}

static void write_contender(locks_t *locks, const zk_znode_t *znode, int64_t session_id)
{
    const zk_znode_t *parent = zk_znode_parent(znode);
    zk_lock_znode_t row = {ZK_STR_NULL, zk_znode_name(znode), session_id, 0};
    zk_stat_t stat;

    if (parent != locks->parent) {
        zk_buffer_clear(&locks->path);
        zk_znode_path(parent, &locks->path);
        row.parent = zk_buffer_str(&locks->path);
    }
    locks->parent = parent;
    zk_znode_stat(znode, &stat);
    if (stat.ctime >= 0 && stat.ctime < locks->task->replica->wall_ms) /* it is by a leader's clock */
        row.age_ms = locks->task->replica->wall_ms - stat.ctime;
    zk_record_encode(&zk_record_lock_znode, &row, &locks->task->answer);
    locks->head.znodes.count++;
    locks->cost += CONTENDER_COST + zk_str_size(row.parent) / ZK_READ_BYTES_PER_COST;
}

static void visit(void *baton, const zk_znode_t *znode)
{
    locks_t *locks = baton;
    const zk_survey_task_t *task = locks->task;
    zk_contender_t contender;
    bool is_ephemeral;

    if (!zk_contender_parse(&contender, zk_znode_name(znode)) || is_lease(contender.name) ||
        zk_buffer_size(&task->answer) > task->answer_bytes_max)
        return;
    is_ephemeral = zk_znode_kind(znode, NULL) == ZK_ZNODE_EPHEMERAL;
    if (strcmp(contender.layout, "other") != 0 || (is_ephemeral && zk_znode_parent(znode) == locks->top))
        write_contender(locks, znode, is_ephemeral ? zk_znode_owner(znode) : 0);
}

static zk_code_t begin(zk_survey_task_t *task)
{
    zk_locks_question_t question;
    const zk_znode_t *top;
    locks_t *locks;
    zk_code_t code;

    if (!zk_record_decode(&zk_record_locks_question, &question, &task->argument, NULL))
        return ZK_CODE_MARSHALLING_ERROR;
    if ((code = zk_survey_find(task, question.path, &top)) != ZK_CODE_OK)
        return code;
    task->state = locks = zk_calloc(1, sizeof(*locks));
    locks->task = task;
    locks->top = top;
    locks->scan = zk_scan_descendants(task->replica->tree, top, visit, locks);
    zk_record_encode(&zk_record_locks_answer, &locks->head, &task->answer);
    return ZK_CODE_OK;
}

zk_code_t zk_locks_answer(zk_survey_task_t *task)
{
    zk_code_t code = task->state == NULL ? begin(task) : ZK_CODE_OK;
    locks_t *locks = task->state;

    if (code != ZK_CODE_OK)
        return code;
    task->has_more = true;
    for (locks->cost = 0; task->has_more && locks->cost < (size_t)task->replica->options.read_step_cost;
         locks->cost += ZNODES_AT_ONCE * ZNODE_COST)
        task->has_more = zk_scan_step(locks->scan, ZNODES_AT_ONCE);
    zk_put_u32(zk_buffer_bytes(&task->answer) + 4, (uint32_t)locks->head.znodes.count);
    return ZK_CODE_OK;
}
