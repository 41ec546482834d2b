/* plat_unit.c -- installs and controls units of systemd, by their files and `systemctl`.
 *
 * Only options that systemd 239 has are used. */
#include "base/plat_unit.h"

#include <errno.h>
#include <fcntl.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>
#include <apr_file_io.h>
#include <apr_fnmatch.h>
#include <apr_strings.h>

#include "base/file.h"
#include "base/plat_service.h"
#include "base/plat_sync.h"
#include "base/plat_reload.h"
#include "base/text.h"

#define UNITS "/etc/systemd/system"
#define INSTANCES "/etc/paddock"
#define STATE_OPTION "--property=LoadState,ActiveState,MainPID"
#define SUFFIX ".service"

enum { NAME_BYTES_MAX = 80 };

extern char **environ;

/* ---- programs of the system ---- */

static void read_output(int from, char *text, size_t capacity)
{
    size_t size = 0;

    for (;;) {
        char dropped[512];
        size_t room = capacity - 1 - size;
        ssize_t got = room > 0 ? read(from, text + size, room) : read(from, dropped, sizeof(dropped));

        if (got == 0 || (got < 0 && errno != EINTR))
            break;
        if (got > 0 && room > 0)
            size += (size_t)got;
    }
    while (size > 0 && text[size - 1] == '\n')
        size--;
    text[size] = '\0';
}

static apr_status_t cannot_run(const char *program, int error, char *text, size_t capacity)
{
    snprintf(text, capacity, "cannot run %s: %s", program, strerror(error));
    return APR_FROM_OS_ERROR(error);
}

static apr_status_t run(const char *const *argv, char *text, size_t capacity)
{
    posix_spawn_file_actions_t actions;
    int status = -1;
    int ends[2];
    pid_t pid = 0;
    int error;

    if (pipe(ends) != 0)
        return cannot_run(argv[0], errno, text, capacity);
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_addclose(&actions, ends[0]);
    posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO);
    posix_spawn_file_actions_adddup2(&actions, ends[1], STDERR_FILENO);
    posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
    error = posix_spawnp(&pid, argv[0], &actions, NULL, (char *const *)(uintptr_t)argv, environ);
    posix_spawn_file_actions_destroy(&actions);
    close(ends[1]);
    read_output(ends[0], text, capacity);
    close(ends[0]);
    if (error != 0)
        return cannot_run(argv[0], error, text, capacity);
    while (waitpid(pid, &status, 0) < 0 && errno == EINTR)
        continue;
    return status == 0 ? APR_SUCCESS : APR_EGENERAL;
}

apr_status_t plat_unit_run(const char *const *argv, zk_note_t *said)
{
    return run(argv, said->text, sizeof(said->text));
}

static apr_status_t check_systemd(zk_note_t *note)
{
    if (access("/run/systemd/system", F_OK) == 0)
        return APR_SUCCESS;
    zk_note(note, APR_SUCCESS, "services are units of systemd, and this system does not run systemd");
    return APR_ENOTIMPL;
}

