/* usage.c -- measures the processor time that each thread of other processes uses. */
#define _GNU_SOURCE
#include "usage.h"

#include <dirent.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

static uint64_t own_ns(void)
{
    struct timespec time;

    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time);
    return (uint64_t)time.tv_sec * 1000000000 + (uint64_t)time.tv_nsec;
}

static int read_line(char *to, int room, int pid, int thread, const char *file)
{
    char path[96];
    FILE *from;
    int is_read = 0;

    snprintf(path, sizeof path, "/proc/%d/task/%d/%s", pid, thread, file);
    from = fopen(path, "r");
    if (from != NULL) {
        is_read = fgets(to, room, from) != NULL;
        fclose(from);
    }
    return is_read;
}

static void add_process(usage_t *usage, int pid)
{
    char path[64], times[96];
    DIR *folder;

    snprintf(path, sizeof path, "/proc/%d/task", pid);
    folder = opendir(path);
    if (folder == NULL)
        return;
    for (struct dirent *entry;
         (entry = readdir(folder)) != NULL && usage->count < USAGE_THREADS_MAX;) {
        int id = (int)strtol(entry->d_name, NULL, 10);
        char *name = usage->threads[usage->count].name;
        if (id == 0 || !read_line(name, sizeof usage->threads->name, pid, id, "comm") ||
            !read_line(times, sizeof times, pid, id, "schedstat"))
            continue; /* "." and "..", and threads that ended */
        name[strcspn(name, "\n\"\\")] = '\0';
        usage->threads[usage->count].id = id;
        usage->threads[usage->count].switches = strtoull(strrchr(times, ' '), NULL, 10);
        usage->threads[usage->count++].ns = strtoull(times, NULL, 10);
    }
    closedir(folder);
}

void usage_read(usage_t *usage, const options_t *options)
{
    usage->count = 0;
    for (int i = 0; i < options->watched_count; i++)
        add_process(usage, options->watched[i]);
    usage->own_ns = own_ns();
}

/* The position of the thread ID in USAGE, or its count. */
static int position_of(const usage_t *usage, int id)
{
    int at = 0;

    while (at < usage->count && usage->threads[at].id != id)
        at++;
    return at;
}

void usage_add_since(usage_t *used, const usage_t *before, const options_t *options)
{
    usage_t now;

    used->own_ns += own_ns() - before->own_ns;
    usage_read(&now, options);
    for (int i = 0; i < now.count; i++) {
        int then = position_of(before, now.threads[i].id), at = position_of(used, now.threads[i].id);
        if (then < before->count) {
            now.threads[i].ns -= before->threads[then].ns;
            now.threads[i].switches -= before->threads[then].switches;
        }
        if (at < used->count) {
            used->threads[at].ns += now.threads[i].ns;
            used->threads[at].switches += now.threads[i].switches;
        } else if (at < USAGE_THREADS_MAX) {
            used->threads[used->count++] = now.threads[i];
        }
    }
}

uint64_t usage_switches(const usage_t *used)
{
    uint64_t sum = 0;

    for (int i = 0; i < used->count; i++)
        sum += used->threads[i].switches;
    return sum;
}

void usage_print(const usage_t *used)
{
    printf("[");
    for (int i = 0; i < used->count; i++)
        printf("%s[\"%s\",%" PRIu64 "]", i > 0 ? "," : "", used->threads[i].name, used->threads[i].ns);
    printf("]");
}
