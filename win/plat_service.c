/* plat_service.c -- runs as a Windows service and writes its events.
 *
 * States of our process [function that sets it]
 *   START_PENDING  the manager has called our entry             [service_entry]
 *   RUNNING        the server answers clients                    [plat_service_ready]
 *   STOP_PENDING   a stop was asked for, or the server ends      [on_control, plat_service_stopping]
 *   STOPPED        the body has returned, with its exit code     [service_entry]
 *
 * While a state is pending, a thread increments the checkpoint each second, so that the manager
 * does not time out while a large snapshot is loaded.  The manager treats STOPPED with an exit code
 * other than 0 as a failure and applies the recovery actions set at installation.
 *
 * Windows has no watchdog, so the same thread does what systemd does with unix/paddock@.service: it ends a process
 * whose main loop gives no sign of life, and the recovery actions start it again.  It counts its own steps, not the
 * clock, so the time in which the machine sleeps or is paused does not count.
 *
 * plat_services.c installs and queries services. */
#include "plat_win.h"

#include "base/plat_service.h"

#include <stdio.h>
#include <string.h>

#include <apr_strings.h>

#include "base/log.h"
#include "base/plat.h"

#define PENDING_HINT_MS (30 * 1000)
#define PENDING_STEP_MS 1000
#define ACCEPTED                                                                                   \
    (SERVICE_ACCEPT_STOP | SERVICE_ACCEPT_SHUTDOWN | SERVICE_ACCEPT_PRESHUTDOWN |                  \
     SERVICE_ACCEPT_PARAMCHANGE)
#define ROLE_BYTES_MAX 32
#define WATCHDOG_SECONDS 30     /* WatchdogSec of the systemd unit */
#define START_SECONDS 120       /* its TimeoutStartSec */
#define STOP_SECONDS 90         /* its TimeoutStopSec */
#define WATCHDOG_SECONDS_MIN 3  /* the loop of an idle server sleeps for a second */
#define LAST_WORDS_MS 5000

/* The manager calls our entry without an argument of ours, so this state is global; a process runs
 * at most one service. */
static struct {
    SRWLOCK lock; /* protects the fields below */
    SERVICE_STATUS_HANDLE handle;
    SERVICE_STATUS status;
    wchar_t *name;
    plat_service_body_fn_t *body;
    void *baton;
    int exit_code;
    HANDLE events;             /* NULL without an event log */
    bool ready;                /* plat_service_ready was called */
    char role[ROLE_BYTES_MAX]; /* the first word of the last status text */
    DWORD watchdog_seconds;    /* 0: none */
    DWORD silent_seconds;      /* since the last sign of life */
} service = {.lock = SRWLOCK_INIT};

bool plat_win_is_service(void)
{
    return service.body != NULL;
}

/* --- the event log -------------------------------------------------------------------------- */

/* The severity is part of an event's number, as in events.mc. */
static WORD kind_of(plat_service_event_t event, DWORD *number)
{
    if (event < PLAT_SERVICE_EVENT_CONFIG) {
        *number = 0x40000000u | (DWORD)event;
        return EVENTLOG_INFORMATION_TYPE;
    }
    if (event == PLAT_SERVICE_EVENT_QUORUM || event == PLAT_SERVICE_EVENT_RECOVERED) {
        *number = 0x80000000u | (DWORD)event;
        return EVENTLOG_WARNING_TYPE;
    }
    *number = 0xC0000000u | (DWORD)event;
    return EVENTLOG_ERROR_TYPE;
}

void plat_service_report(plat_service_event_t event, const char *text)
{
    LPCWSTR strings[1];
    wchar_t *wide;
    DWORD number;
    WORD kind;

    if (service.events == NULL)
        return;
    kind = kind_of(event, &number);
    wide = plat_win_wide(text);
    strings[0] = wide != NULL ? wide : L"";
    ReportEventW(service.events, kind, 0, number, NULL, 1, 0, strings, NULL);
    zk_free(wide);
}

/* --- states --------------------------------------------------------------------------------- */

