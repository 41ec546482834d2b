/* acl_encoder.h -- encodes the ACL table of one moment in bounded steps, between which the table may change. */
#ifndef ZK_TREE_ACL_ENCODER_H
#define ZK_TREE_ACL_ENCODER_H

#include "tree/acl.h"

typedef struct zk_acl_encoder {
    struct zk_acl_encoder *next; /* of the same table */
    zk_buffer_t *buffer;
    uint32_t slot, slots_end; /* the slots that are not encoded yet */
    int64_t last_id;          /* newer lists are left out */
} zk_acl_encoder_t;

/* Begin to append TABLE to BUFFER, in the format of zk_acl_table_encode_marked, and take the first step.  A list that
 * is freed before its turn is appended at that moment. */
void zk_acl_encoder_begin(zk_acl_encoder_t *encoder, zk_acl_table_t *table, int64_t zxid, zk_buffer_t *buffer);
/* Append some more lists, if there are any. */
void zk_acl_encoder_step(zk_acl_encoder_t *encoder, const zk_acl_table_t *table);
void zk_acl_encoder_end(zk_acl_encoder_t *encoder, zk_acl_table_t *table);

static inline bool zk_acl_encoder_has_more(const zk_acl_encoder_t *encoder)
{
    return encoder->slot < encoder->slots_end;
}

#endif
