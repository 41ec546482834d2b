/* operator.c -- gives an operator's orders to the replica of the fixture. */
#include "operator.h"

client_t *operator_connect(zk_origin_t origin)
{
    client_t *client = client_open_from(origin);
    zk_connect_response_t response;

    client_send_connect(client, 0, (const uint8_t *)ZK_OPERATOR_PASSWORD, 10000, 0);
    CU_ASSERT_TRUE_FATAL(client_next_response(client, &response));
    CU_ASSERT_EQUAL(response.session_id, 0);
    return client;
}

int32_t operator_order(client_t *client, int32_t order, int64_t argument, zk_maintenance_status_t *status)
{
    const zk_maintenance_request_t request = {order, ZK_NO_SERVER, ZK_NO_SERVER, argument};
    frame_t frame =
        client_answer(client, client_send(client, ZK_OP_MAINTENANCE, &zk_record_maintenance_request, &request));

    if (frame.err == ZK_CODE_OK && status != NULL)
        CU_ASSERT_TRUE(zk_record_decode(&zk_record_maintenance_status, status, &frame.body, fixture_arena()));
    return frame.err;
}
