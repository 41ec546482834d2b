/* pod.h -- declares what the files of `pod` share: a server as a pod of a StatefulSet in Kubernetes.
 *
 * The pod with the ordinal N is server N + 1.  Kubernetes tells a pod neither why it is started nor why it is stopped,
 * so it reads from the API how many pods are wanted, how many exist, and which pods have a volume.
 *
 * Invariants
 *   1. Only pod 0 founds an ensemble, and only after the pod of every other volume has said that its volume is new.
 *   2. Any other server with a new volume starts as an observer, and has no vote before it has the data.
 *   3. A server is added only while its ordinal is below the number of replicas, and removed only while it is not.
 *   4. No data of a server is deleted or renamed.
 *   5. Only a pod 0 that founds the ensemble takes a restored backup, and only into a volume without data. */
#ifndef ZK_ZKSERVER_POD_POD_H
#define ZK_ZKSERVER_POD_POD_H

#include <stdatomic.h>

#include "http/http.h"
#include "zkserver/join/remote_list.h"
#include "zkserver/verbs_internal.h"

/* installer/helm has the same numbers. */
enum {
    ZK_POD_REPLICAS_MAX = 9,
    ZK_POD_QUORUM_PORT = 2888,
    ZK_POD_ELECTION_PORT = 3888,
    ZK_POD_PROBE_PORT = 7000, /* of the server, and of `pod run` before it */
    ZK_POD_WATCH_PORT = 7001
};

typedef struct zk_pod {
    zk_verbs_t *verbs;
    const zk_verb_arguments_t *words;
    const char *config_file;
    const char *set;    /* the name of the StatefulSet */
    const char *domain; /* SERVICE.NAMESPACE.svc... */
    const char *space;  /* the namespace */
    int32_t ordinal;
    const char *api;      /* HOST:PORT */
    const char *account;  /* the folder with `token` and `ca.crt` for it */
    const char *settings; /* a zoo.cfg without servers */
    const char *tls;      /* the folder with `tls.key` and `tls.crt`; NULL: none */
    zk_note_t said;       /* the last line of zk_pod_say */
} zk_pod_t;

/* ---- pod.c ---- */

/* The host of the pod with ORDINAL, and the value of its key server.N. */
const char *zk_pod_host(const zk_pod_t *pod, int64_t ordinal, apr_pool_t *pool);
const char *zk_pod_line(const zk_pod_t *pod, int64_t ordinal, bool is_observer, apr_pool_t *pool);

/* Is MEMBER one of the pods? */
bool zk_pod_has_member(const zk_pod_t *pod, const zk_member_t *member, apr_pool_t *scratch);

/* Print a line, unless it is the last one again. */
void zk_pod_say(zk_pod_t *pod, const char *format, ...) ZK_PRINTF(2, 3);

/* Give the pod with ORDINAL a vote, or else remove it from the list, as `join` and `leave` do.  The session is with the
 * server of this pod, which knows the superuser's password even if the secret has changed.  Prints what happens. */
bool zk_pod_change_list(zk_pod_t *pod, int64_t ordinal, bool joins);

/* ---- the three commands; they return the exit code ---- */

int zk_pod_run(zk_pod_t *pod);
int zk_pod_watch(zk_pod_t *pod);
int zk_pod_stop(zk_pod_t *pod);

/* ---- pod_api.c; a function with a NOTE fills it ---- */

/* Read spec.replicas from BODY, a Scale object in JSON. */
bool zk_pod_parse_scale(const char *body, int32_t *replicas, zk_note_t *note);

/* Read the number of pods that the StatefulSet is to have; 0 if it is gone.  APR_EACCES: the API denies access,
 * although the token has not expired. */
apr_status_t zk_pod_ask_replicas(const zk_pod_t *pod, int32_t *replicas, apr_pool_t *scratch, zk_note_t *note);

/* True if fewer pods exist than the StatefulSet is to have.  A pod that is down or terminating still exists.  False if
 * the API does not tell. */
bool zk_pod_lacks_pods(const zk_pod_t *pod, apr_pool_t *scratch);

/* Does the claim for the volume of the pod with ORDINAL exist? */
apr_status_t zk_pod_ask_claim(const zk_pod_t *pod, int32_t ordinal, bool *exists, apr_pool_t *scratch,
                              zk_note_t *note);

/* ---- pod_http.c ---- */

typedef struct zk_pod_request {
    const char *host;
    uint16_t port;
    const zk_layer_t *layer; /* NULL: none */
    const char *token;       /* NULL: none */
    const char *path;
} zk_pod_request_t;

/* The body of RESPONSE, and its *STATUS; NULL if it is not an HTTP response. */
const char *zk_pod_parse_response(const char *response, int *status);

/* GET; *BODY is in POOL, and unchanged after a failure.  APR_ECONNREFUSED if the port is closed.  Fills NOTE. */
apr_status_t zk_pod_get(const zk_pod_request_t *request, int *status, const char **body, apr_pool_t *pool,
                        zk_note_t *note);

/* Answers /livez and /readyz for a container that has no server. */
typedef struct zk_pod_probes {
    const char *not_ready; /* the answer until `is_ready` is set */
    atomic_bool is_ready;
    zk_http_t *http; /* for zk_http_destroy */
} zk_pod_probes_t;

/* Fills NOTE. */
apr_status_t zk_pod_probes_start(zk_pod_probes_t *probes, uint16_t port, zk_note_t *note);

/* ---- pod_restore.c ---- */

/* If the release has a restore Job, request its data, move that into DATA_DIR and set *HAS_DATA.  Without such a Job,
 * succeed and do nothing.  Fails and fills NOTE until the data is there; call it again. */
apr_status_t zk_pod_restore_take(const zk_pod_t *pod, const char *data_dir, bool *has_data, apr_pool_t *scratch,
                                 zk_note_t *note);

/* Remove what restore Jobs have left in DATA_DIR, as far as possible. */
void zk_pod_restore_clean(const char *data_dir, apr_pool_t *scratch);

/* ---- pod_files.c; each fills NOTE ---- */

/* Write the lines SERVERS as the list with VERSION; *FILE is its path, in POOL. */
[[nodiscard]] apr_status_t zk_pod_write_list(const zk_pod_t *pod, const char **file, const char *servers,
                                             int64_t version, apr_pool_t *pool, zk_note_t *note);

/* Write myid to DATA_DIR, and zoo.cfg: the settings, the superuser's digest, and the path LIST_FILE. */
[[nodiscard]] apr_status_t zk_pod_write_config(const zk_pod_t *pod, const char *data_dir, const char *list_file,
                                               apr_pool_t *scratch, zk_note_t *note);

/* A secret has key and certificate in two files: keep both in the one that the settings name as the key store. */
[[nodiscard]] apr_status_t zk_pod_write_key_store(const zk_pod_t *pod, apr_pool_t *scratch, zk_note_t *note);

#endif