/* Report STATE to the manager, unless a later state was reported already. */
static void report(DWORD state, DWORD hint_ms)
{
    AcquireSRWLockExclusive(&service.lock);
    if (service.handle != NULL && service.status.dwCurrentState != SERVICE_STOPPED &&
        !(state == SERVICE_RUNNING && service.status.dwCurrentState == SERVICE_STOP_PENDING)) {
        if (state == service.status.dwCurrentState && state != SERVICE_RUNNING)
            service.status.dwCheckPoint++;
        else
            service.status.dwCheckPoint =
                state == SERVICE_RUNNING || state == SERVICE_STOPPED ? 0 : 1;
        service.status.dwCurrentState = state;
        service.status.dwWaitHint = hint_ms;
        service.status.dwControlsAccepted = state == SERVICE_STOPPED ? 0 : ACCEPTED;
        SetServiceStatus(service.handle, &service.status);
    }
    ReleaseSRWLockExclusive(&service.lock);
}

static DWORD WINAPI on_control(DWORD control, DWORD event, LPVOID data, LPVOID context)
{
    (void)event;
    (void)data;
    (void)context;
    switch (control) {
    case SERVICE_CONTROL_STOP:
        report(SERVICE_STOP_PENDING, PENDING_HINT_MS);
        plat_stop_raise("service stop");
        return NO_ERROR;
    case SERVICE_CONTROL_SHUTDOWN:
    case SERVICE_CONTROL_PRESHUTDOWN:
        report(SERVICE_STOP_PENDING, PENDING_HINT_MS);
        plat_stop_raise("system shutdown");
        return NO_ERROR;
    case SERVICE_CONTROL_PARAMCHANGE:
        plat_reload_raise();
        return NO_ERROR;
    case SERVICE_CONTROL_INTERROGATE:
        return NO_ERROR;
    default:
        return ERROR_CALL_NOT_IMPLEMENTED;
    }
}

static DWORD WINAPI write_last_words(LPVOID text)
{
    plat_service_report(PLAT_SERVICE_EVENT_HUNG, text);
    zk_log_name_thread("watchdog");
    zk_error("The server hangs and is ended: %s", (const char *)text);
    return 0;
}

/* End this process after SECONDS without a sign of life.  If it IS_STOPPING, that is no failure after which the manager
 * should start it again.  Another thread writes the logs, because the one that hangs may have their locks. */
static void end_hung(DWORD seconds, bool is_stopping)
{
    char text[80];
    HANDLE writer;

    snprintf(text, sizeof(text), "no sign of life for %lu s%s", (unsigned long)seconds,
             is_stopping ? " during a stop" : "");
    writer = CreateThread(NULL, 0, write_last_words, text, 0, NULL);
    if (writer != NULL)
        WaitForSingleObject(writer, LAST_WORDS_MS);
    if (is_stopping)
        report(SERVICE_STOPPED, 0);
    TerminateProcess(GetCurrentProcess(), ERROR_SERVICE_REQUEST_TIMEOUT);
}

/* How many seconds may pass without a sign of life in the present state.  Under the lock. */
static DWORD silence_allowed(void)
{
    DWORD state = service.status.dwCurrentState;
    DWORD least = state == SERVICE_STOP_PENDING ? STOP_SECONDS : state == SERVICE_RUNNING ? 0 : START_SECONDS;

    return service.watchdog_seconds > least ? service.watchdog_seconds : least;
}

/* Once a second: move the checkpoint of a pending state, and look for a sign of life. */
static DWORD WINAPI watch(LPVOID ended)
{
    while (WaitForSingleObject(ended, PENDING_STEP_MS) == WAIT_TIMEOUT) {
        bool is_stopping, is_hung;
        DWORD limit;

        AcquireSRWLockExclusive(&service.lock);
        is_stopping = service.status.dwCurrentState == SERVICE_STOP_PENDING;
        if (is_stopping || service.status.dwCurrentState == SERVICE_START_PENDING) {
            service.status.dwCheckPoint++;
            SetServiceStatus(service.handle, &service.status);
        }
        limit = silence_allowed();
        is_hung = service.watchdog_seconds != 0 && ++service.silent_seconds > limit;
        ReleaseSRWLockExclusive(&service.lock);
        if (is_hung)
            end_hung(limit, is_stopping);
    }
    return 0;
}

