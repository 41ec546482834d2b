/* writer_notes.c -- notes the address and identities of the clients whose writes this server sees, for history.
 *
 * A server sees those of its own clients, and a leader those of all: learners, Java's too, forward the identities with
 * each write.  Sessions that only read are not noted.  A write of a client that is noted costs one lookup. */
#include "replica/feed/writer_notes.h"

#include "audit/writers.h"
#include "replica/diagnostics/survey_kinds.h"
#include "replica/replica_internal.h"
#include "replica/requests/reply_order.h"
#include "wire/codec.h"

enum { FOUND_PER_STEP = 200 };

struct zk_writer_notes {
    zk_writers_t writers;
    zk_buffer_t unsaved;
};

void zk_writer_notes_start(zk_replica_t *replica, zk_str_t lines)
{
    ZK_ASSERT(replica->writer_notes == NULL);
    replica->writer_notes = zk_calloc(1, sizeof(*replica->writer_notes));
    zk_writers_add_lines(&replica->writer_notes->writers, lines);
}

zk_buffer_t *zk_writer_notes_unsaved(zk_replica_t *replica)
{
    return replica->writer_notes != NULL ? &replica->writer_notes->unsaved : NULL;
}

void zk_writer_notes_move(zk_replica_t *to, zk_replica_t *from)
{
    ZK_ASSERT(to->writer_notes == NULL);
    to->writer_notes = from->writer_notes;
    from->writer_notes = NULL;
}

void zk_writer_notes_destroy(zk_replica_t *replica)
{
    if (replica->writer_notes == NULL)
        return;
    zk_writers_free(&replica->writer_notes->writers);
    zk_buffer_free(&replica->writer_notes->unsaved);
    zk_free(replica->writer_notes);
}

/* ---- taking notes ---- */

/* A Java server forwards identities in any order; the first of the set is then an empty address. */
static zk_str_t address_in(const zk_identities_t *identities)
{
    for (int32_t i = 0; i < zk_identities_count(identities); i++) {
        zk_id_t id = zk_identities_at(identities, i);

        if (zk_str_equal_c(id.scheme, "ip") && id.id.length > 0)
            return id.id;
    }
    return ZK_STR_NULL;
}

/* The epoch is in it, because the session may have been another server's for a while. */
static uint64_t hash_of(const zk_identities_t *identities, int64_t zxid)
{
    uint64_t hash = (uint64_t)zxid >> 32;

    for (int32_t i = 0; i < zk_identities_count(identities); i++) {
        zk_str_t id = zk_identities_at(identities, i).id;

        hash = zk_hash_bytes(id.length > 0 ? id.data : "", zk_str_size(id), hash);
    }
    return hash;
}

/* The notes that find no room in `unsaved`, while the disk hangs, are in memory only. */
static void take_note(zk_replica_t *replica, const zk_identities_t *identities, const zk_txn_header_t *header,
                      uint64_t mark)
{
    struct zk_writer_notes *notes = replica->writer_notes;
    zk_writer_t writer = {.session_id = header->client_id, .zxid = header->zxid};

    if (zk_writers_mark(&notes->writers, writer.session_id) == mark)
        return;
    writer.address = address_in(identities);
    if (zk_str_is_null(writer.address))
        return;
    zk_buffer_clear(&replica->text);
    zk_survey_identity(identities, &replica->text);
    writer.identity = zk_buffer_str(&replica->text);
    zk_writers_add(&notes->writers, &writer, mark,
                   zk_buffer_size(&notes->unsaved) < ZK_WRITERS_GENERATION_BYTES / 2 ? &notes->unsaved : NULL);
}

void zk_writer_notes_own(zk_replica_t *replica, const zk_request_t *request, const zk_txn_header_t *header)
{
    uint64_t mark;

    if (replica->writer_notes == NULL || request == NULL || request->identities == NULL ||
        header->type == ZK_OP_ERROR)
        return;
    if (request->client != NULL) /* the identities of a connection only grow */
        mark = zk_hash_u64(request->client->handle) + 2 * (uint64_t)zk_identities_count(request->identities);
    else
        mark = hash_of(request->identities, header->zxid);
    take_note(replica, request->identities, header, mark | 1);
}

void zk_writer_notes_forwarded(zk_replica_t *replica, const zk_identities_t *identities,
                               const zk_txn_header_t *header)
{
    if (replica->writer_notes != NULL)
        take_note(replica, identities, header, hash_of(identities, header->zxid) | 1);
}

/* ---- telling ---- */

/* The state of TASK is the number of changes that are answered. */
zk_code_t zk_writers_answer(zk_survey_task_t *task)
{
    static const zk_writers_t none;
    const struct zk_writer_notes *notes = task->replica->writer_notes;
    zk_writers_question_t question;
    int32_t *done;

    if (!zk_record_decode(&zk_record_writers_question, &question, &task->argument, task->replica->arena))
        return ZK_CODE_MARSHALLING_ERROR;
    if (question.changes.count < 0 || question.changes.count > ZK_SURVEY_CHANGES_MAX)
        return ZK_CODE_BAD_ARGUMENTS;
    if (task->state == NULL) {
        task->state = zk_calloc(1, sizeof(*done));
        zk_write_int(&task->answer, question.changes.count);
    }
    done = task->state;
    for (int32_t end = *done + FOUND_PER_STEP; *done < end && *done < question.changes.count; ++*done) {
        const zk_change_id_t *change = &question.changes.items[*done];
        zk_writer_t writer = zk_writers_find(notes != NULL ? &notes->writers : &none, change->session_id, change->zxid);

        zk_record_encode(&zk_record_writer_row, &(zk_writer_row_t){writer.zxid, writer.address, writer.identity},
                         &task->answer);
    }
    task->has_more = *done < question.changes.count;
    return ZK_CODE_OK;
}
