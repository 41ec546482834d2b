/* probes.h -- answers the probes of orchestrators, at any port with HTTP.
 *
 *   /livez    200 while the main loop passes, and while data is loaded; 503 if the loop or a restore is stalled
 *   /readyz   200 while this server serves clients with a quorum, and its disk does not hang; else 503
 *
 * Both answer with a line of text that says why.  Orchestrators restart a server that is not live, and send no
 * clients to one that is not ready. */
#ifndef ZK_SERVER_PROBES_H
#define ZK_SERVER_PROBES_H

#include <stdatomic.h>

#include "http/http.h"
#include "server/server.h"

typedef struct zk_probes {
    const zk_server_t *server;
    atomic_int_least64_t passed_ms; /* when the main loop last began a pass; 0: it is loading */
    atomic_int_least64_t drain_began_ms; /* since when a restore has waited for writes in flight; 0: none waits */
} zk_probes_t;

/* Serve both paths at HTTP, also before zk_http_set_ready.  PROBES must outlive it. */
void zk_probes_add_routes(zk_probes_t *probes, zk_http_t *http);

/* The main thread has begun a pass of its loop, at MONO_MS.  The first call ends the time of loading. */
void zk_probes_pass(zk_probes_t *probes, int64_t mono_ms);

/* The main thread loads data again, until its next pass. */
static inline void zk_probes_load(zk_probes_t *probes)
{
    atomic_store(&probes->passed_ms, 0);
}

#endif
