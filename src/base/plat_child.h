/* plat_child.h -- ends a child process when a signal ends this one. */
#ifndef ZK_BASE_PLAT_CHILD_H
#define ZK_BASE_PLAT_CHILD_H

#include <apr_thread_proc.h>

/* Until plat_child_release, SIGINT and SIGTERM are passed on to CHILD, and then take their usual effect.  On
 * Windows, CHILD ends whenever this process does.  For one child at a time. */
void plat_child_bind(const apr_proc_t *child);

/* The child has exited. */
void plat_child_release(void);

#endif
