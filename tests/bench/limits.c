/* limits.c -- measures what the disk allows; ceiling.c is for sockets. */
#define _GNU_SOURCE
#include "limits.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "latency.h"
#include "session.h"

void limits_measure_disk(const options_t *options, const char *folder)
{
    enum { FILE_BYTES = 256 << 20, BLOCK_MIN = 512, BLOCK_MAX = 4 << 20 };
    uint8_t *block = malloc(BLOCK_MAX);
    latencies_t *all = malloc(sizeof *all);
    char path[512];

    snprintf(path, sizeof path, "%s/zkload.fsync", folder);
    int fd = open(path, O_CREAT | O_RDWR | O_TRUNC, 0600);
    if (block == NULL || all == NULL || fd < 0 || posix_fallocate(fd, 0, FILE_BYTES) != 0 || fsync(fd) != 0)
        die(path);
    memset(block, 7, BLOCK_MAX);
    for (size_t size = BLOCK_MIN; size <= BLOCK_MAX; size *= 8) {
        uint64_t started = now_ns(),
                 end = started + (uint64_t)(options->seconds * (double)SECOND_NS);
        uint64_t before = started;
        memset(all, 0, sizeof *all);
        for (off_t at = 0; before < end; at = (at + (off_t)size) % FILE_BYTES) {
            if (pwrite(fd, block, size, at) != (ssize_t)size || fdatasync(fd) < 0)
                die(path);
            uint64_t after = now_ns();
            latencies_add(all, after - before);
            before = after;
        }
        double rate = (double)all->count * (double)SECOND_NS / (double)(before - started);
        printf("append+fdatasync %7zu bytes: %7.0f /s  %6.1f MB/s  p50 %llu us  p99 %llu us\n",
               size, rate, rate * (double)size / 1e6,
               (unsigned long long)latencies_percentile(all, 50),
               (unsigned long long)latencies_percentile(all, 99));
    }
    close(fd);
    unlink(path);
    free(block);
    free(all);
}
