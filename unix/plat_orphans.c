/* plat_orphans.c -- keeps the descendants of a guard within its reach, where the system can: on Linux. */
#include "plat_guard.h"

#ifdef __linux__

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

enum { ANCESTORS_MAX = 256, BATCH = 1024 };

/* Not where /proc is missing, or is that of another namespace. */
static bool can_find_children(void)
{
    char number[32] = "";

    return readlink("/proc/self", number, sizeof(number) - 1) > 0 && strtol(number, NULL, 10) == getpid();
}

bool plat_orphans_adopt(void)
{
    return can_find_children() && prctl(PR_SET_CHILD_SUBREAPER, 1UL) == 0;
}

/* Closing either end of a pipe raises the I/O signal of the other end. */
void plat_orphans_end_with_parent(const int lifeline[2])
{
    prctl(PR_SET_PDEATHSIG, (unsigned long)SIGKILL);
    for (int i = 0; i < 2; i++)
        if (fcntl(lifeline[i], F_SETOWN, -getpid()) == 0 && fcntl(lifeline[i], F_SETSIG, SIGKILL) == 0)
            fcntl(lifeline[i], F_SETFL, O_ASYNC);
}

/* 0 if unknown.  The parent follows the name, which is in parentheses and may contain some itself, and the state. */
static long parent_of(long pid)
{
    char text[256];
    char *at;
    FILE *file;

    snprintf(text, sizeof(text), "/proc/%ld/stat", pid);
    file = fopen(text, "re");
    if (file == NULL)
        return 0;
    text[fread(text, 1, sizeof(text) - 1, file)] = '\0';
    fclose(file);
    at = strrchr(text, ')');
    return at != NULL && strlen(at) > 3 ? strtol(at + 3, NULL, 10) : 0;
}

static bool is_descendant(long pid)
{
    for (int i = 0; i < ANCESTORS_MAX && pid > 1; i++)
        if ((pid = parent_of(pid)) == getpid())
            return true;
    return false;
}

/* Lists the processes before it signals them, to spare those that a SIGTERM handler starts for its cleanup. */
void plat_orphans_signal(int number, pid_t group)
{
    DIR *processes = can_find_children() ? opendir("/proc") : NULL;
    const struct dirent *entry;
    pid_t found[BATCH];
    int count;

    if (processes == NULL)
        return;
    do {
        for (count = 0; count < BATCH && (entry = readdir(processes)) != NULL;) {
            pid_t pid = (pid_t)strtol(entry->d_name, NULL, 10);

            if (is_descendant(pid) && getpgid(pid) != group)
                found[count++] = pid;
        }
        for (int i = 0; i < count; i++)
            kill(found[i], number);
    } while (count == BATCH);
    closedir(processes);
}

/* The comparison finds the size of the arguments.  It fails if a loader has moved or skipped some. */
void plat_orphans_rename_guard(const char *name)
{
    FILE *file = fopen("/proc/self/cmdline", "re");
    char *arguments = program_invocation_name;
    size_t size = 0;
    int byte;

    if (file == NULL)
        return;
    while ((byte = getc(file)) != EOF && byte == (unsigned char)arguments[size])
        size++;
    fclose(file);
    if (byte != EOF || size <= strlen(name))
        return;
    memset(arguments, 0, size);
    memcpy(arguments, name, strlen(name) + 1);
}

/* Two timers, because SIGSTOP discards a pending SIGCONT, and a periodic timer would then not be restarted. */
void plat_orphans_resume_guard(int64_t first_ms, int64_t second_ms)
{
    static timer_t timers[2];
    static int count;
    const int64_t delays_ms[] = {first_ms, second_ms};
    struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGCONT};

    while (count < 2 && timer_create(CLOCK_BOOTTIME, &event, &timers[count]) == 0)
        count++;
    for (int i = 0; i < count; i++) {
        struct itimerspec when = {.it_value = {(time_t)(delays_ms[i] / 1000), (long)(delays_ms[i] % 1000) * 1000000}};

        if (delays_ms[i] > 0)
            timer_settime(timers[i], 0, &when, NULL);
    }
}

#else

bool plat_orphans_adopt(void)
{
    return false;
}

void plat_orphans_end_with_parent(const int lifeline[2])
{
    (void)lifeline;
}

void plat_orphans_signal(int number, pid_t group)
{
    (void)number;
    (void)group;
}

void plat_orphans_rename_guard(const char *name)
{
    (void)name;
}

void plat_orphans_resume_guard(int64_t first_ms, int64_t second_ms)
{
    (void)first_ms;
    (void)second_ms;
}

#endif
