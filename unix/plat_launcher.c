/* plat_launcher.c -- inspects how this program was started, and other executables, on POSIX systems. */
#include "base/plat_launcher.h"

#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>
#ifdef __linux__
#include <sys/auxv.h>
#endif

#include "kernel.h"

enum { LINKS_MAX = 40 }; /* as in Linux */

/* The caller can choose ARGV0 freely, and it lacks the directory after a search in PATH. */
static const char *executed_path(const char *argv0)
{
#ifdef __linux__
    if (getauxval(AT_EXECFN) != 0)
        return (const char *)(uintptr_t)getauxval(AT_EXECFN);
#endif
    return argv0 != NULL ? argv0 : "";
}

bool plat_process_was_run_as(const char *name, const char *argv0)
{
    char path[2 * PATH_MAX], target[PATH_MAX];

    snprintf(path, PATH_MAX, "%s", executed_path(argv0));
    for (int i = 0; i < LINKS_MAX; i++) {
        char *slash = strrchr(path, '/');
        char *last = slash != NULL ? slash + 1 : path;
        ssize_t length;

        if (strcmp(last, name) == 0)
            return true;
        length = strlen(path) < PATH_MAX ? readlink(path, target, sizeof(target) - 1) : -1;
        if (length <= 0)
            break;
        target[length] = '\0';
        memcpy(target[0] == '/' ? path : last, target, (size_t)length + 1);
    }
    return false;
}

const char *plat_executable_resolve(const char *path, apr_pool_t *pool)
{
    struct stat info;

    if (stat(path, &info) != 0 || !S_ISREG(info.st_mode) || access(path, X_OK) != 0)
        return NULL;
    return plat_real_path(path, pool);
}

bool plat_programs_split_arguments(void)
{
    return false;
}

bool plat_output_is_discarded(void)
{
    struct stat output, null;

    return fstat(STDOUT_FILENO, &output) == 0 && S_ISCHR(output.st_mode) && stat("/dev/null", &null) == 0 &&
           output.st_rdev == null.st_rdev;
}
