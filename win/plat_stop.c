/* plat_stop.c -- calls a function when this process is asked to stop, on Windows, and asks others.
 *
 * Stop requests come in two ways.  The console calls a handler on a thread that it creates; after a close or a
 * shutdown it ends the process as soon as that handler returns, so ours does not return.  Processes without a console
 * (started in the background, or services) wait for an event named after their process id, which plat_process_stop
 * sets.  A second event requests a reload. */
#include "plat_win.h"

#include "base/plat.h"

#include <stdio.h>

#include "base/status.h"
#include "base/plat_reload.h"

enum { STOP_EVENT, RELOAD_EVENT, EVENTS };

/* The console's handler gets no argument of ours, so this state is global. */
static struct {
    plat_stop_fn_t *fn;
    void *baton;
    HANDLE events[EVENTS];
} stop;
static SRWLOCK stop_lock = SRWLOCK_INIT;

void plat_stop_raise(const char *reason)
{
    plat_stop_fn_t *fn;
    void *baton;

    AcquireSRWLockShared(&stop_lock);
    fn = stop.fn;
    baton = stop.baton;
    ReleaseSRWLockShared(&stop_lock);
    if (fn != NULL)
        fn(baton, reason);
}

BOOL WINAPI plat_win_on_console_event(DWORD event)
{
    switch (event) {
    case CTRL_C_EVENT:
        plat_stop_raise("Ctrl+C");
        return TRUE;
    case CTRL_BREAK_EVENT:
        plat_stop_raise("Ctrl+Break");
        return TRUE;
    case CTRL_CLOSE_EVENT:
        plat_stop_raise("console closed");
        break;
    case CTRL_LOGOFF_EVENT:
        if (plat_win_is_service())
            return TRUE; /* a user logged off, which does not concern a service */
        plat_stop_raise("user logged off");
        break;
    case CTRL_SHUTDOWN_EVENT:
        if (plat_win_is_service())
            return TRUE; /* the service manager sends a request too, and allows time for it */
        plat_stop_raise("system shutdown");
        break;
    default:
        return FALSE;
    }
    Sleep(INFINITE); /* returning would end the process before it has stopped in good order */
    return TRUE;
}

/* In the global name space, because the requesting process may be in another session than a
 * service. */
static void event_name(wchar_t *name, size_t chars, int kind, int64_t pid)
{
    _snwprintf(name, chars, L"Global\\paddock-%ls-%lu", kind == STOP_EVENT ? L"stop" : L"reload", (unsigned long)pid);
    name[chars - 1] = L'\0';
}

static DWORD WINAPI stop_thread(LPVOID unused)
{
    DWORD kind;

    (void)unused;
    plat_thread_set_name("signals");
    while ((kind = WaitForMultipleObjects(EVENTS, stop.events, FALSE, INFINITE) - WAIT_OBJECT_0) < EVENTS) {
        if (kind == STOP_EVENT)
            plat_stop_raise("stop requested");
        else
            plat_reload_raise();
    }
    return 0;
}

static apr_status_t stop_start(void)
{
    wchar_t name[64];
    HANDLE thread;

    for (int kind = 0; kind < EVENTS; kind++) {
        event_name(name, sizeof(name) / sizeof(name[0]), kind, plat_process_id());
        if (stop.events[kind] == NULL)
            stop.events[kind] = CreateEventW(NULL, FALSE, FALSE, name);
        if (stop.events[kind] == NULL)
            return plat_win_last_error();
    }
    thread = CreateThread(NULL, 0, stop_thread, NULL, 0, NULL);
    if (thread == NULL)
        return plat_win_last_error();
    CloseHandle(thread);
    return SetConsoleCtrlHandler(plat_win_on_console_event, TRUE) ? APR_SUCCESS
                                                                  : plat_win_last_error();
}

apr_status_t plat_stop_listen(plat_stop_fn_t *fn, void *baton)
{
    apr_status_t rv = APR_EEXIST;

    ZK_ASSERT(fn != NULL);
    AcquireSRWLockExclusive(&stop_lock);
    if (stop.fn == NULL) {
        stop.fn = fn;
        stop.baton = baton;
        rv = stop_start();
        if (rv != APR_SUCCESS)
            stop.fn = NULL;
    }
    ReleaseSRWLockExclusive(&stop_lock);
    return rv;
}

static apr_status_t set_event(int kind, int64_t pid)
{
    wchar_t name[64];
    apr_status_t rv;
    HANDLE event;

    event_name(name, sizeof(name) / sizeof(name[0]), kind, pid);
    event = OpenEventW(EVENT_MODIFY_STATE, FALSE, name);
    if (event == NULL)
        return plat_win_last_error();
    rv = SetEvent(event) ? APR_SUCCESS : plat_win_last_error();
    CloseHandle(event);
    return rv;
}

apr_status_t plat_process_stop(int64_t pid)
{
    return set_event(STOP_EVENT, pid);
}

apr_status_t plat_process_reload(int64_t pid)
{
    return set_event(RELOAD_EVENT, pid);
}
