/* backup_format.h -- recognizes the compression of a backup by its content, because a backup may have been renamed. */
#ifndef ZK_CLI_BACKUP_FORMAT_H
#define ZK_CLI_BACKUP_FORMAT_H

/* The extension that suits a snapshot whose first byte is FIRST: ".gz", ".snappy" or "".
 * Returns OTHERWISE if no snapshot begins with that byte. */
static inline const char *zk_cli_backup_format(char first, const char *otherwise)
{
    return first == '\x1f' ? ".gz" : first == '\x82' ? ".snappy" : first == 'Z' ? "" : otherwise;
}

#endif
