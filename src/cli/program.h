/* program.h -- finds the command of a command line among the tables of a program, and answers --help and wrong words.
 *
 *     if (zk_program_describe(&program, argc, argv, stdout, pool))
 *         return 0;
 *     index = zk_program_find(&program, argc - 1, argv + 1, &taken, pool, &note);
 *     ...
 *     if (!zk_program_parse(&arguments, &program, syntax, argc - 1 - taken, argv + 1 + taken, stdout, stderr, pool))
 *         return arguments.wants_help ? 0 : 2; */
#ifndef ZK_CLI_PROGRAM_H
#define ZK_CLI_PROGRAM_H

#include <stdio.h>

#include "base/buffer.h"
#include "cli/options.h"
#include "cli/output.h"

/* A paragraph of each program's help, so that all three teach the same commands as the manual. */
#define ZK_PROGRAM_COMMON_TASKS                                                                                        \
    "Check an ensemble with 'zkserver health'. Back it up with 'zkcli backup', and restore it with 'zktool recover'."

/* The commands for one task.  Every command that is not ZK_SYNTAX_HIDDEN belongs to exactly one group. */
typedef struct zk_command_group {
    const char *title;
    const char *commands;   /* their names, the most common first, separated by commas without blanks */
    bool is_reference_only; /* people rarely type them: in the references, but not in the list of --help */
} zk_command_group_t;

typedef struct zk_program {
    const zk_syntax_t *syntax;                /* its own name, purpose and examples, and the options before a command */
    const zk_syntax_t *(*command)(int index); /* its commands; NULL after the last */
    const zk_command_group_t *groups;         /* the most common first; a row without a title ends them */
} zk_program_t;

/* The index of the command with which the ARGC words begin, and in *TAKEN the number of words of its name.  If there is
 * none: -1, and in NOTE a sentence with the word and the nearest command. */
int zk_program_find(const zk_program_t *program, int argc, const char *const *argv, int *taken, apr_pool_t *scratch,
                    zk_note_t *note);

/* zk_arguments_parse; true if the command is to run.  Else its help was printed to OUT (`wants_help`), or the fault
 * to ERR. */
bool zk_program_parse(zk_arguments_t *arguments, const zk_program_t *program, const zk_syntax_t *syntax, int argc,
                      const char *const *argv, FILE *out, FILE *err, apr_pool_t *pool);

/* Print "PROGRAM COMMAND: WHY", the usage, and how to get help; also for faults that the command itself finds.  SYNTAX
 * may be the program's own. */
void zk_program_refuse(const zk_program_t *program, const zk_syntax_t *syntax, const char *why, FILE *err,
                       apr_pool_t *scratch);

/* Append or print the help of SYNTAX; that of the program's own table also lists the commands by group. */
void zk_program_write_help(zk_buffer_t *out, const zk_program_t *program, const zk_syntax_t *syntax,
                           apr_pool_t *scratch);
void zk_program_print_help(const zk_program_t *program, const zk_syntax_t *syntax, FILE *out, apr_pool_t *scratch);

/* Is COMMAND shown in lists on this system? */
bool zk_program_lists(const zk_syntax_t *command);

/* Answer main's ARGV and return true if it is `PROGRAM --describe`: a line of JSON for each table, the program's own
 * first; or `PROGRAM --describe WORD...`: one line on how these words are parsed.  Every program calls this first. */
bool zk_program_describe(const zk_program_t *program, int argc, const char *const *argv, FILE *out,
                         apr_pool_t *scratch);

#endif
