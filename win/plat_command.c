/* plat_command.c -- runs a command in a job object, and ends the job at a deadline, on Windows.
 *
 * The system ends the job's processes when its last handle is closed, and only this process has one.  The command
 * shares our console, so Ctrl+C reaches it without us. */
#include "plat_win.h"

#include "base/plat_command.h"

#include <string.h>

#include <apr_env.h>
#include <apr_strings.h>

enum { LOOK_MS = 10, INTERRUPTED = 130, KILLED = 137 };

static struct {
    volatile LONG caught;
    volatile LONG has_ended;
    volatile LONG64 deadline_ms;
    HANDLE job;
    HANDLE process;
    HANDLE new_deadline; /* an event */
    plat_thread_t keeper;
    plat_command_options_t options;
    plat_command_end_t end;
} command;

static BOOL WINAPI on_console_event(DWORD event)
{
    if (event != CTRL_C_EVENT && event != CTRL_BREAK_EVENT)
        return FALSE;
    InterlockedExchange(&command.caught, INTERRUPTED);
    return TRUE;
}

void plat_command_catch_signals(bool is_service)
{
    (void)is_service;
    SetConsoleCtrlHandler(on_console_event, TRUE);
}

int plat_command_caught(void)
{
    return (int)InterlockedCompareExchange(&command.caught, 0, 0);
}

void plat_command_raise_interrupt(int exit_code)
{
    (void)exit_code;
}

static bool has_processes(void)
{
    JOBOBJECT_BASIC_ACCOUNTING_INFORMATION counts;

    return QueryInformationJobObject(command.job, JobObjectBasicAccountingInformation, &counts, sizeof(counts), NULL) &&
           counts.ActiveProcesses > 0;
}

static void keep_deadline(void *baton)
{
    const HANDLE handles[] = {command.process, command.new_deadline};
    DWORD exit_code = KILLED;
    int64_t left_ms;

    (void)baton;
    do
        left_ms = InterlockedCompareExchange64(&command.deadline_ms, 0, 0) - plat_monotonic_ms();
    while (left_ms > 0 && WaitForMultipleObjects(2, handles, FALSE, (DWORD)left_ms) != WAIT_OBJECT_0);
    command.end.was_stopped =
        plat_monotonic_ms() >= InterlockedCompareExchange64(&command.deadline_ms, 0, 0) || left_ms <= 0;
    TerminateJobObject(command.job, KILLED);
    WaitForSingleObject(command.process, INFINITE);
    GetExitCodeProcess(command.process, &exit_code);
    while (has_processes())
        Sleep(LOOK_MS);
    command.end.exit_code = (int)exit_code;
    InterlockedExchange(&command.has_ended, 1);
    command.options.wake(command.options.baton);
}

/* Only words that need quotes get them: cmd does not take "/c" for its option. */
static wchar_t *make_line(const char *const *argv, apr_pool_t *scratch)
{
    const char *line = NULL;

    for (; *argv != NULL; argv++) {
        const char *const one[] = {*argv, NULL};
        const char *word = *argv;

        if (*word == '\0' || strpbrk(word, " \t\n\"&|<>^") != NULL) {
            wchar_t *quoted = plat_win_command_line(one, scratch);

            if (quoted == NULL)
                return NULL;
            word = plat_win_narrow(quoted, scratch);
            zk_free(quoted);
        }
        line = line != NULL ? apr_pstrcat(scratch, line, " ", word, NULL) : word;
    }
    return line != NULL ? plat_win_wide(line) : NULL;
}

static apr_status_t create_job(void)
{
    JOBOBJECT_EXTENDED_LIMIT_INFORMATION limits;

    memset(&limits, 0, sizeof(limits));
    limits.BasicLimitInformation.LimitFlags = JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE;
    command.job = CreateJobObjectW(NULL, NULL);
    command.new_deadline = CreateEventW(NULL, FALSE, FALSE, NULL);
    if (command.job == NULL || command.new_deadline == NULL ||
        !SetInformationJobObject(command.job, JobObjectExtendedLimitInformation, &limits, sizeof(limits)))
        return plat_win_last_error();
    return APR_SUCCESS;
}

/* The process runs no code before it is in the job, nor after the deadline. */
static apr_status_t create_process(wchar_t *line)
{
    STARTUPINFOW start;
    PROCESS_INFORMATION made;
    apr_status_t rv = APR_SUCCESS;

    memset(&start, 0, sizeof(start));
    start.cb = sizeof(start);
    start.dwFlags = STARTF_USESTDHANDLES;
    start.hStdInput = GetStdHandle(STD_INPUT_HANDLE);
    start.hStdOutput = GetStdHandle(STD_OUTPUT_HANDLE);
    start.hStdError = GetStdHandle(STD_ERROR_HANDLE);
    if (!CreateProcessW(NULL, line, NULL, NULL, TRUE, CREATE_SUSPENDED, NULL, NULL, &start, &made))
        return plat_win_last_error();
    command.process = made.hProcess;
    if (!AssignProcessToJobObject(command.job, made.hProcess)) {
        rv = plat_win_last_error();
        TerminateProcess(made.hProcess, KILLED);
    } else if (plat_monotonic_ms() < command.options.deadline_ms) {
        ResumeThread(made.hThread);
    }
    CloseHandle(made.hThread);
    return rv;
}

static void close_handle(HANDLE *handle)
{
    if (*handle != NULL)
        CloseHandle(*handle);
    *handle = NULL;
}

static void close_handles(void)
{
    close_handle(&command.job);
    close_handle(&command.process);
    close_handle(&command.new_deadline);
}

apr_status_t plat_command_start(const plat_command_options_t *options, apr_pool_t *scratch)
{
    wchar_t *line = make_line(options->argv, scratch);
    apr_status_t rv = line != NULL ? create_job() : APR_EINVAL;

    command.options = *options;
    command.deadline_ms = options->deadline_ms;
    command.has_ended = 0;
    for (const char *const *variable = options->variables; rv == APR_SUCCESS && *variable != NULL; variable += 2)
        rv = apr_env_set(variable[0], variable[1], scratch);
    if (rv == APR_SUCCESS)
        rv = create_process(line);
    if (rv == APR_SUCCESS)
        rv = plat_thread_start(&command.keeper, keep_deadline, NULL);
    if (rv != APR_SUCCESS)
        close_handles();
    zk_free(line);
    return rv;
}

void plat_command_set_deadline(int64_t deadline_ms)
{
    InterlockedExchange64(&command.deadline_ms, deadline_ms);
    SetEvent(command.new_deadline);
}

bool plat_command_has_ended(plat_command_end_t *end)
{
    if (InterlockedCompareExchange(&command.has_ended, 0, 0) == 0)
        return false;
    plat_thread_join(command.keeper);
    close_handles();
    *end = command.end;
    return true;
}
