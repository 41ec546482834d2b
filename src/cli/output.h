/* output.h -- passes all that a program prints through the mask for terminals (base/mask.h).
 *
 * Almost any message may hold a path, a value, a file name or an answer of a server.  So no command masks for itself:
 * in a file that includes this header, stdio's functions for output are the ones below, and tests/tidy checks that
 * every file which calls them includes it.  Pipes and files get exact bytes.
 *
 * A character must be printed whole, by one call.  The programs' own escape sequences go through
 * zk_cli_send_control. */
#ifndef ZK_CLI_OUTPUT_H
#define ZK_CLI_OUTPUT_H

#include <stdarg.h>
#include <stdio.h>

#include "base/buffer.h"
#include "base/status.h"

/* As in stdio; counts are those of the text before it is masked. */
int zk_cli_fprintf(FILE *to, const char *format, ...) ZK_PRINTF(2, 3);
int zk_cli_vfprintf(FILE *to, const char *format, va_list arguments);
int zk_cli_fputs(const char *text, FILE *to);
int zk_cli_fputc(int c, FILE *to);
size_t zk_cli_fwrite(const void *items, size_t size, size_t count, FILE *to);

#undef fprintf
#undef vfprintf
#undef fputs
#undef fputc
#undef putc
#undef fwrite
#define fprintf(...) zk_cli_fprintf(__VA_ARGS__)
#define vfprintf(...) zk_cli_vfprintf(__VA_ARGS__)
#define fputs(...) zk_cli_fputs(__VA_ARGS__)
#define fputc(...) zk_cli_fputc(__VA_ARGS__)
#define putc(...) zk_cli_fputc(__VA_ARGS__)
#define fwrite(...) zk_cli_fwrite(__VA_ARGS__)

/* Write the content of TEXT, and free it. */
void zk_cli_put_buffer(FILE *to, zk_buffer_t *text);

/* Write SEQUENCE without a mask; it is a constant of the program, never data. */
void zk_cli_send_control(FILE *to, const char *sequence);

/* Erase the line of progress, at a terminal that takes escape sequences. */
void zk_cli_erase_line(FILE *to);

#endif
