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
