/* auth_file.h -- reads the files of --auth and --password-file.
 *
 * A secret is never a word of the command line, which other users of the machine can read, and never part of a message.
 * A line of --auth is one of:
 *
 *   USER:PASSWORD      for the scheme digest; blanks around it are dropped
 *   SCHEME TEXT        what one types after `addauth`, such as: digest bob:secret
 *   PASSWORD           of the user `super`; only as the first line
 *
 * The file "-" is one line of standard input; a terminal shows a prompt, and no echo. */
#ifndef ZK_CLI_AUTH_FILE_H
#define ZK_CLI_AUTH_FILE_H

#include <apr_tables.h>

#include "base/status.h"

#define ZK_AUTH_FILE_FORMS "a line is USER:PASSWORD, or a scheme, a blank and what belongs to it"

typedef struct zk_auth_line {
    const char *scheme;
    const char *text;
} zk_auth_line_t;

/* All credentials in file PATH, as zk_auth_line_t. */
apr_status_t zk_auth_file_read(const apr_array_header_t **lines, const char *path, apr_pool_t *pool, zk_note_t *note);

/* The one USER:PASSWORD in file PATH with which an ensemble is administered: that of the first line, or of several
 * lines of the form "digest ..." that of `super`.  There is no other scheme here, so a password may have blanks. */
apr_status_t zk_auth_file_read_superuser(const char **credential, const char *path, apr_pool_t *pool, zk_note_t *note);

/* The same of LINE alone. */
const char *zk_auth_line_superuser(const char *line, apr_pool_t *pool);

/* The first line of file PATH, which must not be empty. */
apr_status_t zk_password_file_read(const char **password, const char *path, apr_pool_t *pool, zk_note_t *note);

#endif
