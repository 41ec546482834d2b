/* survey_links.c -- spreads the question of a survey over the links between servers, and brings the answers back.
 *
 * The links form a tree: the leader, its learners, and observers below followers.  A member passes a question to all
 * its links but the one that brought it, so each gets it once.  An answer goes up, then down, and never up again; no
 * server between keeps anything.  What is lost with a link is missed by the origin. */
#include "replica/diagnostics/survey_links.h"

#include "auth/aliases.h"
#include "replica/replica_internal.h"
#include "replica/replication/zab_events.h"
#include "wire/codec.h"
#include "wire/packet.h"

enum { PIECE_BYTES_MAX = 64 * 1024 };

static void ask_one(zk_replica_t *replica, int64_t sid, uint64_t link, uint32_t features, zk_str_t question,
                    zk_buffer_t *neighbours)
{
    const zk_survey_neighbour_t neighbour = {sid, (features & ZK_ZAB_FEATURE_SURVEY) != 0};

    zk_buffer_append(neighbours, &neighbour, sizeof(neighbour));
    if (neighbour.is_asked)
        zk_zab_events_send(replica, link, ZK_PACKET_QUESTION, 0, question, NULL);
}

void zk_survey_links_spread(zk_replica_t *replica, zk_str_t question, const uint64_t *came_by, zk_buffer_t *neighbours)
{
    int64_t master = zk_zab_master(replica->zab), sid;
    size_t index = 0;
    uint32_t features;
    uint64_t link;

    while (zk_zab_next_learner(replica->zab, &index, &sid, &link, &features))
        if (came_by == NULL || link != *came_by)
            ask_one(replica, sid, link, features, question, neighbours);
    if (replica->role == ZK_ROLE_LEARNER && (came_by == NULL || *came_by != 0))
        ask_one(replica, master >= 0 ? master : zk_zab_leader(replica->zab), 0, zk_zab_leader_features(replica->zab),
                question, neighbours);
}

bool zk_survey_links_ask(zk_replica_t *replica, const zk_survey_origin_t *origin, const zk_survey_request_t *request,
                         const zk_identities_t *identities, zk_buffer_t *neighbours)
{
    int32_t count = zk_identities_count_with_aliases(identities);
    zk_id_t *ids = zk_arena_calloc(replica->arena, (size_t)count + 1, sizeof(*ids));
    const zk_survey_question_t question = {*origin, *request, {count, ids}};
    zk_buffer_t encoded = ZK_BUFFER_INIT;
    bool fits;

    for (int32_t i = 0; i < count; i++)
        ids[i] = zk_identities_at(identities, i);
    zk_record_encode(&zk_record_survey_question, &question, &encoded);
    fits = zk_buffer_size(&encoded) <= (size_t)replica->options.record_bytes_max;
    if (fits)
        zk_survey_links_spread(replica, zk_buffer_str(&encoded), NULL, neighbours);
    zk_buffer_free(&encoded);
    return fits;
}

void zk_survey_links_pass_on(zk_replica_t *replica, const zk_survey_origin_t *origin, zk_str_t piece, bool may_go_up)
{
    uint32_t features;
    uint64_t link;

    if (zk_zab_events_find_way(replica, origin->sid, origin->via, may_go_up, &link, &features) &&
        (features & ZK_ZAB_FEATURE_SURVEY) != 0)
        zk_zab_events_send(replica, link, ZK_PACKET_ANSWER, 0, piece, NULL);
}

void zk_survey_links_answer(zk_replica_t *replica, const zk_survey_piece_t *whole)
{
    int32_t half = replica->options.record_bytes_max / 2 + 1; /* the other one is for the neighbours */
    int32_t bytes_max = half < PIECE_BYTES_MAX ? half : PIECE_BYTES_MAX;
    zk_survey_piece_t piece = *whole;
    zk_buffer_t encoded = ZK_BUFFER_INIT;

    do {
        int32_t left = whole->bytes.length - piece.offset;

        piece.is_last = left <= bytes_max;
        piece.bytes.length = piece.is_last ? left : bytes_max;
        piece.bytes.data = left > 0 ? whole->bytes.data + piece.offset : "";
        piece.neighbours.count = piece.is_last ? whole->neighbours.count : 0;
        zk_buffer_clear(&encoded);
        zk_record_encode(&zk_record_survey_piece, &piece, &encoded);
        zk_survey_links_pass_on(replica, &whole->origin, zk_buffer_str(&encoded), true);
        piece.offset += piece.bytes.length;
    } while (!piece.is_last);
    zk_buffer_free(&encoded);
}
