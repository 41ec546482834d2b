/* plat_parent.c -- ties this process to the one that has started it, on Windows.
 *
 * Windows keeps the id of the parent, but may have given it to another process since: one that is younger than we are
 * is not our parent. */
#include "plat_win.h"

#include "base/plat_parent.h"

static HANDLE parent; /* NULL: unknown */
static bool had_ended;
static HANDLE input;

PROCESSENTRY32W plat_win_process_entry(DWORD pid)
{
    HANDLE list = CreateToolhelp32Snapshot(TH32CS_SNAPPROCESS, 0);
    PROCESSENTRY32W entry = {.dwSize = sizeof(entry)}, found = {.dwSize = 0};

    if (list == INVALID_HANDLE_VALUE)
        return found;
    for (BOOL has_more = Process32FirstW(list, &entry); has_more; has_more = Process32NextW(list, &entry))
        if (entry.th32ProcessID == pid)
            found = entry;
    CloseHandle(list);
    return found;
}

static bool is_younger(HANDLE process)
{
    FILETIME its, ours, ended, kernel, user;

    return GetProcessTimes(process, &its, &ended, &kernel, &user) &&
           GetProcessTimes(GetCurrentProcess(), &ours, &ended, &kernel, &user) && CompareFileTime(&its, &ours) > 0;
}

void plat_parent_attach(void)
{
    DWORD id = plat_win_process_entry(GetCurrentProcessId()).th32ParentProcessID;

    if (id != 0) {
        parent = OpenProcess(SYNCHRONIZE | PROCESS_QUERY_LIMITED_INFORMATION, FALSE, id);
        had_ended = parent != NULL ? is_younger(parent) : GetLastError() == ERROR_INVALID_PARAMETER;
    }
    /* The runtime of a library that is loaded later examines standard input, and would wait for our read to end. */
    input = GetStdHandle(STD_INPUT_HANDLE);
    SetStdHandle(STD_INPUT_HANDLE, NULL);
}

bool plat_parent_has_ended(void)
{
    return had_ended || (parent != NULL && WaitForSingleObject(parent, 0) == WAIT_OBJECT_0);
}

bool plat_parent_has_input(void)
{
    DWORD type = input != NULL && input != INVALID_HANDLE_VALUE ? GetFileType(input) : FILE_TYPE_UNKNOWN;
    DWORD mode;

    return type == FILE_TYPE_CHAR ? GetConsoleMode(input, &mode) != 0 : type != FILE_TYPE_UNKNOWN;
}

size_t plat_parent_read(char *bytes, size_t size)
{
    DWORD got = 0;

    return ReadFile(input, bytes, (DWORD)size, &got, NULL) ? got : 0;
}
