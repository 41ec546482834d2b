/* keeper.c -- lets simulated clients use the operations of ClickHouse Keeper, and checks each answer by a model.
 *
 * They work on seven znodes, a binary tree, so the state is a set of bits.  A write is done again on the state that the
 * history has before its zxid: the reply must be the model's, byte for byte, and so must the state after it.  Nothing
 * here looks at the entries of the txn.  While a voter lacks the key, no client may be told that all have it. */
#include "sim/keeper.h"

#include <string.h>

#include "wire/codec.h"
#include "wire/keeper.h"
#include "wire/multi.h"

enum { ZNODES = 7, FIRST_LEAF = 3, STEPS_MAX = 6, STAT_BYTES = 68 };

/* The children of number N are 2N + 1 and 2N + 2.  Leaves named b are ephemeral. */
static const char *const paths[ZNODES] = {"/k", "/k/a", "/k/b", "/k/a/a", "/k/a/b", "/k/b/a", "/k/b/b"};

/* An operation; those of a request are kept in its path2, and their number in its mode. */
typedef struct keeper_step {
    int16_t type;
    uint8_t znode;
    uint8_t number; /* the limit of a removal, the filter of a list */
} keeper_step_t;

static keeper_step_t step_of(const sim_op_t *op, int index)
{
    keeper_step_t step;

    memcpy(&step, op->path2 + (size_t)index * sizeof(step), sizeof(step));
    return step;
}

static bool is_ephemeral(unsigned znode)
{
    return znode >= FIRST_LEAF && znode % 2 == 0;
}

bool sim_keeper_has_key(const sim_t *sim, int64_t sid)
{
    return sim->config.keeper_percent > 0 && sid != sim->config.keyless_sid;
}

/* ---- requests ---- */

bool sim_keeper_asks(sim_t *sim, const sim_client_t *client)
{
    return sim_keeper_has_key(sim, client->server + 1) && !client->only_reads &&
           sim_percent(&sim->client_random, sim->config.keeper_percent);
}

static void put_step(zk_buffer_t *frame, keeper_step_t step)
{
    zk_acl_t acl = {ZK_PERM_ALL, {zk_str("world"), zk_str("anyone")}};
    zk_create_request_t create = {zk_str(paths[step.znode]), zk_str(""), {1, &acl},
                                  is_ephemeral(step.znode) ? ZK_CREATE_EPHEMERAL : ZK_CREATE_PERSISTENT};

    if (step.type == ZK_OP_CREATE || step.type == ZK_OP_CREATE_IF_NOT_EXISTS) {
        zk_record_encode(&zk_record_create_request, &create, frame);
        return;
    }
    zk_write_str(frame, create.path);
    if (step.type == ZK_OP_EXISTS || step.type == ZK_OP_FILTERED_LIST)
        zk_write_bool(frame, false);
    else
        zk_write_int(frame, step.type == ZK_OP_REMOVE_RECURSIVE ? step.number : -1);
    if (step.type == ZK_OP_FILTERED_LIST)
        zk_write_raw(frame, &step.number, 1);
}

/* Creations mostly go down the tree from BEFORE, so that it fills. */
static keeper_step_t draw_step(zk_random_t *random, bool is_read, bool is_alone, int before)
{
    static const int16_t writes[] = {ZK_OP_CREATE_IF_NOT_EXISTS, ZK_OP_CREATE_IF_NOT_EXISTS, ZK_OP_CREATE_IF_NOT_EXISTS,
                                     ZK_OP_CREATE_IF_NOT_EXISTS, ZK_OP_CREATE_IF_NOT_EXISTS, ZK_OP_REMOVE_RECURSIVE,
                                     ZK_OP_REMOVE_RECURSIVE,     ZK_OP_CHECK_NOT_EXISTS,     ZK_OP_CREATE,
                                     ZK_OP_DELETE};
    keeper_step_t step = {writes[zk_random_below(random, is_alone ? 8 : 10)], 0, 0};

    step.znode = (uint8_t)zk_random_below(random, ZNODES);
    step.number = (uint8_t)zk_random_below(random, is_read ? 3 : ZNODES + 3);
    if (is_read)
        step.type = is_alone || sim_percent(random, 60) ? ZK_OP_FILTERED_LIST : ZK_OP_EXISTS;
    else if (!is_alone && before < FIRST_LEAF && step.type == ZK_OP_CREATE_IF_NOT_EXISTS && sim_percent(random, 80))
        step.znode = (uint8_t)(before < 0 ? 0 : 2 * before + 1 + step.znode % 2);
    return step;
}

