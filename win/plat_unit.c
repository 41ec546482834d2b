/* plat_unit.c -- tells that Windows has no units of systemd. */
#include "base/plat_unit.h"

apr_status_t plat_unit_check(const char *name, zk_note_t *note)
{
    return zk_note(note, ZK_E_UNSUPPORTED, "this system has no systemd to run '%s'", name);
}

apr_status_t plat_unit_install(const char *name, const char *text, bool is_enabled, apr_pool_t *scratch,
                               zk_note_t *note)
{
    (void)text;
    (void)is_enabled;
    (void)scratch;
    return plat_unit_check(name, note);
}

apr_status_t plat_unit_run(const char *const *argv, zk_note_t *said)
{
    return plat_unit_check(argv[0], said);
}

void plat_unit_list_packaged(apr_array_header_t *units, const char *path)
{
    (void)units;
    (void)path;
}

apr_status_t plat_unit_list_running(apr_array_header_t *processes, const char *path, zk_note_t *note)
{
    (void)processes;
    return plat_unit_check(path, note);
}

apr_status_t plat_unit_restart(const char *name, zk_note_t *note)
{
    return plat_unit_check(name, note);
}

apr_status_t plat_unit_inspect(plat_unit_process_t *process, int64_t pid, apr_pool_t *pool, zk_note_t *note)
{
    (void)process;
    (void)pid;
    (void)pool;
    return zk_note(note, APR_ENOTIMPL, "Windows has no systemd units");
}

int plat_unit_call(const plat_unit_process_t *process, int (*fn)(void *), void *baton)
{
    (void)process;
    (void)fn;
    (void)baton;
    return -1;
}
