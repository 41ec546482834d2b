/* plat_process.c -- prepares this process, and finds and ends others, on Windows. */
#include "plat_win.h"

#include "base/plat.h"
#include "base/plat_arguments.h"
#include "base/plat_exit.h"

#include <stdlib.h>
#include <string.h>

#include <apr_strings.h>

#include "base/status.h"

#define NAME_CHARS_MAX 32768 /* the system's own limit of a path */

/* Libraries that are loaded from here on, also by other libraries, come from the system's folder: not from the current
 * one or the PATH, which other users may write.  Windows 7 has the second function only with update KB2533623. */
static void restrict_libraries(void)
{
    typedef BOOL WINAPI set_fn_t(DWORD flags);
    FARPROC set = GetProcAddress(GetModuleHandleW(L"kernel32.dll"), "SetDefaultDllDirectories");

    SetDllDirectoryW(L"");
    if (set != NULL)
        ((set_fn_t *)(void (*)(void))set)(LOAD_LIBRARY_SEARCH_SYSTEM32);
}

static UINT code_page_before; /* 0: this process has not changed it */

/* The code page belongs to the console, and cmd.exe decodes batch files with it. */
static void restore_code_page(void)
{
    if (code_page_before != 0)
        SetConsoleOutputCP(code_page_before);
}

/* The first handler is called last, when no other has prevented the end of the process. */
static BOOL WINAPI on_unhandled_event(DWORD event)
{
    (void)event;
    restore_code_page();
    return FALSE;
}

static void print_utf8(void)
{
    UINT code_page = GetConsoleOutputCP();

    if (code_page == CP_UTF8 || !SetConsoleOutputCP(CP_UTF8))
        return;
    code_page_before = code_page;
    atexit(restore_code_page);
    SetConsoleCtrlHandler(on_unhandled_event, TRUE);
}

void plat_exit_now(int code)
{
    restore_code_page();
    _Exit(code);
}

void plat_process_init(void)
{
    restrict_libraries();
    SetErrorMode(SEM_FAILCRITICALERRORS | SEM_NOGPFAULTERRORBOX | SEM_NOOPENFILEERRORBOX);
    print_utf8();
}

int64_t plat_process_id(void)
{
    return (int64_t)GetCurrentProcessId();
}

const char *plat_process_path(apr_pool_t *pool)
{
    wchar_t *name = zk_calloc(NAME_CHARS_MAX, sizeof(*name));
    DWORD chars = GetModuleFileNameW(NULL, name, NAME_CHARS_MAX);
    const char *path = NULL;

    if (chars > 0 && chars < NAME_CHARS_MAX)
        path = plat_win_narrow(name, pool);
    zk_free(name);
    return path;
}

/* An open file cannot be renamed on Windows, so it never has to be opened again. */
const char *plat_output_path(apr_pool_t *pool)
{
    (void)pool;
    return NULL;
}

apr_status_t plat_output_reopen(const char *path)
{
    (void)path;
    return APR_ENOTIMPL;
}

/* A handle to process PID, or NULL. */
static HANDLE open_process(int64_t pid, DWORD access)
{
    if (pid <= 0 || pid > UINT32_MAX) {
        SetLastError(ERROR_INVALID_PARAMETER); /* the system's error for an unused id */
        return NULL;
    }
    return OpenProcess(access, FALSE, (DWORD)pid);
}

apr_status_t plat_process_kill(int64_t pid)
{
    HANDLE process = open_process(pid, PROCESS_TERMINATE);
    apr_status_t rv;

    if (process == NULL)
        return plat_win_last_error();
    rv = TerminateProcess(process, 1) ? APR_SUCCESS : plat_win_last_error();
    CloseHandle(process);
    return rv;
}

/* An ended process keeps its id while anyone holds a handle to it, so ask whether it has ended. */
bool plat_process_alive(int64_t pid)
{
    HANDLE process = open_process(pid, SYNCHRONIZE);
    bool alive;

    if (process == NULL)
        return GetLastError() == ERROR_ACCESS_DENIED;
    alive = WaitForSingleObject(process, 0) == WAIT_TIMEOUT;
    CloseHandle(process);
    return alive;
}

const char *plat_process_program(int64_t pid, apr_pool_t *pool)
{
    HANDLE process = open_process(pid, PROCESS_QUERY_LIMITED_INFORMATION);
    wchar_t *name;
    DWORD chars = NAME_CHARS_MAX;
    const char *path = NULL;

    if (process == NULL)
        return NULL;
    name = zk_calloc(NAME_CHARS_MAX, sizeof(*name));
    if (QueryFullProcessImageNameW(process, 0, name, &chars) && chars < NAME_CHARS_MAX)
        path = plat_win_narrow(name, pool);
    zk_free(name);
    CloseHandle(process);
    return path;
}

const char *plat_state_dir(const char *name, apr_pool_t *pool)
{
    const char *base = plat_environment("LOCALAPPDATA", pool);

    return base != NULL ? apr_pstrcat(pool, base, "/", name, NULL) : NULL;
}

const int64_t *plat_process_list(apr_pool_t *pool)
{
    return apr_pcalloc(pool, sizeof(int64_t));
}

const char *const *plat_process_arguments(int64_t pid, apr_pool_t *pool)
{
    (void)pid;
    return apr_pcalloc(pool, sizeof(const char *));
}

const char *plat_process_resolve(int64_t pid, const char *path, apr_pool_t *pool)
{
    (void)pid;
    (void)pool;
    return path;
}

const char *plat_config_root(apr_pool_t *pool)
{
    const char *program = plat_process_path(pool);
    char *path = program != NULL ? apr_pstrdup(pool, program) : NULL;
    int levels;

    for (levels = 0; path != NULL && levels < 2; levels++) {
        char *end = strrchr(path, '\\');

        if (end == NULL)
            return NULL;
        *end = '\0';
    }
    /* A program right below the root of a drive. */
    return path != NULL && strlen(path) < 3 ? apr_pstrcat(pool, path, "\\", NULL) : path;
}
