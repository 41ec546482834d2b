/* shapes.c -- finds a shape by its name, and takes its steps for the warm-up and for the measured time. */
#define _GNU_SOURCE
#include "shapes.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

const shape_t *shapes_find(const char *name)
{
    static const shape_t *const shapes[] = {&shape_herd, &shape_registry, &shape_storm, &shape_lock, &shape_multi};

    for (size_t i = 0; i < sizeof shapes / sizeof *shapes; i++)
        if (strcmp(name, shapes[i]->name) == 0)
            return shapes[i];
    return NULL;
}

/* Its length is the same in all runs, and so are the sizes of the frames. */
static bool own_root_path(char *path, const options_t *options, long number)
{
    (void)number;
    snprintf(path, PATH_BYTES_MAX, "%s/s%07d", options->root, (int)getpid());
    return true;
}

/* Take steps for SECONDS, and at least one. */
static void take_steps(const shape_t *shape, crowd_t *crowd, double seconds)
{
    uint64_t end = now_ns() + (uint64_t)(seconds * (double)SECOND_NS);

    do
        shape->step(crowd);
    while (now_ns() < end);
}

void shapes_run(const shape_t *shape, const options_t *options, int fd, result_t *result)
{
    static crowd_t crowd;
    char root[PATH_BYTES_MAX];

    session_create_all(fd, options, 1, 1, own_root_path);
    own_root_path(root, options, 0);
    crowd_init(&crowd, options, root, result);
    if (shape->begin != NULL)
        shape->begin(&crowd);
    take_steps(shape, &crowd, options->warmup);
    if (options->announces) {
        printf("measuring\n");
        fflush(stdout);
    }
    result->started_ns = now_ns();
    crowd_resume(&crowd);
    take_steps(shape, &crowd, options->seconds);
    crowd_pause(&crowd);
    crowd_close(&crowd);
}
