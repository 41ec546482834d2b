/* stop_signal.h -- receives the request to stop this process, for its server and for what waits before there is one. */
#ifndef ZK_ZKSERVER_CONTROL_STOP_SIGNAL_H
#define ZK_ZKSERVER_CONTROL_STOP_SIGNAL_H

#include "server/stop_request.h"

/* Longer than all timeouts of an orderly shutdown together. */
enum { ZK_STOP_TIMEOUT_S = 40 };

/* From now on a signal to stop does not end the process.  May be called again. */
void zk_stop_signal_listen(void);

/* From now on, terminate the process if it is still running ZK_STOP_TIMEOUT_S after a stop request. */
void zk_stop_signal_enable_timeout(void);

/* What passes the request on to a server. */
zk_stopper_t *zk_stop_signal_stopper(void);

/* Wait for MS milliseconds; false as soon as the request has come. */
bool zk_stop_signal_pause(int64_t ms);

#endif
