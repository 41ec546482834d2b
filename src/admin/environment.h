/* environment.h -- tells version, system and paths, which `envi` and the first lines of the log show. */
#ifndef ZK_ADMIN_ENVIRONMENT_H
#define ZK_ADMIN_ENVIRONMENT_H

/* Call VISIT(BATON, key, value) for each key of upstream's list, in its order.  The strings are
 * valid during the call.  Values that only a Java machine has are "<NA>".  May read the system's
 * user database, which can be slow. */
void zk_environment_visit(void (*visit)(void *baton, const char *key, const char *value),
                          void *baton);

#endif
