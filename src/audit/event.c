/* event.c -- encodes and decodes events of the audit log.
 *
 * Facts: upstream AuditEvent.java, for the names of the fields and their order. */
#include "audit/event.h"

zk_audit_event_t zk_audit_event(void)
{
    zk_audit_event_t event;
    int i;

    for (i = 0; i < ZK_AUDIT_FIELDS_COUNT; i++)
        event.fields[i] = ZK_STR_NULL;
    return event;
}

const char *zk_audit_field_name(zk_audit_field_t field)
{
    static const char *const names[] = {"session",    "user", "ip",     "operation", "znode",
                                        "znode_type", "acl",  "target", "result"};

    ZK_ASSERT((unsigned)field < ZK_AUDIT_FIELDS_COUNT);
    return names[field];
}

void zk_audit_event_encode(zk_buffer_t *bytes, const zk_audit_event_t *event)
{
    int i;

    for (i = 0; i < ZK_AUDIT_FIELDS_COUNT; i++)
        zk_write_str(bytes, event->fields[i]);
}

bool zk_audit_event_decode(zk_audit_event_t *event, zk_reader_t *reader)
{
    int i;

    if (zk_reader_left(reader) == 0)
        return false;
    for (i = 0; i < ZK_AUDIT_FIELDS_COUNT; i++)
        event->fields[i] = zk_read_str(reader);
    return !reader->failed;
}
