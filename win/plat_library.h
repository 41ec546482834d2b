/* plat_library.h -- finds functions in libraries of Windows that few processes need. */
#ifndef ZK_WIN_PLAT_LIBRARY_H
#define ZK_WIN_PLAT_LIBRARY_H

#include <wchar.h>

typedef void plat_win_any_fn_t(void);

/* The function NAME of LIBRARY, which is loaded from the system's folder only, and stays; NULL: there is none.  Safe
 * from any thread. */
plat_win_any_fn_t *plat_win_function(const wchar_t *library, const char *name);

#endif
