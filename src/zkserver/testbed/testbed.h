/* testbed.h -- declares the parts of `zkserver test`: throw-away servers that a test steers by lines of input.
 *
 * The servers are threads of this process.  So none can be left behind, and their ports stay reserved while they are
 * stopped.  The thread of the verb creates and destroys them, and reaches a running one only by server/control.h.
 *
 * Invariants
 *   1. Standard output gets one line when the servers serve, one for each line of input, and nothing else.
 *   2. An answer without `error` is written after the command has taken effect on all servers that run.
 *   3. Every wait for an effect ends with the parent, with a stop request, or after `wait_ms`. */
#ifndef ZK_ZKSERVER_TESTBED_TESTBED_H
#define ZK_ZKSERVER_TESTBED_TESTBED_H

#include <stdatomic.h>
#include <apr_file_io.h>

#include "base/plat.h"
#include "server/control.h"
#include "zkserver/verbs_internal.h"

enum { ZK_TESTBED_SERVERS_MAX = 9, ZK_TESTBED_LINE_BYTES_MAX = 200 };

typedef enum zk_testbed_port {
    ZK_TESTBED_PORT_CLIENT,
    ZK_TESTBED_PORT_SECURE,
    ZK_TESTBED_PORT_ADMIN,
    ZK_TESTBED_PORT_QUORUM,
    ZK_TESTBED_PORT_ELECTION,
    ZK_TESTBED_PORTS
} zk_testbed_port_t;

typedef struct zk_testbed_member {
    int id;
    const char *name; /* of its thread in the log */
    const char *dir;  /* with its zoo.cfg, and its dataDir */
    const uint16_t *ports;
    zk_control_view_t view; /* the last one */
    zk_server_t *server;    /* NULL: stopped */
    apr_pool_t *pool;       /* of the server and its configuration */
    plat_thread_t thread;
    atomic_bool has_ended; /* the thread; then `exit_code` is set */
    int exit_code;
} zk_testbed_member_t;

typedef struct zk_testbed_folder {
    const char *path;
    const char *content; /* the folder in it for the servers and the log */
    apr_file_t *lock;
} zk_testbed_folder_t;

typedef struct zk_testbed {
    zk_verbs_t *verbs;
    apr_array_header_t *settings;      /* of zk_property_t: the user's keys for zoo.cfg */
    const apr_array_header_t *defines; /* of const char *: the -D words */
    bool has_secure_port;
    int64_t wait_ms;
    const char *log_path;
    int count;
    zk_testbed_member_t members[ZK_TESTBED_SERVERS_MAX];
} zk_testbed_t;

/* ---- testbed_input.c: what the thread of the verb waits for ---- */

/* Begin to watch the parent, standard input and stop requests; once in a process. */
apr_status_t zk_testbed_listen(void);
/* Has the parent ended, or was a stop requested? */
bool zk_testbed_must_end(void);
/* Take the next *LINE, for zk_free; NULL: none has come.  One that is too long is cut after a byte more than the limit.
 * False: the input has ended. */
bool zk_testbed_take_line(char **line);
/* Sleep for up to MS, or until a line, a stop request or zk_testbed_wake comes; that may be called from any thread. */
void zk_testbed_sleep(int64_t ms);
void zk_testbed_wake(void);

/* ---- testbed_folder.c ---- */

/* These fill NOTE. */
apr_status_t zk_testbed_folder_make(zk_testbed_folder_t *folder, apr_pool_t *pool, zk_note_t *note);
apr_status_t zk_testbed_folder_remove(zk_testbed_folder_t *folder, apr_pool_t *scratch, zk_note_t *note);
/* Remove the folders beside OWN whose process was killed, if they are this user's. */
void zk_testbed_folder_sweep(const zk_testbed_folder_t *own, apr_pool_t *scratch);

/* ---- testbed_settings.c ---- */

/* Read the number of servers and the settings from WORDS.  Fills NOTE. */
bool zk_testbed_read_settings(zk_testbed_t *bed, const zk_verb_arguments_t *words, zk_note_t *note);
/* Reserve the ports in POOL, and write the files of the servers into the folder DIR.  Fills NOTE. */
apr_status_t zk_testbed_lay_out(zk_testbed_t *bed, const char *dir, apr_pool_t *pool, zk_note_t *note);
/* Read the *CONFIG of MEMBER into POOL; it is set also after a failure.  Fills NOTE. */
apr_status_t zk_testbed_load(zk_config_t **config, const zk_testbed_t *bed, const zk_testbed_member_t *member,
                             apr_pool_t *pool, zk_note_t *note);

/* ---- testbed_members.c ---- */

/* Start MEMBER unless it runs.  Fills NOTE. */
apr_status_t zk_testbed_start(zk_testbed_t *bed, zk_testbed_member_t *member, zk_note_t *note);
/* End MEMBER if it runs: as SIGTERM would if IS_ORDERLY, else as SIGKILL. */
void zk_testbed_stop(zk_testbed_t *bed, zk_testbed_member_t *member, bool is_orderly);
/* Give MEMBER the order in CONTROL, and renew its view.  False: it does not run. */
bool zk_testbed_order(zk_testbed_t *bed, zk_testbed_member_t *member, zk_control_t control);
/* Destroy MEMBER if its thread has ended, and report a failure on standard error. */
void zk_testbed_reap(zk_testbed_t *bed, zk_testbed_member_t *member);

/* ---- testbed_commands.c ---- */

/* Carry out the command in LINE, which is changed, and wait for its effect.  Fills NOTE. */
bool zk_testbed_obey(zk_testbed_t *bed, char *line, zk_note_t *note);
/* The member that leads by the last views; NULL: none. */
zk_testbed_member_t *zk_testbed_leader(zk_testbed_t *bed);

#endif
