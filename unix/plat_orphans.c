/* plat_orphans.c -- keeps the descendants of a guard within its reach, where the system can: on Linux. */
#include "plat_guard.h"

#ifdef __linux__

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

/* Not where /proc is missing, or is that of another namespace. */
static bool can_find_children(void)
{
    char number[32] = "";

    return readlink("/proc/self", number, sizeof(number) - 1) > 0 && strtol(number, NULL, 10) == getpid();
}

void plat_orphans_adopt(void)
{
    if (can_find_children())
        prctl(PR_SET_CHILD_SUBREAPER, 1UL);
}

void plat_orphans_end_with_parent(void)
{
    prctl(PR_SET_PDEATHSIG, (unsigned long)SIGKILL);
}

/* The parent and the group follow the name, which is in parentheses and may contain some itself, and the state. */
static bool is_child_outside(long pid, pid_t group)
{
    char text[256];
    char *at;
    FILE *file;

    snprintf(text, sizeof(text), "/proc/%ld/stat", pid);
    file = fopen(text, "re");
    if (file == NULL)
        return false;
    text[fread(text, 1, sizeof(text) - 1, file)] = '\0';
    fclose(file);
    at = strrchr(text, ')');
    return at != NULL && strlen(at) > 3 && strtol(at + 3, &at, 10) == getpid() && strtol(at, NULL, 10) != group;
}

void plat_orphans_signal(int number, pid_t group)
{
    DIR *processes = can_find_children() ? opendir("/proc") : NULL;
    const struct dirent *entry;

    if (processes == NULL)
        return;
    while ((entry = readdir(processes)) != NULL) {
        long pid = strtol(entry->d_name, NULL, 10);

        if (pid > 0 && is_child_outside(pid, group))
            kill((pid_t)pid, number);
    }
    closedir(processes);
}

#else

void plat_orphans_adopt(void)
{
}

void plat_orphans_end_with_parent(void)
{
}

void plat_orphans_signal(int number, pid_t group)
{
    (void)number;
    (void)group;
}

#endif