static void WINAPI service_entry(DWORD argc, LPWSTR *argv)
{
    HANDLE ended = CreateEventW(NULL, TRUE, FALSE, NULL);
    HANDLE thread = CreateThread(NULL, 0, watch, ended, 0, NULL);
    char text[64] = "in good order";
    DWORD seconds = WATCHDOG_SECONDS;
    int exit_code;

    (void)argc;
    (void)argv;
    plat_thread_set_name("zk-main");
    (void)plat_win_read_number(&seconds, service.name, L"WatchdogSec"); /* it is judged when there is a log */
    AcquireSRWLockExclusive(&service.lock);
    service.watchdog_seconds = seconds;
    service.handle = RegisterServiceCtrlHandlerExW(service.name, on_control, NULL);
    service.status.dwServiceType = PLAT_WIN_SERVICE_TYPE;
    service.events = RegisterEventSourceW(NULL, service.name);
    ReleaseSRWLockExclusive(&service.lock);
    report(SERVICE_START_PENDING, PENDING_HINT_MS);

    exit_code = service.body(service.baton);

    SetEvent(ended);
    WaitForSingleObject(thread, INFINITE);
    CloseHandle(thread);
    CloseHandle(ended);
    AcquireSRWLockExclusive(&service.lock);
    service.exit_code = exit_code;
    if (exit_code != 0) {
        service.status.dwWin32ExitCode = ERROR_SERVICE_SPECIFIC_ERROR;
        service.status.dwServiceSpecificExitCode = (DWORD)exit_code;
    }
    ReleaseSRWLockExclusive(&service.lock);
    if (exit_code != 0)
        snprintf(text, sizeof(text), "with exit code %d", exit_code);
    plat_service_report(PLAT_SERVICE_EVENT_STOPPED, text);
    if (service.events != NULL)
        DeregisterEventSource(service.events);
    service.events = NULL;
    report(SERVICE_STOPPED, 0);
}

apr_status_t plat_service_run(int *exit_code, const char *name, plat_service_body_fn_t *body,
                              void *baton)
{
    SERVICE_TABLE_ENTRYW table[2];
    apr_status_t rv = APR_SUCCESS;

    ZK_ASSERT(service.body == NULL);
    service.name = plat_win_wide(name);
    if (service.name == NULL)
        return APR_EINVAL;
    service.body = body;
    service.baton = baton;
    memset(table, 0, sizeof(table));
    table[0].lpServiceName = service.name;
    table[0].lpServiceProc = service_entry;
    if (!StartServiceCtrlDispatcherW(table))
        rv = plat_win_last_error();
    *exit_code = service.exit_code;
    service.body = NULL;
    zk_free(service.name);
    return rv;
}

void plat_service_ready(void)
{
    char text[64];

    report(SERVICE_RUNNING, 0);
    if (service.ready)
        return;
    service.ready = true;
    snprintf(text, sizeof(text), "process %lld", (long long)plat_process_id());
    plat_service_report(PLAT_SERVICE_EVENT_STARTED, text);
}

void plat_service_stopping(int within_ms)
{
    report(SERVICE_STOP_PENDING, (DWORD)within_ms);
}

void plat_service_tell(const char *text)
{
    char role[ROLE_BYTES_MAX];

    apr_cpystrn(role, text, sizeof(role));
    role[strcspn(role, " ,:\n")] = '\0';
    if (strcmp(role, service.role) == 0)
        return;
    memcpy(service.role, role, sizeof(role));
    plat_service_report(PLAT_SERVICE_EVENT_ROLE, text);
}

/* The start is over, and the caller is going to give signs of life. */
int64_t plat_service_watchdog_ms(void)
{
    DWORD seconds = WATCHDOG_SECONDS;

    if (!plat_win_is_service())
        return 0;
    if (!plat_win_read_number(&seconds, service.name, L"WatchdogSec") ||
        (seconds != 0 && seconds < WATCHDOG_SECONDS_MIN)) {
        seconds = WATCHDOG_SECONDS;
        zk_warn("WatchdogSec among the parameters of this service has to be a REG_DWORD, 0 or at least %d: %d is used",
                WATCHDOG_SECONDS_MIN, WATCHDOG_SECONDS);
    }
    if (seconds != 0)
        zk_info("The watchdog ends this service after %lu s without a sign of life", (unsigned long)seconds);
    AcquireSRWLockExclusive(&service.lock);
    service.watchdog_seconds = seconds;
    service.silent_seconds = 0;
    ReleaseSRWLockExclusive(&service.lock);
    return (int64_t)seconds * 1000 / 2;
}

void plat_service_alive(void)
{
    AcquireSRWLockExclusive(&service.lock);
    service.silent_seconds = 0;
    ReleaseSRWLockExclusive(&service.lock);
}

/* A thread increments the checkpoint of a starting service, and reloads are not reported here. */
void plat_service_starting(int within_ms, const char *text)
{
    (void)within_ms;
    (void)text;
}

void plat_service_reloading(void)
{
}

void plat_service_reloaded(void)
{
}

bool plat_service_has_journal(void)
{
    return false;
}