void sim_keeper_draw(sim_t *sim, sim_op_t *op, zk_buffer_t *frame)
{
    zk_random_t *random = &sim->client_random;
    bool is_read = sim_percent(random, 30);

    op->kind = is_read ? SIM_OP_KEEPER_READ : SIM_OP_KEEPER_WRITE;
    op->is_alone = sim_percent(random, 40);
    op->mode = op->is_alone ? 1 : 1 + (int32_t)zk_random_below(random, STEPS_MAX);
    memcpy(op->path, "/k", sizeof("/k"));
    if (is_read && sim_percent(random, 20)) {
        op->mode = 0;
        zk_write_int(frame, ZK_OP_GET_DATA);
        zk_record_encode(&zk_record_get_data_request, &(zk_get_data_request_t){zk_str(ZK_KEEPER_FLAGS_PATH), false},
                         frame);
        return;
    }
    if (!op->is_alone)
        zk_write_int(frame, is_read ? ZK_OP_MULTI_READ : ZK_OP_MULTI);
    for (int i = 0; i < op->mode; i++) {
        keeper_step_t step = draw_step(random, is_read, op->is_alone, i == 0 ? -1 : step_of(op, i - 1).znode);

        memcpy(op->path2 + (size_t)i * sizeof(step), &step, sizeof(step));
        if (op->is_alone)
            zk_write_int(frame, step.type);
        else
            zk_multi_header_encode(frame, step.type, false, -1);
        put_step(frame, step);
    }
    if (!op->is_alone)
        zk_multi_end_encode(frame);
}

/* ---- the model ---- */

static unsigned state_at(const sim_t *sim, int64_t zxid)
{
    unsigned state = 0;

    for (unsigned znode = 0; znode < ZNODES; znode++) {
        const sim_change_t *change = sim_history_at(&sim->history, paths[znode], zxid, false);

        state |= change != NULL && change->exists ? 1u << znode : 0;
    }
    return state;
}

static int count_of(unsigned state)
{
    return state == 0 ? 0 : (int)(state & 1) + count_of(state >> 1);
}

static zk_code_t do_step(unsigned *state, keeper_step_t step)
{
    static const unsigned subtrees[ZNODES] = {0x7f, 0x1a, 0x64, 0x08, 0x10, 0x20, 0x40};
    unsigned own = 1u << step.znode, subtree = *state & subtrees[step.znode];

    if (step.type == ZK_OP_CHECK_NOT_EXISTS)
        return subtree != 0 ? ZK_CODE_NODE_EXISTS : ZK_CODE_OK;
    if (step.type == ZK_OP_DELETE && subtree == 0)
        return ZK_CODE_NO_NODE;
    if (step.type == ZK_OP_DELETE || step.type == ZK_OP_REMOVE_RECURSIVE) {
        if (count_of(subtree) > (step.type == ZK_OP_DELETE ? 1 : step.number))
            return ZK_CODE_NOT_EMPTY;
        *state &= ~subtree;
        return ZK_CODE_OK;
    }
    if (step.znode > 0 && (*state & 1u << (step.znode - 1) / 2) == 0)
        return ZK_CODE_NO_NODE;
    *state |= own;
    return subtree != 0 && step.type == ZK_OP_CREATE ? ZK_CODE_NODE_EXISTS : ZK_CODE_OK;
}

/* Do OP on STATE; returns the error in the header of its reply, and appends the body to REPLY. */
static zk_code_t do_write(unsigned *state, const sim_op_t *op, zk_buffer_t *reply)
{
    unsigned before = *state;
    zk_code_t code = ZK_CODE_OK;
    int done;

    for (done = 0; done < op->mode && (code = do_step(state, step_of(op, done))) == ZK_CODE_OK; done++) {
        keeper_step_t step = step_of(op, done);

        if (!op->is_alone)
            zk_multi_header_encode(reply, step.type, false, 0);
        if (step.type == ZK_OP_CREATE || step.type == ZK_OP_CREATE_IF_NOT_EXISTS)
            zk_write_str(reply, zk_str(paths[step.znode]));
    }
    if (code != ZK_CODE_OK) {
        *state = before;
        zk_buffer_clear(reply);
    }
    if (op->is_alone)
        return code;
    for (int i = 0; i < op->mode && code != ZK_CODE_OK; i++)
        zk_multi_error_encode(reply, i < done ? ZK_CODE_OK : i == done ? code : ZK_CODE_RUNTIME_INCONSISTENCY);
    zk_multi_end_encode(reply);
    return ZK_CODE_OK;
}

