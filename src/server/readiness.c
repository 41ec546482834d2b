/* readiness.c -- decides whether a server is ready, for both /readyz and `zkserver ready`. */
#include "server/readiness.h"

#include <string.h>

#include "wire/health.h"

const char *zk_readiness_problem(const char *srvr)
{
    static const struct {
        const char *line, *reason;
    } problems[] = {{"\n" ZK_SRVR_LOG_LOST, "it " ZK_HEALTH_LOG_LOST},
                    {"\nDrained: ", "drained"},
                    {"\nREAD-ONLY mode", "read-only: no quorum"},
                    {"\nLease: none", "without a lease"},
                    {"\nDisk: hangs", "its disk hangs"}};

    for (size_t i = 0; i < sizeof(problems) / sizeof(problems[0]); i++)
        if (strstr(srvr, problems[i].line) != NULL)
            return problems[i].reason;
    return strncmp(srvr, "Mode: ", 6) == 0 || strstr(srvr, "\nMode: ") != NULL ? NULL : "not serving";
}