static apr_status_t check_name(const char *name, zk_note_t *note)
{
    size_t length = strspn(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-");

    if (length == 0 || length > NAME_BYTES_MAX || name[length] != '\0' || name[0] == '-')
        return zk_note(note, ZK_E_USAGE,
                       "'%s' is no name for a service: up to %d letters, digits, _ and -, without " SUFFIX, name,
                       NAME_BYTES_MAX);
    return check_systemd(note);
}

static apr_status_t check_root(zk_note_t *note)
{
    return geteuid() == 0 ? APR_SUCCESS
                          : zk_note(note, ZK_E_USAGE, "only root installs and removes services: run this with sudo");
}

/* Run `systemctl VERB OPTION` for the unit NAME; OPTION may be NULL.  SAID is as in plat_unit_run. */
static apr_status_t systemctl(const char *verb, const char *option, const char *name, zk_note_t *said)
{
    char unit[NAME_BYTES_MAX + sizeof(SUFFIX)];
    apr_status_t rv = check_name(name, said);

    snprintf(unit, sizeof(unit), "%s" SUFFIX, name);
    return rv != APR_SUCCESS ? rv : PLAT_UNIT_RUN(said, "systemctl", "--no-ask-password", verb, unit, option);
}

static apr_status_t control(const char *verb, const char *name, zk_note_t *note)
{
    zk_note_t said = {""};
    apr_status_t rv = systemctl(verb, NULL, name, &said);

    if (rv != APR_SUCCESS)
        zk_note(note, APR_SUCCESS, "%s", said.text);
    return rv;
}

static apr_status_t reload_units(zk_note_t *note)
{
    zk_note_t said = {""};
    apr_status_t rv = PLAT_UNIT_RUN(&said, "systemctl", "daemon-reload");

    if (rv != APR_SUCCESS)
        zk_note(note, APR_SUCCESS, "%s", said.text);
    return rv;
}

/* ---- the files ---- */

apr_status_t plat_unit_check(const char *name, zk_note_t *note)
{
    apr_status_t rv = check_name(name, note);

    return rv != APR_SUCCESS ? rv : check_root(note);
}

apr_status_t plat_unit_install(const char *name, const char *text, bool is_enabled, apr_pool_t *scratch,
                               zk_note_t *note)
{
    const char *path = apr_pstrcat(scratch, UNITS "/", name, SUFFIX, NULL);
    apr_file_t *file;
    apr_status_t rv = apr_file_open(&file, path, APR_FOPEN_WRITE | APR_FOPEN_CREATE | APR_FOPEN_EXCL, 0x644, scratch);

    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot create '%s'", path);
    rv = apr_file_write_full(file, text, strlen(text), NULL);
    if (rv == APR_SUCCESS)
        rv = apr_file_perms_set(path, 0x644); /* whatever the umask: every user's `status` reads it */
    if (rv == APR_SUCCESS)
        rv = plat_file_sync(file);
    apr_file_close(file);
    rv = rv != APR_SUCCESS ? zk_note(note, rv, "cannot write '%s'", path) : reload_units(note);
    if (rv == APR_SUCCESS && is_enabled)
        rv = control("enable", name, note);
    if (rv != APR_SUCCESS)
        unlink(path);
    return rv;
}

apr_status_t plat_service_remove(const char *name, zk_note_t *note)
{
    char path[sizeof(UNITS "/" SUFFIX) + NAME_BYTES_MAX];
    apr_status_t rv = plat_unit_check(name, note);

    if (rv == APR_SUCCESS)
        rv = control("disable", name, note);
    if (rv != APR_SUCCESS)
        return rv;
    (void)control("reset-failed", name, NULL);
    snprintf(path, sizeof(path), UNITS "/%s" SUFFIX, name);
    return unlink(path) == 0 ? reload_units(note) : zk_note(note, APR_FROM_OS_ERROR(errno), "cannot remove '%s'", path);
}

/* The lines of our section in the unit NAME; NULL if it has none. */
static char *read_section(const char *name, apr_pool_t *pool)
{
    static char text[PLAT_UNIT_BYTES_MAX + 1];
    FILE *file = fopen(apr_pstrcat(pool, UNITS "/", name, SUFFIX, NULL), "r");

    if (file == NULL)
        return NULL;
    text[fread(text, 1, PLAT_UNIT_BYTES_MAX, file)] = '\0';
    fclose(file);
    return apr_pstrdup(pool, strstr(text, "\n" PLAT_UNIT_SECTION));
}

/* Read the unit NAME into PARAMETERS; returns its program, NULL if it is not ours. */
static const char *read_unit(plat_service_parameters_t *parameters, const char *name, apr_pool_t *pool)
{
    apr_array_header_t *args = apr_array_make(pool, 4, sizeof(const char *));
    char *rest = read_section(name, pool);
    const char *program = NULL;
    const char *config = NULL;
    const char *line;

    while (rest != NULL && (line = apr_strtok(NULL, "\r\n", &rest)) != NULL) {
        if (strncmp(line, PLAT_UNIT_PROGRAM, strlen(PLAT_UNIT_PROGRAM)) == 0)
            program = line + strlen(PLAT_UNIT_PROGRAM);
        else if (strncmp(line, PLAT_UNIT_CONFIG, strlen(PLAT_UNIT_CONFIG)) == 0)
            config = line + strlen(PLAT_UNIT_CONFIG);
        else if (strncmp(line, PLAT_UNIT_ARGUMENT, strlen(PLAT_UNIT_ARGUMENT)) == 0)
            APR_ARRAY_PUSH(args, const char *) = line + strlen(PLAT_UNIT_ARGUMENT);
    }
    if (program == NULL || config == NULL)
        return NULL;
    APR_ARRAY_PUSH(args, const char *) = NULL;
    *parameters = (plat_service_parameters_t){config, NULL, (const char *const *)(void *)args->elts};
    return program;
}

apr_status_t plat_service_parameters(plat_service_parameters_t *parameters, const char *name, apr_pool_t *pool,
                                     zk_note_t *note)
{
    apr_status_t rv = check_name(name, note);

    if (rv != APR_SUCCESS || read_unit(parameters, name, pool) != NULL)
        return rv;
    zk_note(note, APR_SUCCESS, "the unit '%s' was not made by `install`: use systemctl for it", name);
    return APR_ENOENT;
}

static bool is_same_file(const char *a, const char *b)
{
    struct stat of_a, of_b;

    return stat(a, &of_a) == 0 && stat(b, &of_b) == 0 && of_a.st_dev == of_b.st_dev && of_a.st_ino == of_b.st_ino;
}

apr_status_t plat_service_list(const char *const **names, const char *path, apr_pool_t *pool, zk_note_t *note)
{
    apr_array_header_t *found = apr_array_make(pool, 4, sizeof(const char *));
    apr_array_header_t *files;
    apr_status_t rv = check_systemd(note);

    if (rv != APR_SUCCESS)
        return rv;
    rv = apr_match_glob(UNITS "/*" SUFFIX, &files, pool);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot list '" UNITS "'");
    for (int i = 0; i < files->nelts; i++) {
        const char *file = APR_ARRAY_IDX(files, i, const char *);
        const char *name = apr_pstrndup(pool, file, strlen(file) - strlen(SUFFIX));
        plat_service_parameters_t parameters;
        const char *program = read_unit(&parameters, name, pool);

        if (program != NULL && is_same_file(program, path))
            APR_ARRAY_PUSH(found, const char *) = name;
    }
    qsort(found->elts, (size_t)found->nelts, sizeof(const char *), zk_text_compare_items);
    APR_ARRAY_PUSH(found, const char *) = NULL;
    *names = (const char *const *)(void *)found->elts;
    return APR_SUCCESS;
}

/* ---- states ---- */

/* The unit has time limits of its own. */
apr_status_t plat_service_start(const char *name, int within_ms, zk_note_t *note)
{
    (void)within_ms;
    return control("start", name, note);
}

apr_status_t plat_service_stop(const char *name, int within_ms, zk_note_t *note)
{
    (void)within_ms;
    return control("stop", name, note);
}

apr_status_t plat_service_reload(const char *name, zk_note_t *note)
{
    return control("reload", name, note);
}

/* Parse the output of `systemctl show` with STATE_OPTION.  PID may be NULL. */
static void parse_state(plat_service_state_t *state, int64_t *pid, const char *text)
{
    static const struct {
        const char *line;
        plat_service_state_t state;
    } states[] = {{"LoadState=not-found", PLAT_SERVICE_ABSENT},
                  {"ActiveState=active", PLAT_SERVICE_RUNNING},
                  {"ActiveState=reloading", PLAT_SERVICE_RUNNING},
                  {"ActiveState=activating", PLAT_SERVICE_STARTING},
                  {"ActiveState=deactivating", PLAT_SERVICE_STOPPING},
                  {"", PLAT_SERVICE_STOPPED}};
    const char *main_pid = strstr(text, "MainPID=");
    size_t i = 0;

    while (strstr(text, states[i].line) == NULL)
        i++;
    *state = states[i].state;
    if (pid != NULL)
        *pid = main_pid != NULL ? apr_atoi64(main_pid + strlen("MainPID=")) : 0;
}

apr_status_t plat_service_query(plat_service_state_t *state, int64_t *pid, const char *name, zk_note_t *note)
{
    zk_note_t said = {""};
    apr_status_t rv = systemctl("show", STATE_OPTION, name, &said);

    if (rv == APR_SUCCESS)
        parse_state(state, pid, said.text);
    else
        zk_note(note, APR_SUCCESS, "%s", said.text);
    return rv;
}

apr_status_t plat_service_settings(plat_service_t *settings, bool *recovery_known, const char *name, apr_pool_t *pool,
                                   zk_note_t *note)
{
    apr_status_t rv = check_name(name, note);

    (void)pool;
    if (rv != APR_SUCCESS)
        return rv;
    *settings = (plat_service_t){.name = name, .start = PLAT_SERVICE_DEMAND};
    if (control("is-enabled", name, NULL) == APR_SUCCESS)
        settings->start = PLAT_SERVICE_AUTOMATIC;
    if (recovery_known != NULL)
        *recovery_known = false;
    return APR_SUCCESS;
}

/* ---- units of the packages ---- */

/* The value after KEY in "ExecStart={ path=PATH ; argv[]=WORD... ; ... }"; empty if TEXT has none. */
static const char *find_exec_field(const char *text, const char *key, apr_pool_t *pool)
{
    const char *start = strstr(text, key);
    const char *end = start != NULL ? strstr(start + strlen(key), " ; ") : NULL;

    return end != NULL ? apr_pstrmemdup(pool, start, (size_t)(end - start)) + strlen(key) : "";
}

/* Add the unit NAME of INSTANCE if it runs the binary PATH.  With IF_USED, it must also be active or enabled. */
static void add_packaged(apr_array_header_t *units, const char *name, const char *instance, const char *path,
                         bool if_used)
{
    const char *const show[] = {"systemctl", "show", STATE_OPTION, "--property=UnitFileState,ExecStart", name, NULL};
    apr_pool_t *pool = units->pool;
    plat_package_unit_t unit = {.name = name, .packaged_file = apr_psprintf(pool, INSTANCES "/%s/zoo.cfg", instance)};
    char *text = apr_palloc(pool, PLAT_UNIT_BYTES_MAX);

    if (read_section(name, pool) != NULL || run(show, text, PLAT_UNIT_BYTES_MAX) != APR_SUCCESS ||
        !is_same_file(find_exec_field(text, "{ path=", pool), path))
        return;
    for (const char *at = find_exec_field(text, "argv[]=", pool); (at = strstr(at, " /")) != NULL; at++)
        unit.config_file = at + 1;
    parse_state(&unit.state, &unit.pid, text);
    unit.is_enabled = strstr(text, "UnitFileState=enabled") != NULL;
    if (unit.config_file != NULL && (unit.state != PLAT_SERVICE_STOPPED || unit.is_enabled ||
                                     (!if_used && access(unit.packaged_file, F_OK) == 0)))
        APR_ARRAY_PUSH(units, plat_package_unit_t) = unit;
}

void plat_unit_list_packaged(apr_array_header_t *units, const char *path)
{
    const char *const *names;

    if (check_systemd(NULL) != APR_SUCCESS || zk_dir_list(&names, INSTANCES, units->pool, NULL) != APR_SUCCESS)
        return;
    add_packaged(units, "paddock", "default", path, false);
    for (; *names != NULL; names++)
        add_packaged(units, apr_pstrcat(units->pool, "paddock@", *names, NULL), *names, path,
                     strcmp(*names, "default") == 0);
}

/* ---- running units ---- */

apr_status_t plat_unit_restart(const char *name, zk_note_t *note)
{
    return PLAT_UNIT_RUN(note, "systemctl", "--no-ask-password", "restart", "--", name);
}

/* Add the running units that match PATTERN; unless PATH is NULL, only those that were started from that binary. */
static apr_status_t add_running(apr_array_header_t *processes, const char *pattern, const char *path, zk_note_t *note)
{
    const char *const list[] = {"systemctl", "show", "--value", "--property=Id", pattern, NULL};
    char *names = apr_palloc(processes->pool, PLAT_UNIT_BYTES_MAX);
    apr_status_t rv = run(list, names, PLAT_UNIT_BYTES_MAX);
    plat_unit_process_t process;

    if (rv != APR_SUCCESS)
        zk_note(note, APR_SUCCESS, "%s", names);
    while (rv == APR_SUCCESS && (process.name = apr_strtok(NULL, "\n", &names)) != NULL) {
        rv = PLAT_UNIT_RUN(note, "systemctl", "show", "--value", "--property=MainPID", process.name);
        if (rv != APR_SUCCESS || strcmp(note->text, "0") == 0)
            continue;
        rv = plat_unit_inspect(&process, apr_atoi64(note->text), processes->pool, note);
        if (rv == APR_SUCCESS && (path == NULL || process.argv[0][0] != '/' || is_same_file(process.argv[0], path)))
            APR_ARRAY_PUSH(processes, plat_unit_process_t) = process;
    }
    return rv;
}

apr_status_t plat_unit_list_running(apr_array_header_t *processes, const char *path, zk_note_t *note)
{
    const char *const *names = NULL;
    apr_status_t rv = plat_service_list(&names, path, processes->pool, note);

    if (rv == APR_SUCCESS && geteuid() != 0)
        rv = zk_note(note, ZK_E_USAGE, "only root can restart services: run this with sudo");
    for (; rv == APR_SUCCESS && *names != NULL; names++)
        rv = add_running(processes, apr_pstrcat(processes->pool, *names, SUFFIX, NULL), NULL, note);
    if (rv == APR_SUCCESS && read_section("paddock", processes->pool) == NULL)
        rv = add_running(processes, "paddock" SUFFIX, path, note);
    return rv == APR_SUCCESS ? add_running(processes, "paddock@*" SUFFIX, path, note) : rv;
}
