/* session.h -- keeps a client session with this server, and sends blocking requests.
 *
 * It belongs to one thread at a time.  Its identities are the address of the browser, the certificate that the
 * browser has shown, and what was proved by zk_console_session_login.  A connection that is lost, because this
 * server looks for a leader for example, is made again with the next request, and the login is repeated. */
#ifndef ZK_CONSOLE_SESSION_H
#define ZK_CONSOLE_SESSION_H

#include "admin/access.h"
#include "base/arena.h"
#include "net/inside.h"
#include "transport/proof.h"
#include "wire/code.h"
#include "wire/records.h"

/* A request without an answer after this ends the connection. */
enum { ZK_CONSOLE_ANSWER_MS_MAX = 10000 };

typedef struct zk_console_session zk_console_session_t;

/* Create a session for the browser at ADDRESS, whose certificate has SUBJECT (NULL: none).  Nothing is sent yet. */
zk_console_session_t *zk_console_session_create(zk_net_t *net, const zk_access_rules_t *rules,
                                                const char *address, const char *subject);
/* End the session and free it. */
void zk_console_session_destroy(zk_console_session_t *session);

/* Add the credential AUTH of SCHEME, as `addauth` does; with `sasl` log in by SASL, and AUTH is USER:PASSWORD. */
zk_code_t zk_console_session_login(zk_console_session_t *session, const char *scheme,
                                   zk_str_t auth);

/* Send RECORD of kind DESC as OPCODE, wait for the answer and decode it as REPLY_DESC into REPLY (NULL: nothing to
 * decode), with memory from ARENA.  ZK_CODE_CONNECTION_LOSS: this server does not serve clients, or has refused
 * this one.  After a lost connection a read is repeated once, a write never. */
zk_code_t zk_console_session_call(zk_console_session_t *session, int32_t opcode,
                                  const zk_record_desc_t *desc, const void *record,
                                  const zk_record_desc_t *reply_desc, void *reply,
                                  zk_arena_t *arena);

/* Send the encoded REQUEST once; *ANSWER, in ARENA, is what follows the header of the reply. */
zk_code_t zk_console_session_send(zk_console_session_t *session, int32_t opcode, zk_str_t request, zk_str_t *answer,
                                  zk_arena_t *arena);

/* Ask for the COUNT znodes at PATHS at once, and store the answer for each in CODES and, where that is OK, in STATS.
 * Returns CONNECTION_LOSS if an answer is missing. */
zk_code_t zk_console_session_exists(zk_console_session_t *session, const zk_str_t *paths,
                                    int32_t count, zk_code_t *codes, zk_stat_t *stats,
                                    zk_arena_t *arena);

/* Wait up to TIMEOUT_MS for the next event of a watch, whose path is in ARENA; false: none came.  *IS_LOST: the
 * connection has ended, and its watches with it, or there were too many events to keep. */
bool zk_console_session_event(zk_console_session_t *session, int32_t timeout_ms,
                              zk_watcher_event_t *event, bool *is_lost, zk_arena_t *arena);

/* Keep the session alive; to be called every few seconds. */
void zk_console_session_ping(zk_console_session_t *session);

/* 0: there is none now. */
int64_t zk_console_session_id(const zk_console_session_t *session);

#endif
