/* plat_library.c -- finds functions in libraries of Windows that few processes need.
 *
 * A program that imported them would load them at each start, and would look for them in its own folder first. */
#include "plat_win.h"

#include "plat_library.h"

plat_win_any_fn_t *plat_win_function(const wchar_t *library, const char *name)
{
    wchar_t path[MAX_PATH];
    size_t length = GetSystemDirectoryW(path, MAX_PATH);
    HMODULE module;

    if (length == 0 || length + 1 + wcslen(library) >= MAX_PATH)
        return NULL;
    path[length] = L'\\';
    wmemcpy(path + length + 1, library, wcslen(library) + 1);
    module = LoadLibraryExW(path, NULL, LOAD_WITH_ALTERED_SEARCH_PATH);
    return module != NULL ? (plat_win_any_fn_t *)GetProcAddress(module, name) : NULL;
}
