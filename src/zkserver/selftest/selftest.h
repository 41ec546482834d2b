/* selftest.h -- declares `selftest`, and what its files share. */
#ifndef ZK_ZKSERVER_SELFTEST_SELFTEST_H
#define ZK_ZKSERVER_SELFTEST_SELFTEST_H

#include "base/plat_inspect.h"
#include "zkserver/verbs_internal.h"

/* `selftest`; returns the exit code. */
int zk_verb_selftest(zk_verbs_t *verbs, const zk_verb_arguments_t *words, const zk_instance_t *instance);

enum { ZK_SELFTEST_SERVERS = 4, ZK_SELFTEST_WAIT_MS = 120000 };

#define ZK_SELFTEST_USERS "S-1-5-11" /* Authenticated Users */

typedef struct zk_selftest_server {
    const char *name; /* of its service */
    const char *config_dir, *config_file, *data_dir;
    int port; /* for clients */
} zk_selftest_server_t;

/* One run, in a throw-away installation. */
typedef struct zk_selftest {
    FILE *out;
    const char *home;
    const char *program;                               /* the copy of this one */
    zk_selftest_server_t servers[ZK_SELFTEST_SERVERS]; /* a standalone one, then the members by id */
    int passed, pretended, failed;
    apr_pool_t *pool;
} zk_selftest_t;

/* ---- selftest.c ---- */

/* Report that WHAT holds, or with a FAULT that it does not.  Returns whether it does. */
bool zk_selftest_report(zk_selftest_t *test, const char *what, const char *fault);

/* The same for what wine lacks: there, and only there, a FAULT is reported as pretended. */
void zk_selftest_report_of_windows(zk_selftest_t *test, const char *what, const char *fault);

/* Pause between two looks at something; false, without a pause, after END_MS or Ctrl+C. */
bool zk_selftest_waits(int64_t end_ms);

/* ---- selftest_home.c; what can fail returns its fault, or NULL ---- */

/* The path of NAME in the installation. */
const char *zk_selftest_path(const zk_selftest_t *test, const char *name);

/* Create the installation in a new folder below PARENT; TEST->home is set if there is something to remove. */
const char *zk_selftest_lay_out(zk_selftest_t *test, const char *parent);

/* Install and start the services FIRST to LAST. */
const char *zk_selftest_start(zk_selftest_t *test, int first, int last);

/* Rename the program while the services run it, as an upgrade does, and rename it back. */
const char *zk_selftest_rename_program(zk_selftest_t *test);

/* Print the end of each server's log. */
void zk_selftest_print_logs(zk_selftest_t *test);

/* Remove services and installation. */
const char *zk_selftest_remove(zk_selftest_t *test);

/* ---- the checks ---- */

/* selftest_servers.c: of the standalone service and of the ensemble; false if they do not serve. */
bool zk_selftest_check_service(zk_selftest_t *test);
bool zk_selftest_check_ensemble(zk_selftest_t *test);

/* selftest_rights.c: of all files, after both. */
void zk_selftest_check_rights(zk_selftest_t *test);

#endif
