/* plat_replace.c -- leaves the command line as it is: exec of the C runtime would start another process, and whoever
 * waits for this one would see it end. */
#include "base/plat_replace.h"

void plat_process_replace(const char *program, const char *const *argv)
{
    (void)program;
    (void)argv;
}
