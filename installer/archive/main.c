/* main.c -- runs zkserver, zkcli or zktool, by the name that this program was started under.
 *
 * Most of a static program is OpenSSL and the C library, so one file for all three has a third of their size.
 * archive.cmake gives their main functions the names below. */
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/auxv.h>
#include <unistd.h>

enum { LINKS_MAX = 40 }; /* as in the kernel */

typedef int main_fn_t(int argc, const char *const *argv, const char *const *environment);

main_fn_t zkserver_main, zkcli_main, zktool_main;

/* A link of the user's may have any name, so the links from FILE are followed until one has a program's name. */
static main_fn_t *find_main(const char *file)
{
    char path[2 * PATH_MAX];

    snprintf(path, PATH_MAX, "%s", file);
    for (int i = 0; i < LINKS_MAX; i++) {
        char *slash = strrchr(path, '/');
        char *name = slash != NULL ? slash + 1 : path;
        char target[PATH_MAX];
        ssize_t length;

        if (strncmp(name, "zkcli", 5) == 0)
            return zkcli_main;
        if (strncmp(name, "zktool", 6) == 0)
            return zktool_main;
        length = readlink(path, target, sizeof(target) - 1); /* fails for a PATH of PATH_MAX bytes or more */
        if (length <= 0)
            break;
        target[length] = '\0';
        memcpy(target[0] == '/' ? path : name, target, (size_t)length + 1);
    }
    return zkserver_main;
}

int main(int argc, const char *const *argv, const char *const *environment)
{
    const char *file = (const char *)(uintptr_t)getauxval(AT_EXECFN);

    return find_main(file != NULL ? file : "zkserver")(argc, argv, environment);
}
