/* shell_line.h -- writes commands that the user can paste into a POSIX shell or, on Windows, into cmd.
 *
 * Results are in POOL. */
#ifndef ZK_ZKSERVER_JOIN_SHELL_LINE_H
#define ZK_ZKSERVER_JOIN_SHELL_LINE_H

#include <apr_pools.h>
#include <apr_tables.h>

/* Where to type the commands, as the end of a sentence; "" if any usual shell will do. */
const char *zk_shell_place(void);

/* TEXT as one argument, quoted if necessary. */
const char *zk_shell_word(const char *text, apr_pool_t *pool);

/* The prefix that gives a command the permissions of this process: "" unless sudo has started it. */
const char *zk_shell_sudo(apr_pool_t *pool);

/* The word that runs the zktool of this installation. */
const char *zk_shell_zktool(apr_pool_t *pool);

/* The owner of PATH, as chown takes it, if this process is root's and PATH is not; otherwise NULL. */
const char *zk_shell_foreign_owner(const char *path, apr_pool_t *pool);

/* The command that appends LINES (const char *) to FILE, whose last line may lack its end.  No line may end in a
 * digit, which cmd can take for a file descriptor. */
const char *zk_shell_append(const char *file, const apr_array_header_t *lines, apr_pool_t *pool);

#endif
