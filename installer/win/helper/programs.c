/* programs.c -- waits for the running programs of an installation, and restarts its services; see programs.h. */
#include "win/plat_win.h"

#include "programs.h"

#include <tlhelp32.h>
#include <apr_file_info.h>
#include <apr_lib.h>
#include <apr_strings.h>
#include <apr_thread_proc.h>

#include "base/file.h"
#include "base/plat.h"
#include "base/plat_service.h"

enum { POLL_MS = 100 };

static const char *server_of(const char *bin, apr_pool_t *pool)
{
    return apr_pstrcat(pool, bin, "\\zkserver.exe", NULL);
}

/* Is PROGRAM in the folder BIN, however the two are spelled? */
static bool is_in(const char *program, const char *bin, apr_pool_t *pool)
{
    const char *folder = apr_pstrmemdup(pool, program, (apr_size_t)(apr_filepath_name_get(program) - program));

    return zk_file_is_same(apr_pstrcat(pool, folder, ".", NULL), bin, pool);
}

static bool is_service(int64_t pid, const char *bin, apr_pool_t *pool)
{
    const char *const *names = NULL;
    plat_service_state_t state;
    int64_t its_pid;

    if (plat_service_list(&names, server_of(bin, pool), pool, NULL) != APR_SUCCESS)
        return false;
    for (; *names != NULL; names++)
        if (plat_service_query(&state, &its_pid, *names, NULL) == APR_SUCCESS && its_pid == pid)
            return true;
    return false;
}

/* APR_EBUSY if a program of BIN runs that is not a service. */
static apr_status_t check_ended(const char *bin, apr_pool_t *pool, zk_note_t *note)
{
    HANDLE processes = CreateToolhelp32Snapshot(TH32CS_SNAPPROCESS, 0);
    PROCESSENTRY32W entry = {.dwSize = sizeof(entry)};
    apr_status_t rv = APR_SUCCESS;

    if (processes == INVALID_HANDLE_VALUE)
        return zk_note(note, plat_win_last_error(), "cannot list the running programs");
    for (BOOL more = Process32FirstW(processes, &entry); more && rv == APR_SUCCESS;
         more = Process32NextW(processes, &entry)) {
        const char *program =
            _wcsnicmp(entry.szExeFile, L"zk", 2) == 0 ? plat_process_program(entry.th32ProcessID, pool) : NULL;

        if (program == NULL || !is_in(program, bin, pool) || is_service(entry.th32ProcessID, bin, pool))
            continue;
        zk_note(note, APR_SUCCESS, "%s is running (process %lu)", program, entry.th32ProcessID);
        rv = APR_EBUSY;
    }
    CloseHandle(processes);
    return rv;
}

apr_status_t programs_await_end(const char *bin, int within_ms, apr_pool_t *pool, zk_note_t *note)
{
    int64_t end_ms = plat_monotonic_ms() + within_ms;
    apr_pool_t *pass;
    apr_status_t rv;

    apr_pool_create_ex(&pass, pool, zk_pool_abort, NULL);
    while ((rv = check_ended(bin, pass, note)) != APR_SUCCESS && plat_monotonic_ms() < end_ms) {
        apr_pool_clear(pass);
        Sleep(POLL_MS);
    }
    apr_pool_destroy(pass);
    return rv;
}

apr_status_t programs_restart_services(const char *bin, const char *transcript, apr_pool_t *pool, zk_note_t *note)
{
    const char *const argv[] = {server_of(bin, pool), "restart-services", NULL};
    apr_procattr_t *attributes = NULL;
    apr_file_t *output = NULL;
    apr_proc_t process;
    apr_exit_why_e why;
    int code = 0;
    apr_status_t rv = apr_file_open(&output, transcript, APR_FOPEN_WRITE | APR_FOPEN_CREATE | APR_FOPEN_TRUNCATE,
                                    APR_FPROT_OS_DEFAULT, pool);

    if (rv == APR_SUCCESS)
        rv = apr_procattr_create(&attributes, pool);
    if (rv == APR_SUCCESS)
        rv = apr_procattr_child_out_set(attributes, output, NULL);
    if (rv == APR_SUCCESS)
        rv = apr_procattr_child_err_set(attributes, output, NULL);
    if (rv == APR_SUCCESS)
        rv = apr_procattr_cmdtype_set(attributes, APR_PROGRAM_ENV);
    if (rv == APR_SUCCESS)
        rv = apr_proc_create(&process, argv[0], argv, NULL, attributes, pool);
    if (rv == APR_SUCCESS)
        rv = apr_proc_wait(&process, &code, &why, APR_WAIT);
    if (output != NULL)
        apr_file_close(output);
    if (!APR_STATUS_IS_CHILD_DONE(rv))
        return zk_note(note, rv, "cannot run '%s'", argv[0]);
    if (code == 0)
        return APR_SUCCESS;
    zk_note(note, APR_SUCCESS, "`zkserver restart-services` has failed");
    return APR_EGENERAL;
}