/* ---- answers ---- */

static bool has_lost_session(int32_t err)
{
    return err == ZK_CODE_SESSION_EXPIRED || err == ZK_CODE_SESSION_MOVED;
}

void sim_keeper_written(sim_t *sim, const sim_op_t *op, int64_t zxid, int32_t err, zk_reader_t *body)
{
    unsigned before = state_at(sim, zxid - 1), state = before;
    zk_buffer_t reply = ZK_BUFFER_INIT;
    zk_code_t code;

    if (has_lost_session(err))
        return;
    code = do_write(&state, op, &reply);
    if (err != code || zk_reader_left(body) != zk_buffer_size(&reply) ||
        (zk_reader_left(body) > 0 && memcmp(body->at, zk_buffer_bytes(&reply), zk_reader_left(body)) != 0))
        sim_fail(sim, "the reply to Keeper's write 0x%" PRIx64 " on state 0x%x is not the model's: %d, not %d",
                 (uint64_t)zxid, before, err, code);
    if (state != state_at(sim, zxid))
        sim_fail(sim, "Keeper's write 0x%" PRIx64 " turns state 0x%x into 0x%x, not 0x%x", (uint64_t)zxid, before,
                 state_at(sim, zxid), state);
    zk_buffer_free(&reply);
}

/* Is the result of STEP, with ERR and what is next in BODY, that of STATE? */
static bool is_result(unsigned state, keeper_step_t step, int32_t err, zk_reader_t *body)
{
    unsigned wanted = 0, listed = 0;

    if ((state & 1u << step.znode) == 0 || err != ZK_CODE_OK)
        return (state & 1u << step.znode) == 0 && err == ZK_CODE_NO_NODE;
    for (unsigned side = 0; side < 2 && step.type == ZK_OP_FILTERED_LIST; side++) {
        unsigned child = 2u * step.znode + 1 + side;

        if ((state & 1u << child) != 0 &&
            (step.number == ZK_FILTER_ALL || is_ephemeral(child) == (step.number == ZK_FILTER_EPHEMERAL)))
            wanted += 1u << 4 * side;
    }
    for (int32_t count = step.type == ZK_OP_FILTERED_LIST ? zk_read_int(body) : 0; count > 0 && !body->failed; count--)
        listed += zk_str_equal_c(zk_read_str(body), "a") ? 0x01 : 0x10;
    return zk_read_raw(body, STAT_BYTES) != NULL && listed == wanted;
}

static void check_flags(sim_t *sim, int32_t err)
{
    const sim_config_t *config = &sim->config;

    if (err == ZK_CODE_OK && config->keyless_sid > 0 && config->keyless_sid <= config->voters &&
        !config->changes_servers)
        sim_fail(sim, "Keeper's flags are announced, although voter %d lacks the key", config->keyless_sid);
}

void sim_keeper_read(sim_t *sim, const sim_op_t *op, int64_t zxid, int32_t err, zk_reader_t *body)
{
    unsigned state = state_at(sim, zxid);
    bool is_right = op->is_alone || err == ZK_CODE_OK;

    if (op->mode == 0 || has_lost_session(err)) {
        check_flags(sim, err);
        return;
    }
    for (int i = 0; i < op->mode && is_right; i++) {
        if (!op->is_alone) {
            is_right = zk_read_int(body) == step_of(op, i).type && !zk_read_bool(body);
            err = zk_read_int(body);
        }
        is_right = is_right && is_result(state, step_of(op, i), err, body);
    }
    if (!is_right || zk_reader_left(body) != (op->is_alone ? 0u : 9u))
        sim_fail(sim, "the reply to a read of Keeper's at 0x%" PRIx64 " is not that of state 0x%x", (uint64_t)zxid,
                 state);
}
