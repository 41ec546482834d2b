/* plat_child.c -- ends a child together with this process, by a job object that closes with it. */
#include "base/plat_child.h"

#include <windows.h>

static HANDLE job;

void plat_child_bind(const apr_proc_t *child)
{
    JOBOBJECT_EXTENDED_LIMIT_INFORMATION limits = {
        .BasicLimitInformation.LimitFlags = JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE};

    job = CreateJobObjectW(NULL, NULL);
    if (job != NULL && SetInformationJobObject(job, JobObjectExtendedLimitInformation, &limits, sizeof(limits)))
        (void)AssignProcessToJobObject(job, child->hproc);
}

void plat_child_release(void)
{
    if (job != NULL)
        CloseHandle(job);
    job = NULL;
}
