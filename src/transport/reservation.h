/* reservation.h -- reserves free ports of 127.0.0.1, on which this process may then listen, and listen again.
 *
 * A port that is found free and closed again may be taken by another process before it is used.  A reserved one stays
 * bound, so the system gives it to nobody who asks for a free port.  While nobody listens, connections are refused. */
#ifndef ZK_TRANSPORT_RESERVATION_H
#define ZK_TRANSPORT_RESERVATION_H

#include <stdint.h>
#include <apr_pools.h>

#define ZK_RESERVATION_HOST "127.0.0.1"

enum { ZK_RESERVATION_PORTS_MAX = 64 };

/* Reserve COUNT PORTS for zk_listener_open with ZK_RESERVATION_HOST, until POOL is destroyed. */
apr_status_t zk_reservation_make(uint16_t *ports, int count, apr_pool_t *pool);

#endif
