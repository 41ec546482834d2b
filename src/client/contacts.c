/* contacts.c -- samples when the requests of a connection were sent and answered. */
#include "client/contacts.h"

#include <string.h>

#include "wire/opcode.h"

/* Parts of the timeout.  The samples that are kept span more than a report takes. */
enum { SAMPLE_PART = 16, REPORT_PART = 4 };

void zk_contacts_begin(zk_contacts_t *contacts, int64_t now_ms)
{
    *contacts = (zk_contacts_t){.greeted_ms = now_ms, .sent_ms = now_ms};
}

void zk_contacts_send(zk_contacts_t *contacts, int32_t xid, int32_t timeout_ms, int64_t now_ms)
{
    contacts->is_ping_last = xid == ZK_XID_PING;
    if (xid != ZK_XID_PING)
        contacts->request = xid;
    if (xid == ZK_XID_PING && contacts->pings++ > 0)
        return; /* its answer could not be told from that of the earlier one */
    if (now_ms - contacts->sent_ms < timeout_ms / (contacts->xid != 0 ? REPORT_PART : SAMPLE_PART))
        return;
    contacts->xid = xid;
    contacts->sent_ms = now_ms;
}

void zk_contacts_answer(zk_contacts_t *contacts, int32_t xid, int64_t zxid, int64_t now_ms)
{
    if (xid == ZK_XID_PING && zxid == 0 && contacts->request != 0)
        return; /* a server that slows a request down sends these unasked */
    if (xid == contacts->request && xid != 0) {
        contacts->request = 0;
        if (!contacts->is_ping_last)
            contacts->pings = 0; /* all were sent before it */
    }
    if (xid == ZK_XID_PING && contacts->pings > 0)
        contacts->pings--;
    if (xid != contacts->xid || xid == 0)
        return;
    memmove(contacts->kept + 1, contacts->kept, sizeof(contacts->kept) - sizeof(contacts->kept[0]));
    contacts->kept[0] = (zk_contact_t){contacts->sent_ms, now_ms};
    contacts->count += contacts->count < ZK_CONTACTS_KEPT;
    contacts->xid = 0;
}

int64_t zk_contacts_reported_ms(const zk_contacts_t *contacts, int32_t timeout_ms, int64_t now_ms)
{
    for (int i = 0; i < contacts->count; i++)
        if (now_ms - contacts->kept[i].answered_ms >= timeout_ms / REPORT_PART)
            return contacts->kept[i].sent_ms;
    return contacts->greeted_ms;
}
