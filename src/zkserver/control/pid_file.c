/* pid_file.c -- writes and reads the pid file of a server: decimal digits, no line feed, as
 * upstream's scripts do.
 *
 * It is written in place, because the directory (for example /run) may not allow another name.  A
 * reader in between finds an empty file, which counts as missing. */
#include "zkserver/control/pid_file.h"

#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/file.h"

enum { PID_FILE_BYTES_MAX = 64 };

int64_t zk_pid_file_read(const char *path, apr_pool_t *scratch)
{
    char *text, *end;
    apr_int64_t pid;

    (void)zk_file_read(&text, NULL, path, PID_FILE_BYTES_MAX, scratch, NULL);
    pid = apr_strtoi64(text, &end, 10);
    while (*end == ' ' || *end == '\r' || *end == '\n' || *end == '\t')
        end++;
    return *end == '\0' && end != text && pid > 0 && pid <= UINT32_MAX ? pid : 0;
}

apr_status_t zk_pid_file_write(const char *path, int64_t pid, apr_pool_t *scratch, zk_note_t *note)
{
    const char *text = apr_psprintf(scratch, "%" APR_INT64_T_FMT, pid);
    apr_status_t rv;

    ZK_ASSERT(pid > 0);
    rv = zk_file_write(path, zk_str(text), ZK_FILE_IN_PLACE | ZK_FILE_UNSYNCED, scratch, NULL);
    return rv == APR_SUCCESS ? rv : zk_note(note, rv, "cannot write the pid file '%s'", path);
}

void zk_pid_file_remove(const char *path, int64_t pid, apr_pool_t *scratch)
{
    if (zk_pid_file_read(path, scratch) == pid)
        apr_file_remove(path, scratch);
}
