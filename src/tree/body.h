/* body.h -- private to tree/: packs everything that a znode holds into one piece of memory.
 *
 *   bytes  4, 4, 4             4            2          1      1    6, 6          1          ...    ...   ...
 *          parent, next, prev  digest base  data size  parts  ACL  czxid, ctime  name size  parts  name  data
 *
 * Most znodes have no children and no owner and were not changed since their creation, so that the rest of their stat
 * follows from czxid and ctime.  Any other value is in one of the parts, which `parts` lists:
 *
 *   part             bytes  holds                          is there
 *   CHANGE              16  mzxid, mtime, version          if one differs from czxid, ctime, 0
 *   CHILDREN            14  first child, cversion, pzxid   if one differs from 0, 0, czxid
 *   OWNER                8  ephemeralOwner                 if not 0
 *   ACCESS               8  slot of the ACL, aversion      from slot 255 on, and if aversion is not 0
 *   WIDE_STAT           64  the whole stat                 if a zxid or time is negative or above 48 bits
 *   LONG_NAME            4  size of the name               from 255 bytes on
 *
 * The first change of a znode does not move its body into a larger cell, because each moved body would leave a hole in
 * a page.  Instead czxid, ctime, mzxid and mtime are stored in a piece of 24 bytes (CHANGE_APART), and its address and
 * the version replace czxid and ctime in the body.  A body that is made later, such as by a load, has the part CHANGE.
 *
 * Data above ZK_BODY_DATA_MAX bytes are in a piece of their own (DATA_APART), with its address and size in their
 * place.  That of large data is the content of a blob (zk_data_blob), so that replies need no copy. */
#ifndef ZK_TREE_BODY_H
#define ZK_TREE_BODY_H

#include <string.h>

#include "base/bytes.h"
#include "tree/cells.h"
#include "wire/records.h"

#define ZK_BODY_DATA_MAX 448 /* with the parts of most znodes within ZK_CELL_BYTES_MAX */

enum {
    ZK_BODY_CHANGE = 1,
    ZK_BODY_CHILDREN = 2,
    ZK_BODY_OWNER = 4,
    ZK_BODY_ACCESS = 8,
    ZK_BODY_WIDE_STAT = 16,
    ZK_BODY_LONG_NAME = 32,
    ZK_BODY_PARTS = 63,
    ZK_BODY_CHANGE_APART = 64,
    ZK_BODY_DATA_APART = 128
};

typedef struct zk_body {
    uint32_t parent; /* slots */
    uint32_t next;
    uint32_t prev;        /* in the first child: number of children of the parent */
    uint32_t digest_base; /* CRC over path and data */
    uint16_t data_size;   /* UINT16_MAX: null */
    uint8_t parts;
    uint8_t acl;
    uint8_t birth[12]; /* czxid and ctime, or what CHANGE_APART needs */
    uint8_t name_size;
    uint8_t bytes[];
} zk_body_t;

/* Bytes of the parts in a set of them. */
extern const uint8_t zk_body_parts_size[ZK_BODY_PARTS + 1];

/* A body with links and digest base 0, of a znode with the ACL in SLOT of the table. */
zk_body_t *zk_body_create(zk_cells_t *cells, zk_str_t name, zk_str_t data, uint32_t acl,
                          const zk_stat_persisted_t *stat);
void zk_body_free(zk_cells_t *cells, zk_body_t *body);

/* Pass BODY and its pieces to zk_cells_move.  Returns its address. */
zk_body_t *zk_body_move(zk_cells_t *cells, zk_body_t *body);

/* Replace PIECE, which is in a segment and is BODY or holds its data, with a copy.  Returns the address of BODY. */
zk_body_t *zk_body_move_large(zk_cells_t *cells, zk_body_t *body, const void *piece);

/* The memory of BODY and of its pieces. */
int64_t zk_body_memory(const zk_body_t *body);

zk_str_t zk_body_data(const zk_body_t *body); /* null kept null */
void zk_body_stat(const zk_body_t *body, zk_stat_persisted_t *stat);
int64_t zk_body_owner(const zk_body_t *body); /* ephemeralOwner */
uint32_t zk_body_acl(const zk_body_t *body);  /* slot in the table */

/* Replace the stat, and the data unless DATA is NULL.  Like the next two functions, it returns BODY, or where that has
 * moved to. */
zk_body_t *zk_body_change(zk_cells_t *cells, zk_body_t *body, const zk_str_t *data, const zk_stat_persisted_t *stat);
zk_body_t *zk_body_set_acl(zk_cells_t *cells, zk_body_t *body, uint32_t acl);
zk_body_t *zk_body_set_first_child(zk_cells_t *cells, zk_body_t *body, uint32_t first_child);

/* Where czxid and ctime are. */
static inline const uint8_t *zk_body_birth(const zk_body_t *body)
{
    const uint8_t *piece = body->birth;

    if ((body->parts & ZK_BODY_CHANGE_APART) != 0)
        memcpy(&piece, body->birth, sizeof(piece));
    return piece;
}

static inline zk_str_t zk_body_name(const zk_body_t *body)
{
    const char *name = (const char *)body->bytes + zk_body_parts_size[body->parts & ZK_BODY_PARTS];

    /* The size of a long name is the last part. */
    return zk_str_n(name, (body->parts & ZK_BODY_LONG_NAME) == 0 ? body->name_size : zk_get_u32(name - 4));
}

static inline uint32_t zk_body_first_child(const zk_body_t *body)
{
    if ((body->parts & ZK_BODY_CHILDREN) == 0)
        return 0;
    return zk_get_u32(body->bytes + zk_body_parts_size[body->parts & (ZK_BODY_CHILDREN - 1)]);
}

#endif
