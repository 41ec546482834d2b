/* file.h -- lists directories, examines paths, and reads and writes whole files.
 *
 * Only ENOENT means that a file or directory is absent.  Any other failure says nothing about its content, so a caller
 * that ignores one must be safe whatever the content is.
 *
 * On Windows, reads and writes wait for a file that another program has locked (file_in_use.h).  Every failure fills
 * NOTE, which may be NULL. */
#ifndef ZK_BASE_FILE_H
#define ZK_BASE_FILE_H

#include <apr_pools.h>

#include "base/bytes.h"
#include "base/status.h"

/* The NAMES in directory DIR, without "." and "..", in strcmp order and followed by NULL, in POOL.  After a failure
 * the list is empty, never partial. */
apr_status_t zk_dir_list(const char *const **names, const char *dir, apr_pool_t *pool, zk_note_t *note);

/* APR_SUCCESS if PATH exists, ENOENT if it does not, or another status if it is unknown.  Only that fills NOTE. */
apr_status_t zk_file_find(const char *path, apr_pool_t *scratch, zk_note_t *note);

/* Tests that follow links, and are false after any failure.  Use zk_file_find where absence decides about data. */
bool zk_file_exists(const char *path, apr_pool_t *scratch);
bool zk_file_is_dir(const char *path, apr_pool_t *scratch);
bool zk_file_is_regular(const char *path, apr_pool_t *scratch);

/* Are A and B equal, or two names of one file or directory? */
bool zk_file_is_same(const char *a, const char *b, apr_pool_t *scratch);

/* The size of PATH in bytes; 0 after a failure. */
int64_t zk_file_size(const char *path, apr_pool_t *scratch);

/* PATH resolved against DIR (NULL: the current directory), with this system's separators; PATH if that fails. */
const char *zk_file_absolute(const char *dir, const char *path, apr_pool_t *pool);

/* The content of the file or pipe PATH, followed by a NUL, in POOL; SIZE may be NULL.  If there are more than BYTES_MAX
 * bytes, returns ZK_E_TOO_LARGE with the first BYTES_MAX.  After any other failure *TEXT is empty. */
apr_status_t zk_file_read(char **text, size_t *size, const char *path, size_t bytes_max, apr_pool_t *pool,
                          zk_note_t *note);

/* Flags of a write.  ZK_FILE_IN_PLACE can only be combined with ZK_FILE_UNSYNCED. */
enum {
    ZK_FILE_UNSYNCED = 1,  /* a power failure may lose the write, or leave the file empty */
    ZK_FILE_EXCLUSIVE = 2, /* fail if PATH exists; not atomic, but a failed write leaves no file */
    ZK_FILE_PRIVATE = 4,   /* only this user may read the file */
    ZK_FILE_IN_PLACE = 8   /* not atomic: for directories that may not allow a second name or a rename */
};

/* Create or replace the file PATH with CONTENT.  Without FLAGS this is atomic and durable: it writes and syncs
 * PATH.tmp, renames it, and syncs the directory.  So a symbolic link is replaced, and a file must have only one writer
 * at a time.  A replaced file keeps its mode, and its owner and group as far as this user may set them.  After a
 * failure PATH is unchanged, unless only the sync of the directory failed. */
[[nodiscard]] apr_status_t zk_file_write(const char *path, zk_str_t content, int flags, apr_pool_t *scratch,
                                         zk_note_t *note);

/* The same for CONTENT that is as confidential as the file SOURCE: see plat_copy_create. */
[[nodiscard]] apr_status_t zk_file_write_like(const char *path, zk_str_t content, const char *source, int flags,
                                              apr_pool_t *scratch, zk_note_t *note);

#endif
