/* selftest_home.c -- creates and removes the installation of `selftest`, and its services.
 *
 * The verbs are run by a copy of this program, as an administrator would run them, so that they apply to the copy's
 * folder. */
#include "zkserver/selftest/selftest.h"

#include <apr_env.h>
#include <apr_fnmatch.h>
#include <apr_strings.h>
#include <apr_time.h>

#include "base/plat.h"
#include "base/properties.h"
#include "config/java_options.h"
#include "zkserver/files.h"
#include "zkserver/join/own_address.h"

enum { PORT_FIRST = 22181, PORT_LAST = 23181, PORTS_EACH = 3, OUTPUT_BYTES_MAX = 2000 };

const char *zk_selftest_path(const zk_selftest_t *test, const char *name)
{
    return apr_pstrcat(test->pool, test->home, "\\", name, NULL);
}

/* The last OUTPUT_BYTES_MAX bytes of file PATH. */
static const char *read_end(const char *path, apr_pool_t *pool)
{
    char *text = apr_pcalloc(pool, OUTPUT_BYTES_MAX + 1);
    apr_off_t offset = 0;
    apr_file_t *file;

    if (apr_file_open(&file, path, APR_FOPEN_READ, APR_FPROT_OS_DEFAULT, pool) != APR_SUCCESS)
        return "";
    (void)apr_file_seek(file, APR_END, &offset);
    offset = offset > OUTPUT_BYTES_MAX ? offset - OUTPUT_BYTES_MAX : 0;
    if (apr_file_seek(file, APR_SET, &offset) == APR_SUCCESS)
        (void)apr_file_read_full(file, text, OUTPUT_BYTES_MAX, NULL);
    apr_file_close(file);
    return text;
}

/* ---- laying out ---- */

/* The scripts of the real installation, and the user, name its files in these. */
static void forget_variables(apr_pool_t *pool)
{
    static const char *const names[] = {"ZOOCFG",       "ZOOCFGDIR",  "ZOOBINDIR",  "ZOO_LOG_DIR",
                                        "ZOO_LOG_FILE", "ZOOPIDFILE", "ZOO_SCRIPT", "ZOO_DATADIR_AUTOCREATE_DISABLE",
                                        "ZOO_LOG_LEVEL", "ZOO_LOG4J_PROP"};
    apr_array_header_t *options = apr_array_make(pool, 8, sizeof(zk_java_option_t));
    zk_note_t note;

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
        (void)apr_env_delete(names[i], pool);
    (void)zk_java_options_read(options, ZK_JAVA_SERVER, &note);
    for (int i = 0; i < options->nelts; i++)
        (void)apr_env_delete(APR_ARRAY_IDX(options, i, zk_java_option_t).variable, pool);
}

/* Copy this program, and the libraries that some builds have beside it. */
static apr_status_t copy_program(zk_selftest_t *test, zk_note_t *note)
{
    const char *own = plat_process_path(test->pool);
    const char *folder = zk_verb_directory_of(own, test->pool);
    apr_status_t rv = plat_rights_make_folder(zk_selftest_path(test, "bin"), PLAT_RIGHTS_PROGRAMS, test->pool);
    apr_array_header_t *libraries = NULL;

    test->program = zk_selftest_path(test, "bin\\zkserver.exe");
    if (rv == APR_SUCCESS)
        rv = apr_file_copy(own, test->program, APR_FPROT_OS_DEFAULT, test->pool);
    if (rv == APR_SUCCESS)
        rv = apr_match_glob(apr_pstrcat(test->pool, folder, "\\*.dll", NULL), &libraries, test->pool);
    for (int i = 0; rv == APR_SUCCESS && i < libraries->nelts; i++) {
        const char *name = APR_ARRAY_IDX(libraries, i, const char *);

        rv = apr_file_copy(apr_pstrcat(test->pool, folder, "\\", name, NULL),
                           apr_pstrcat(test->pool, zk_selftest_path(test, "bin\\"), name, NULL), APR_FPROT_OS_DEFAULT,
                           test->pool);
    }
    return rv == APR_SUCCESS ? rv : zk_note(note, rv, "cannot copy '%s' to '%s'", own, test->program);
}

/* A file among the programs that all may change, for `install` to close.  The programs themselves are never open: an
 * administrator runs them. */
