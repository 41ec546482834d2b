/* plat_pause.c -- keeps the window of a script open after a double click in Explorer. */
#include "plat_win.h"

#include "base/plat_windows.h"

#include <stdio.h>
#include <wchar.h>

#include "base/plat.h"

enum { WAIT_MS = 60000 };

static bool is_console(DWORD which)
{
    DWORD mode;

    return GetConsoleMode(GetStdHandle(which), &mode) != 0;
}

static bool is_double_click(void)
{
    const DWORD shell = plat_win_process_entry(GetCurrentProcessId()).th32ParentProcessID;
    const PROCESSENTRY32W caller = plat_win_process_entry(plat_win_process_entry(shell).th32ParentProcessID);
    DWORD attached[2]; /* cmd.exe and this process */

    return _wcsicmp(caller.szExeFile, L"explorer.exe") == 0 && is_console(STD_INPUT_HANDLE) &&
           is_console(STD_OUTPUT_HANDLE) && GetConsoleProcessList(attached, 2) == 2;
}

void plat_script_pause(void)
{
    const int64_t end_ms = plat_monotonic_ms() + WAIT_MS;
    HANDLE input = GetStdHandle(STD_INPUT_HANDLE);
    INPUT_RECORD record;
    DWORD count;

    if (!is_double_click())
        return;
    FlushConsoleInputBuffer(input);
    (void)puts("Press any key to close this window. It closes by itself in one minute.");
    (void)fflush(stdout);
    for (int64_t left_ms = WAIT_MS; left_ms > 0; left_ms = end_ms - plat_monotonic_ms())
        if (WaitForSingleObject(input, (DWORD)left_ms) != WAIT_OBJECT_0 ||
            !ReadConsoleInputW(input, &record, 1, &count) ||
            (record.EventType == KEY_EVENT && record.Event.KeyEvent.bKeyDown))
            return;
}
