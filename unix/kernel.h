/* kernel.h -- asks what POSIX has no call for: about processes, their files and their memory.
 *
 * A build has one of kernel_linux.c, kernel_macos.c, kernel_freebsd.c and kernel_other.c.  That file also defines
 * plat_process_path, plat_process_program, plat_mount_type, plat_open_files_count, plat_memory_resident_bytes and
 * plat_memory_virtual_bytes of base/plat.h. */
#ifndef ZK_UNIX_KERNEL_H
#define ZK_UNIX_KERNEL_H

#include <sys/types.h>

#include "base/plat.h"
#include "base/plat_real_path.h"

/* The variable in which plat_process_spawn tells a process the file that its output goes to. */
#define PLAT_OUTPUT_VARIABLE "PADDOCK_OUTPUT_FILE"

/* The path of the file that DESCRIPTOR has open, in POOL; NULL if unknown. */
const char *plat_kernel_file_path(int descriptor, apr_pool_t *pool);

/* Has the existing process PID ended, and only waits for its parent, which in a container may never collect it?  False
 * if unknown. */
bool plat_kernel_is_zombie(pid_t pid);

/* The number of files that a process may open even if its hard limit is higher; -1: the hard limit holds. */
int64_t plat_kernel_open_files_max(void);

/* Give the calling thread NAME, of at most 15 bytes, for debuggers and `top`. */
void plat_kernel_name_thread(const char *name);

/* Was SIGHUP ignored before plat_process_init, as under nohup? */
bool plat_was_hangup_ignored(void);

/* The number of this process's descriptors, if FOLDER lists them; else -1. */
int64_t plat_count_descriptors(const char *folder);

#endif
