/* plat_replace.c -- gives this process another command line, on POSIX systems. */
#include "base/plat_replace.h"

#include <stdint.h>
#include <unistd.h>

void plat_process_replace(const char *program, const char *const *argv)
{
    execv(program, (char *const *)(uintptr_t)argv);
}
