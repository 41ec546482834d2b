/* plat_launcher.c -- reports that this program is no launcher: Windows cannot replace the program of a process. */
#include "base/plat_launcher.h"

bool plat_process_was_run_as(const char *name, const char *argv0)
{
    (void)name;
    (void)argv0;
    return false;
}

const char *plat_executable_resolve(const char *path, apr_pool_t *pool)
{
    (void)path;
    (void)pool;
    return NULL;
}

bool plat_programs_split_arguments(void)
{
    return true;
}

bool plat_output_is_discarded(void)
{
    return false;
}
