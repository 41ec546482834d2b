/* operator.h -- gives an operator's orders to the replica of the fixture. */
#ifndef REPLICA_OPERATOR_H
#define REPLICA_OPERATOR_H

#include "fixture.h"

#include "wire/maintenance.h"

/* An operator's connection from ORIGIN. */
client_t *operator_connect(zk_origin_t origin);
/* Send ORDER, and return the code of its answer; STATUS may be NULL. */
int32_t operator_order(client_t *client, int32_t order, int64_t argument, zk_maintenance_status_t *status);

#endif