static apr_status_t leave_file_open(zk_selftest_t *test, zk_note_t *note)
{
    const char *path = zk_selftest_path(test, "bin\\open.txt");
    apr_status_t rv = zk_verb_write_file(path, "", test->pool, note);

    return rv == APR_SUCCESS ? plat_rights_grant(ZK_SELFTEST_USERS, path, PLAT_ACCESS_MODIFY, false, test->pool, note)
                             : rv;
}

/* Each server gets a port for clients, and the two after it for the quorum and for elections. */
static apr_status_t choose_ports(zk_selftest_t *test, zk_note_t *note)
{
    int found = 0, in_a_row = 0;

    for (int port = PORT_FIRST; port <= PORT_LAST && found < ZK_SELFTEST_SERVERS; port++) {
        in_a_row = zk_own_address_test("127.0.0.1", port, "", test->pool, note) == APR_SUCCESS ? in_a_row + 1 : 0;
        if (in_a_row == PORTS_EACH) {
            test->servers[found++].port = port + 1 - PORTS_EACH;
            in_a_row = 0;
        }
    }
    return found == ZK_SELFTEST_SERVERS
               ? APR_SUCCESS
               : zk_note(note, ZK_E_LOCKED, "too few ports from %d to %d are free", PORT_FIRST, PORT_LAST);
}

/* The folders are left with inherited rights: closing them is the work of `install`. */
static apr_status_t write_server(zk_selftest_t *test, int id, zk_note_t *note)
{
    const zk_selftest_server_t *server = &test->servers[id];
    const char *text = apr_psprintf(test->pool,
                                    "tickTime=2000\ninitLimit=10\nsyncLimit=5\ndataDir=%s\nclientPort=%d\n"
                                    "clientPortAddress=127.0.0.1\nadmin.enableServer=false\npreAllocSize=64\n",
                                    zk_properties_escape(server->data_dir, test->pool), server->port);
    apr_status_t rv = plat_rights_make_folder(server->config_dir, PLAT_RIGHTS_PROGRAMS, test->pool);

    if (rv == APR_SUCCESS)
        rv = plat_rights_make_folder(server->data_dir, PLAT_RIGHTS_PROGRAMS, test->pool);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot create the folders of '%s'", server->name);
    for (int i = 1; id > 0 && i < ZK_SELFTEST_SERVERS; i++)
        text = apr_psprintf(test->pool, "%sserver.%d=127.0.0.1:%d:%d\n", text, i, test->servers[i].port + 1,
                            test->servers[i].port + 2);
    if (id > 0)
        rv = zk_verb_write_file(apr_pstrcat(test->pool, server->data_dir, "\\myid", NULL), apr_itoa(test->pool, id),
                                test->pool, note);
    return rv == APR_SUCCESS ? zk_verb_write_file(server->config_file, text, test->pool, note) : rv;
}

static void name_servers(zk_selftest_t *test, const char *name)
{
    for (int id = 0; id < ZK_SELFTEST_SERVERS; id++) {
        zk_selftest_server_t *server = &test->servers[id];

        server->name = apr_psprintf(test->pool, "%s-%d", name, id);
        server->config_dir = zk_selftest_path(test, id == 0 ? "conf" : apr_psprintf(test->pool, "conf%d", id));
        server->config_file = apr_pstrcat(test->pool, server->config_dir, "\\zoo.cfg", NULL);
        server->data_dir = zk_selftest_path(test, apr_psprintf(test->pool, "data%d", id));
    }
}

const char *zk_selftest_lay_out(zk_selftest_t *test, const char *parent)
{
    zk_note_t note = {""};
    uint64_t random = 0;
    apr_status_t rv = plat_random_bytes(&random, sizeof(random));
    const char *name = apr_psprintf(test->pool, "Paddock-selftest-%" APR_UINT64_T_HEX_FMT, (apr_uint64_t)random);
    const char *home = zk_verb_absolute(apr_pstrcat(test->pool, parent, "\\", name, NULL), test->pool);

    forget_variables(test->pool);
    if (rv == APR_SUCCESS)
        rv = plat_rights_make_folder(home, PLAT_RIGHTS_PROGRAMS, test->pool);
    if (rv != APR_SUCCESS) {
        zk_note(&note, rv, "cannot create '%s'", home);
        return apr_pstrdup(test->pool, note.text);
    }
    test->home = home;
    name_servers(test, name);
    rv = copy_program(test, &note);
    if (rv == APR_SUCCESS)
        rv = leave_file_open(test, &note);
    if (rv == APR_SUCCESS)
        rv = choose_ports(test, &note);
    for (int id = 0; rv == APR_SUCCESS && id < ZK_SELFTEST_SERVERS; id++)
        rv = write_server(test, id, &note);
    return rv == APR_SUCCESS ? NULL : apr_pstrdup(test->pool, note.text);
}

