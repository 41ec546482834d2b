/* plat_command.h -- runs a command that ends with all its children by a deadline, also if this process is killed.
 *
 * One command at a time per process.  On POSIX systems a guard process is its parent and keeps the deadline; on Windows
 * it is in a job object, and a thread keeps the deadline. */
#ifndef ZK_BASE_PLAT_COMMAND_H
#define ZK_BASE_PLAT_COMMAND_H

#include "base/plat.h"

typedef struct plat_command_options {
    const char *const *argv;      /* ended by NULL; the first is looked for in PATH */
    const char *const *variables; /* name, value, ..., NULL: added to our environment */
    int64_t deadline_ms;          /* by plat_monotonic_ms */
    /* So long before they are killed, its processes get SIGTERM: at the deadline, when this process has ended, and
     * those that outlive the command itself.  Windows has no such signal. */
    int64_t grace_ms;
    void (*wake)(void *baton); /* called on another thread when it has ended */
    void *baton;
} plat_command_options_t;

typedef struct plat_command_end {
    int exit_code;    /* 128 and the number of the signal that ended it */
    bool was_stopped; /* by the deadline; false: it has ended before that */
} plat_command_end_t;

/* From now on the signals that ask a program to end (on Windows: Ctrl+C and Ctrl+Break) do not end this process, and
 * Ctrl+Z does not suspend it.  A running command gets them.  With IS_SERVICE, SIGHUP is a reload even while no command
 * runs. */
void plat_command_catch_signals(bool is_service);

/* 128 plus the number of the last signal that asked this process to exit; 0 if there was none.  A reload does not
 * count, nor does a SIGQUIT that was passed to the command. */
int plat_command_caught(void);

/* After Ctrl+C, terminate this process by SIGINT, which tells a shell to abort its script.  EXIT_CODE is the code that
 * the caller would exit with.  Does nothing on Windows. */
void plat_command_raise_interrupt(int exit_code);

/* Start the command, with our standard input and outputs.  APR_STATUS_IS_ENOENT: there is no such program. */
apr_status_t plat_command_start(const plat_command_options_t *options, apr_pool_t *scratch);

/* A deadline that has passed kills it at once.  A later one comes too late once its grace has begun. */
void plat_command_set_deadline(int64_t deadline_ms);

/* True once it has ended with all its children, and then not to be called again. */
bool plat_command_has_ended(plat_command_end_t *end);

#endif
