/* plat_port.c -- finds the process that listens on a port, in the tables of Windows. */
#include "plat_win.h"

#include <iphlpapi.h>

#include "base/plat.h"

/* The listening sockets of FAMILY with their processes, to be freed; NULL: the system does not tell. */
static void *read_table(ULONG family)
{
    void *table = NULL;
    DWORD size = 0;
    DWORD rv = GetExtendedTcpTable(NULL, &size, FALSE, family, TCP_TABLE_OWNER_PID_LISTENER, 0);

    /* It may grow between two calls. */
    for (int tries = 0; rv == ERROR_INSUFFICIENT_BUFFER && tries < 5; tries++) {
        table = zk_realloc(table, size);
        rv = GetExtendedTcpTable(table, &size, FALSE, family, TCP_TABLE_OWNER_PID_LISTENER, 0);
    }
    if (rv == NO_ERROR && table != NULL)
        return table;
    zk_free(table);
    return NULL;
}

/* OWNER is 0 before the first socket, and -1 after sockets of different processes. */
static int64_t add_owner(int64_t owner, DWORD process)
{
    return owner == 0 || owner == process ? (int64_t)process : -1;
}

int64_t plat_port_owner(uint16_t port)
{
    MIB_TCPTABLE_OWNER_PID *v4 = read_table(AF_INET);
    MIB_TCP6TABLE_OWNER_PID *v6 = read_table(AF_INET6);
    int64_t owner = 0;

    for (DWORD i = 0; v4 != NULL && i < v4->dwNumEntries; i++)
        if (ntohs((u_short)v4->table[i].dwLocalPort) == port)
            owner = add_owner(owner, v4->table[i].dwOwningPid);
    for (DWORD i = 0; v6 != NULL && i < v6->dwNumEntries; i++)
        if (ntohs((u_short)v6->table[i].dwLocalPort) == port)
            owner = add_owner(owner, v6->table[i].dwOwningPid);
    zk_free(v4);
    zk_free(v6);
    return owner > 0 ? owner : -1;
}
