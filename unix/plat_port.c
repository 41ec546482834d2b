/* plat_port.c -- finds the process that listens on a port, in Linux's /proc.
 *
 * A table of the kernel has the socket of the port by its number, and the descriptors of a process are links with
 * the numbers of its sockets.  Only root may read those of other users' processes. */
#include "base/plat.h"

#include <dirent.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { LISTENING = 0x0a };

/* The number of the socket that listens on PORT, in the table PATH; 0: none; UINT64_MAX: several. */
static uint64_t find_socket(const char *path, unsigned port)
{
    FILE *table = fopen(path, "re");
    char line[512];
    uint64_t found = 0;

    while (table != NULL && fgets(line, sizeof(line), table) != NULL) {
        unsigned of_line, state;
        uint64_t socket;

        if (sscanf(line, " %*d: %*[0-9A-Fa-f]:%x %*s %x %*s %*s %*s %*s %*s %" SCNu64, &of_line,
                   &state, &socket) == 3 &&
            of_line == port && state == LISTENING)
            found = found == 0 || found == socket ? socket : UINT64_MAX;
    }
    if (table != NULL)
        fclose(table);
    return found;
}

static bool has_socket(const char *process, const char *link)
{
    char path[300], name[600], target[64];
    const struct dirent *entry;
    bool found = false;
    DIR *dir;

    snprintf(path, sizeof(path), "/proc/%s/fd", process);
    dir = opendir(path);
    while (dir != NULL && !found && (entry = readdir(dir)) != NULL) {
        ssize_t length;

        snprintf(name, sizeof(name), "%s/%s", path, entry->d_name);
        length = readlink(name, target, sizeof(target) - 1);
        target[length > 0 ? length : 0] = '\0';
        found = strcmp(target, link) == 0;
    }
    if (dir != NULL)
        closedir(dir);
    return found;
}

static int64_t find_owner(uint64_t socket)
{
    const struct dirent *entry;
    int64_t owner = -1;
    char link[64];
    DIR *dir;

    if (socket == 0 || socket == UINT64_MAX)
        return -1;
    snprintf(link, sizeof(link), "socket:[%" PRIu64 "]", socket);
    dir = opendir("/proc");
    while (dir != NULL && owner < 0 && (entry = readdir(dir)) != NULL)
        if (entry->d_name[0] >= '1' && entry->d_name[0] <= '9' && has_socket(entry->d_name, link))
            owner = strtoll(entry->d_name, NULL, 10);
    if (dir != NULL)
        closedir(dir);
    return owner;
}

int64_t plat_port_owner(uint16_t port)
{
    const uint64_t v4 = find_socket("/proc/net/tcp", port), v6 = find_socket("/proc/net/tcp6", port);
    const int64_t owner = find_owner(v4 != 0 ? v4 : v6);

    return v4 == 0 || v6 == 0 || find_owner(v6) == owner ? owner : -1;
}
