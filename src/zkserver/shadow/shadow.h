/* shadow.h -- `shadow`: observes a running ensemble with data of its own, and tells whether this server could take
 * over from a member.
 *
 * Nothing of that member is used but its configuration: the observer has another id, another data directory and no
 * port at all, and no server list has it, so it can neither vote nor be counted. */
#ifndef ZK_ZKSERVER_SHADOW_SHADOW_H
#define ZK_ZKSERVER_SHADOW_SHADOW_H

#include "server/comparison.h"
#include "zkserver/verbs_internal.h"

/* Exit codes; wrong arguments are ZK_VERB_USAGE. */
enum { ZK_SHADOW_CAN = 0, ZK_SHADOW_CANNOT = 1, ZK_SHADOW_UNDECIDED = 3 };

enum { ZK_SHADOW_DEFAULT_MS = 60000 };

typedef struct zk_shadow_plan {
    const char *config_file; /* NULL: the one that other verbs use */
    const char *data_dir;    /* NULL: a temporary one */
    int64_t for_ms;          /* to compare, once it has the data */
} zk_shadow_plan_t;

/* Read GIVEN into PLAN; false, with a sentence in NOTE, if a value is invalid. */
bool zk_shadow_read(zk_shadow_plan_t *plan, const zk_arguments_t *given, zk_note_t *note);

/* ---- shadow_config.c ---- */

/* Make the configuration of an observer that keeps its data in DATA_DIR, and connects to the other servers with the
 * server list, certificates and logins of MEMBER.  It lives as long as MEMBER.  On failure NOTE says why. */
apr_status_t zk_shadow_config(zk_config_t **config, const zk_config_t *member, const char *data_dir,
                              zk_note_t *note);

/* ---- shadow_report.c ---- */

/* How an observation ended. */
typedef struct zk_shadow_result {
    const zk_comparison_t *comparison;
    int64_t compared_ms; /* -1: it never had the data of a leader */
    const char *failure; /* why it could not go on; NULL: it could */
} zk_shadow_result_t;

/* Print the one line that says whether this server could take over, and why; returns the exit code. */
int zk_shadow_report(FILE *out, const zk_shadow_result_t *result);

/* Print to ERR what operators should know of the data that was received, a line each. */
void zk_shadow_advise(FILE *err, const zk_comparison_t *comparison, const zk_config_t *member);

#endif