/* ---- services ---- */

static bool is_installed(const char *name)
{
    plat_service_state_t state = PLAT_SERVICE_ABSENT;

    return plat_service_query(&state, NULL, name, NULL) != APR_SUCCESS || state != PLAT_SERVICE_ABSENT;
}

/* Let the copy install the service of SERVER, or else uninstall it; its output is the fault. */
static const char *change_service(zk_selftest_t *test, const zk_selftest_server_t *server, bool installs)
{
    const char *const install[] = {test->program, "install", "-n", server->name, "-start", "demand",
                                   server->config_file, NULL};
    const char *const uninstall[] = {test->program, "uninstall", "-n", server->name, NULL};
    const char *output = apr_psprintf(test->pool, "%s\\%s.txt", server->config_dir, installs ? "install" : "uninstall");
    int64_t end_ms = plat_monotonic_ms() + ZK_SELFTEST_WAIT_MS;
    zk_note_t note = {""};
    int64_t pid = 0;
    apr_status_t rv = plat_process_spawn(&pid, installs ? install : uninstall, output, test->pool);

    if (rv != APR_SUCCESS) {
        zk_note(&note, rv, "cannot run '%s'", test->program);
        return apr_pstrdup(test->pool, note.text);
    }
    /* Also after Ctrl+C, which it does not get.  A removed service stays listed until its process has ended. */
    while ((plat_process_alive(pid) || (!installs && is_installed(server->name))) && plat_monotonic_ms() < end_ms)
        apr_sleep(apr_time_from_msec(20));
    if (is_installed(server->name) == installs)
        return NULL;
    return apr_psprintf(test->pool, "for '%s' it printed:\n%s", server->name, read_end(output, test->pool));
}

const char *zk_selftest_start(zk_selftest_t *test, int first, int last)
{
    const char *fault = NULL;
    zk_note_t note = {""};

    for (int id = first; id <= last && fault == NULL; id++) {
        const zk_selftest_server_t *server = &test->servers[id];

        fault = change_service(test, server, true);
        if (fault == NULL && plat_service_start(server->name, ZK_SELFTEST_WAIT_MS, &note) != APR_SUCCESS)
            fault = apr_pstrdup(test->pool, note.text);
    }
    return fault;
}

const char *zk_selftest_rename_program(zk_selftest_t *test)
{
    const char *aside = apr_pstrcat(test->pool, test->program, ".replaced-1", NULL);
    apr_status_t rv = plat_file_replace(test->program, aside);
    zk_note_t note = {""};

    if (rv == APR_SUCCESS)
        rv = plat_file_replace(aside, test->program);
    if (rv == APR_SUCCESS)
        return NULL;
    zk_note(&note, rv, "cannot rename '%s'", test->program);
    return apr_pstrdup(test->pool, note.text);
}

void zk_selftest_print_logs(zk_selftest_t *test)
{
    plat_service_parameters_t parameters;

    for (int id = 0; id < ZK_SELFTEST_SERVERS; id++)
        if (plat_service_parameters(&parameters, test->servers[id].name, test->pool, NULL) == APR_SUCCESS &&
            parameters.log_file != NULL)
            fprintf(test->out, "\n--- the end of the log of server %d\n%s\n", id,
                    read_end(parameters.log_file, test->pool));
}

/* ---- removing ---- */

/* A service has stopped a little before its process ends, and a scanner may have files open. */
const char *zk_selftest_remove(zk_selftest_t *test)
{
    const char *fault = NULL;
    zk_note_t note = {""};
    int64_t end_ms;

    for (int id = 0; id < ZK_SELFTEST_SERVERS; id++) {
        const zk_selftest_server_t *server = &test->servers[id];
        const char *own = is_installed(server->name) ? change_service(test, server, false) : NULL;

        if (own != NULL) {
            (void)plat_service_stop(server->name, ZK_SELFTEST_WAIT_MS, NULL);
            (void)plat_service_remove(server->name, NULL);
            fault = own;
        }
    }
    end_ms = plat_monotonic_ms() + ZK_SELFTEST_WAIT_MS;
    while (zk_verb_remove_tree(test->home, test->pool, &note) != APR_SUCCESS) {
        if (plat_monotonic_ms() >= end_ms)
            return apr_pstrdup(test->pool, note.text);
        apr_sleep(apr_time_from_msec(100));
    }
    return fault;
}
