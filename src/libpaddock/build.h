/* build.h -- encodes the bodies of requests from the arguments of the API. */
#ifndef ZK_LIBPADDOCK_BUILD_H
#define ZK_LIBPADDOCK_BUILD_H

#include "libpaddock/session.h"

/* LENGTH bytes at DATA as they are sent: null where LENGTH is negative or DATA is missing. */
zk_str_t zk_build_bytes(const char *data, int length);

/* A request whose body is PATH, with the chroot before it: sync, get ACL and the like.  The caller appends
 * any other fields. */
int zk_build_path(zhandle_t *zh, int32_t opcode, zk_reply_kind_t kind, const char *path,
                  zk_api_request_t **made);

/* A request whose body is PATH and the watch flag, which is set unless the fn of WATCHER is NULL;
 * the watch is of KIND_OF_WATCH. */
int zk_build_watched(zhandle_t *zh, int32_t opcode, zk_reply_kind_t kind, const char *path,
                     zk_watch_kind_t kind_of_watch, zk_watcher_t watcher, zk_api_request_t **made);

/* The type of a create with MODE: that for a container or a TTL, or else OTHERWISE. */
int zk_build_create_type(int mode, int otherwise);

/* Append the record of a create of TYPE (ZOO_CREATE_OP or another create) to BODY. */
int zk_build_create_record(zhandle_t *zh, zk_buffer_t *body, int type, const char *path,
                           const char *data, int length, const struct ACL_vector *acl, int mode,
                           int64_t ttl);

/* Append ACL as a jute vector; NULL is an empty one. */
void zk_build_acl(zk_buffer_t *body, const struct ACL_vector *acl);

/* The handle's own watcher where WATCH is not 0, else none. */
zk_watcher_t zk_build_own_watcher(zhandle_t *zh, int watch);

/* Call REQUEST, decode its answer into ANSWER, free it.  ARENA may be NULL where the answer is void
 * or that of a multi.  Returns the code. */
int zk_build_call(zhandle_t *zh, zk_api_request_t *request, zk_answer_t *answer, zk_arena_t *arena);

/* Call REQUEST, whose answer is data and a stat: *BUFFER_LEN is the room in BUFFER and becomes the
 * number of bytes written, -1 for null data.  STAT may be NULL. */
int zk_build_call_data(zhandle_t *zh, zk_api_request_t *request, char *buffer, int *buffer_len,
                       struct Stat *stat);

#endif
