/* fixture.h -- runs one replica with clients, log and disk in memory, for the tests of this module.
 *
 * Each action is carried out at once: bytes are added to inboxes, records to a log in memory,
 * chunks to a snapshot.  Records become durable when the test calls fixture_sync, or at once
 * (fixture_auto_sync, the default).  After each step the replica checks its invariants. */
#ifndef REPLICA_FIXTURE_H
#define REPLICA_FIXTURE_H

#include "lib/zk_test.h"

#include "base/arena.h"
#include "replica/replica.h"
#include "wire/codec.h"
#include "wire/multi.h"
#include "wire/opcode.h"

#define CLIENTS_MAX 64

/* ---- time, disk, start and stop ---- */

/* Before and after each test: start a replica on an empty tree, with TTLs and digests on. */
void fixture_setup(void);
void fixture_teardown(void);

/* Options of the next replica; change them, then fixture_restart. */
zk_replica_options_t *fixture_options(void);
/* Start a new replica on an empty tree; the log in memory and all connections are removed. */
void fixture_restart(void);
/* Start a new replica that replays the log in memory; all connections are removed. */
void fixture_recover(void);
zk_replica_t *fixture_replica(void);

void fixture_auto_sync(bool on);
void fixture_sync(void); /* sync all records */
void fixture_sync_to(int64_t zxid);
int64_t fixture_logged(void); /* zxid of the newest record appended */
int64_t fixture_synced(void);
/* The record of ZXID, decoded in fixture_arena(). */
zk_txn_decoded_t fixture_record(int64_t zxid);
size_t fixture_record_bytes(int64_t zxid);

void fixture_pass(int64_t ms);  /* advance the clock in ticks of 500 ms */
void fixture_sleep(int64_t ms); /* advance the clock while the server is suspended */
void fixture_set_wall(int64_t wall_ms);
int64_t fixture_wall(void);
int64_t fixture_mono(void);
void fixture_event(zk_event_type_t type); /* handle an event without content */
void fixture_step(zk_event_t event);      /* handle any event, at the present time */
zk_arena_t *fixture_arena(void);          /* reset by fixture_teardown only */
bool fixture_drained(void);
int fixture_rolls(void); /* ROLL_LOG actions so far */
/* Read the log for the client that waits for changes; it reaches back to OLDEST_ZXID.  False: none waits. */
bool fixture_read_changes(int64_t oldest_zxid);
/* Answer the client that wants a part of a snapshot, from byte *FROM on, with BYTES.  False: none does. */
bool fixture_read_backup(int64_t *from, const char *bytes);
/* The events for the audit log since the last call, as audit_text.h prints them. */
const char *fixture_take_audited(void);
/* Switch the invariant check after each step ON or off; it is slow with large trees. */
void fixture_check_every_step(bool on);

/* ---- snapshots ---- */

bool fixture_snapshot_running(void);
int fixture_snapshots_finished(void);
bool fixture_snapshot_waits(void); /* it is complete, but fixture_snapshot_done was not called */
void fixture_snapshot_room(void);
void fixture_snapshot_done(bool failed);
const zk_buffer_t *fixture_snapshot_bytes(void);
int64_t fixture_snapshot_zxid(void);
uint64_t fixture_snapshot_digest(void);
size_t fixture_snapshot_chunk_max(void);

/* ---- clients ---- */

typedef struct client client_t;

client_t *client_open(void);                   /* a connection from 127.0.0.1 without a session */
client_t *client_open_from(zk_origin_t origin);
client_t *client_connect(void);                /* the same with a new session of 10 s */
bool client_is_closed(const client_t *client); /* the replica closed it */
bool client_is_aborted(const client_t *client); /* and discarded its output */
bool client_is_paused(const client_t *client);
void client_hang_up(client_t *client); /* the client disconnects */
int64_t client_session(const client_t *client);
uint32_t client_slot(const client_t *client);
uint64_t client_handle(const client_t *client); /* as in events */
int client_take_blobs(client_t *client);        /* how many were sent to it since the last call */
/* The token of its last LOGIN, taken once; NULL: there was none. */
const char *client_take_login_token(client_t *client);

/* Send a frame: raw bytes, bytes given as hex TEXT with the length, or a request with the next xid,
 * which is returned. */
void client_send_bytes(client_t *client, const void *bytes, size_t size);
void client_send_hex(client_t *client, const char *text);
int32_t client_send(client_t *client, int32_t op, const zk_record_desc_t *desc, const void *record);
/* The same with BODY unchanged. */
int32_t client_send_raw(client_t *client, int32_t op, const void *body, size_t size);
void client_send_connect(client_t *client, int64_t session_id, const uint8_t *password,
                         int32_t timeout_ms, int64_t last_zxid_seen);

/* A frame that a client received. */
typedef struct frame {
    bool present;
    int32_t xid;
    int64_t zxid;
    int32_t err;
    zk_reader_t body;     /* after the header */
    const uint8_t *bytes; /* after the length */
    size_t size;
} frame_t;

frame_t client_next(client_t *client); /* the oldest frame not taken yet */
bool client_has_frame(const client_t *client);
/* Whether the next frame, with its length, equals the bytes in hex TEXT; prints both if not. */
bool client_next_is(client_t *client, const char *text);
/* Whether the next frame is event TYPE on PATH. */
bool client_next_is_event(client_t *client, int type, const char *path);
/* Decode the next frame, which must be a ConnectResponse. */
bool client_next_response(client_t *client, zk_connect_response_t *response);

/* ---- requests; each function waits for the reply and returns its error code ---- */

int32_t client_create(client_t *client, const char *path, const char *data, int32_t flags);
/* The same; NAME (64 bytes) receives the path in the reply. */
int32_t client_create_named(client_t *client, const char *path, int32_t flags, char *name);
int32_t client_create_as(client_t *client, int32_t op, const char *path, zk_acl_vector_t acl,
                         int32_t flags, int64_t ttl);
int32_t client_delete(client_t *client, const char *path, int32_t version);
int32_t client_set(client_t *client, const char *path, const char *data, int32_t version);
int32_t client_set_acl(client_t *client, const char *path, zk_acl_vector_t acl, int32_t version);
int32_t client_exists(client_t *client, const char *path, bool watch, zk_stat_t *stat);
int32_t client_get(client_t *client, const char *path, bool watch, char *data, zk_stat_t *stat);
int32_t client_children(client_t *client, const char *path, bool watch);
int32_t client_add_watch(client_t *client, const char *path, int32_t mode);
/* Authenticate as the superuser, with the password that the fixture gives to the owner of the data. */
client_t *client_as_super(client_t *client);
int32_t client_auth(client_t *client, const char *scheme, const char *credential);
int32_t client_ping(client_t *client);
/* The reply to XID, which must be the next frame that is not an event; fails the test otherwise. */
frame_t client_answer(client_t *client, int32_t xid);

/* Without waiting. */
int32_t client_post_create(client_t *client, const char *path, const char *data, int32_t flags);
int32_t client_post_set(client_t *client, const char *path, const char *data, int32_t version);
int32_t client_post_delete(client_t *client, const char *path, int32_t version);
int32_t client_post_get(client_t *client, const char *path, bool watch);
int32_t client_post_close(client_t *client);

/* ACL lists. */
zk_acl_vector_t acl_open(void);
zk_acl_vector_t acl_of(int32_t perms, const char *scheme, const char *id);

#endif
