/* verbs_internal.h -- declares functions shared by the files of the verbs. */
#ifndef ZK_ZKSERVER_VERBS_INTERNAL_H
#define ZK_ZKSERVER_VERBS_INTERNAL_H

#include "config/config.h"
#include "transport/stream.h"
#include "zkserver/instance.h"
#include "zkserver/verbs.h"

enum { ZK_VERB_OK = 0, ZK_VERB_FAILED = 1, ZK_VERB_USAGE = 2 };

/* The parsed arguments of one call. */
typedef struct zk_verb_arguments {
    const char *verb;
    const char *config_dir;      /* of --config; NULL without */
    const char *config;          /* the CONFIG word; NULL without */
    apr_array_header_t *defines; /* of const char *: the -D words */
    apr_array_header_t *rest;    /* of const char *: words for the verb itself */
    const char *service;         /* from -n, and then as found; NULL: not a service */
    int wait_seconds;            /* of --wait; 0 without */
} zk_verb_arguments_t;

/* Each runs its verb and returns the exit code.  The header line has been printed. */
int zk_verb_check(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                  const zk_instance_t *instance);
int zk_verb_start(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                  const zk_instance_t *instance);
int zk_verb_stop(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                 const zk_instance_t *instance);
int zk_verb_status(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                   const zk_instance_t *instance);
int zk_verb_live(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                 const zk_instance_t *instance);
int zk_verb_ready(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                  const zk_instance_t *instance);
int zk_verb_cluster(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                    const zk_instance_t *instance);
int zk_verb_join(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                 const zk_instance_t *instance);
int zk_verb_leave(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                  const zk_instance_t *instance);
int zk_verb_operate(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                    const zk_instance_t *instance);
int zk_verb_shadow(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                   const zk_instance_t *instance);
int zk_verb_initialize(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                       const zk_instance_t *instance);

/* Would the server of INSTANCE, if it runs, start again after a stop?  Else prints why; returns the exit code. */
int zk_verb_check_restart(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                          const zk_instance_t *instance);

/* Can the data directories of CONFIG be used?  Creates and changes nothing.  Fills NOTE. */
apr_status_t zk_verb_check_data(const zk_config_t *config, apr_pool_t *pool, zk_note_t *note);

/* The mode that the server of INSTANCE reports ("follower"), in POOL; NULL when it does not
 * serve. */
const char *zk_verb_mode(const zk_instance_t *instance, apr_pool_t *pool);

/* The same, and whether the server *ANSWERS at all. */
const char *zk_verb_ask_mode(bool *answers, const zk_instance_t *instance, apr_pool_t *pool);

/* The port at which clients reach the server of INSTANCE, from its files; NULL: unknown. */
const char *zk_verb_client_port(const zk_instance_t *instance);

/* The *CONNECT string of the server of INSTANCE, and the *LAYER of that port (NULL: none), in POOL.  Fills NOTE. */
apr_status_t zk_verb_find_own(const char **connect, const zk_layer_t **layer, const zk_instance_t *instance,
                              apr_pool_t *pool, zk_note_t *note);

/* Why a server failed, according to file PATH after offset FROM; in POOL, may be "". */
const char *zk_verb_find_reason(const char *path, int64_t from, apr_pool_t *pool);

/* ---- launch.c ---- */

/* A configuration with the properties of the environment and the -D words, and no file yet. */
zk_config_t *zk_verb_define(zk_verbs_t *verbs, const zk_verb_arguments_t *words);

/* The configuration of INSTANCE as its server would read it: the environment's properties, then the
 * -D words, then the file.  Fills NOTE. */
apr_status_t zk_verb_load(zk_config_t **config, zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                          const zk_instance_t *instance, zk_note_t *note);

/* The command line of the server of INSTANCE in the background, ended by NULL, in the pool of
 * VERBS. */
const char *const *zk_verb_command(zk_verbs_t *verbs, const zk_verb_arguments_t *words,
                                   const zk_instance_t *instance);

#endif
