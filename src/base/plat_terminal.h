/* plat_terminal.h -- tells whether a stream goes to a terminal. */
#ifndef ZK_BASE_PLAT_TERMINAL_H
#define ZK_BASE_PLAT_TERMINAL_H

#include <stdbool.h>
#include <stdio.h>

/* Whether FILE is a terminal of any type, or a console of Windows.  Does not change errno. */
bool plat_is_terminal(FILE *file);

#endif
