/* plat_announce.c -- finds the server of a configuration file by a named event, which every account can see.
 *
 * Facts: a global event needs no privilege (Microsoft's "Kernel object namespaces"). */
#include "plat_win.h"

#include "base/plat_windows.h"

#include <inttypes.h>
#include <stdio.h>

enum { NAME_BYTES = 64, PATH_CHARS = 32768 };

/* FNV-1a of the full path.  The identity of the file would not do, because editors replace it. */
static uint64_t hash_path(const char *path)
{
    wchar_t *wide = plat_win_wide(path), *full = zk_calloc(PATH_CHARS, sizeof(*full));
    uint64_t hash = UINT64_C(0xcbf29ce484222325);

    if (wide != NULL && GetFullPathNameW(wide, PATH_CHARS, full, NULL) > 0)
        (void)GetLongPathNameW(full, full, PATH_CHARS);
    for (const wchar_t *at = full; *at != L'\0'; at++)
        hash = (hash ^ (uint64_t)(*at >= L'A' && *at <= L'Z' ? *at + 32 : *at)) * UINT64_C(0x100000001b3);
    zk_free(wide);
    zk_free(full);
    return hash;
}

static const char *name_event(char name[NAME_BYTES], DWORD pid, uint64_t hash)
{
    (void)snprintf(name, NAME_BYTES, "Global\\paddock-config-%lu-%016" PRIx64, pid, hash);
    return name;
}

void plat_process_announce(const char *config_file)
{
    char name[NAME_BYTES];

    (void)CreateEventA(NULL, TRUE, FALSE, name_event(name, GetCurrentProcessId(), hash_path(config_file)));
}

int64_t plat_process_find_announced(const char *config_file)
{
    HANDLE list = CreateToolhelp32Snapshot(TH32CS_SNAPPROCESS, 0);
    PROCESSENTRY32W entry = {.dwSize = sizeof(entry)};
    const uint64_t hash = hash_path(config_file);
    char name[NAME_BYTES];
    int64_t pid = 0;

    if (list == INVALID_HANDLE_VALUE)
        return 0;
    for (BOOL has_more = Process32FirstW(list, &entry); has_more && pid == 0; has_more = Process32NextW(list, &entry)) {
        HANDLE event = OpenEventA(SYNCHRONIZE, FALSE, name_event(name, entry.th32ProcessID, hash));

        if (event != NULL || GetLastError() == ERROR_ACCESS_DENIED)
            pid = entry.th32ProcessID;
        if (event != NULL)
            CloseHandle(event);
    }
    CloseHandle(list);
    return pid;
}
