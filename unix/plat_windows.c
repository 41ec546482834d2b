/* plat_windows.c -- does nothing on POSIX systems, where command lines identify servers and terminals stay open. */
#include "base/plat_windows.h"

void plat_process_announce(const char *config_file)
{
    (void)config_file;
}

int64_t plat_process_find_announced(const char *config_file)
{
    (void)config_file;
    return 0;
}

void plat_script_pause(void)
{
}
