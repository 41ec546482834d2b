/* packets.c -- encodes and decodes packets between servers, and sends them. */
#include "zab/machine.h"

#include "wire/codec.h"

zk_span_t zk_machine_encode(zk_zab_outputs_t *outputs, int32_t type, int64_t zxid, zk_str_t data)
{
    zk_span_t span = {outputs->bytes->length, 0};

    zk_write_int(outputs->bytes, type);
    zk_write_long(outputs->bytes, zxid);
    zk_write_str(outputs->bytes, data);
    zk_write_int(outputs->bytes, -1);
    span.length = outputs->bytes->length - span.offset;
    return span;
}

void zk_machine_send(uint64_t link, zk_span_t span, zk_zab_outputs_t *outputs)
{
    zk_zab_output_t *output = zk_zab_output(outputs, ZK_ZAB_PEER_SEND);

    output->link = link;
    output->offset = span.offset;
    output->length = span.length;
}

void zk_machine_close(uint64_t link, zk_zab_outputs_t *outputs)
{
    zk_zab_output(outputs, ZK_ZAB_PEER_CLOSE)->link = link;
}

void zk_machine_upward(int64_t sid, uint64_t link, const zk_quorum_packet_t *packet,
                       zk_zab_outputs_t *outputs)
{
    zk_zab_output_t *output = zk_zab_output(outputs, ZK_ZAB_REPLICA_PACKET);

    output->sid = sid;
    output->link = link;
    output->packet = packet;
}

const zk_quorum_packet_t *zk_machine_decode(zk_zab_t *zab, zk_reader_t *reader)
{
    zk_quorum_packet_t *packet = zk_arena_calloc(zab->arena, 1, sizeof(*packet));

    return zk_record_decode(&zk_record_quorum_packet, packet, reader, zab->arena) ? packet : NULL;
}

void zk_zab_send_packet(zk_zab_t *zab, uint64_t link, const zk_quorum_packet_t *packet,
                        zk_zab_outputs_t *outputs)
{
    zk_span_t span = {outputs->bytes->length, 0};
    zk_peer_t *peer = NULL;

    if (!zab->is_serving || (link == 0 && zab->state == ZK_SERVER_LEADING) ||
        (link != 0 && zab->state != ZK_SERVER_LEADING && !zab->is_observer_master))
        return;
    if (link != 0 &&
        ((peer = zk_leader_find(zab, link)) == NULL || peer->stage < ZK_PEER_WAIT_NEWLEADER))
        return;
    zk_record_encode(&zk_record_quorum_packet, packet, outputs->bytes);
    span.length = outputs->bytes->length - span.offset;
    if (peer != NULL)
        zk_sync_send(zab, peer, span, outputs);
    else
        zk_machine_send(zab->learner.link, span, outputs);
}
