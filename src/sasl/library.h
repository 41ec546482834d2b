/* library.h -- starts Cyrus SASL once per process. */
#ifndef ZK_SASL_LIBRARY_H
#define ZK_SASL_LIBRARY_H

/* Before the first use of Cyrus SASL: make the library safe for threads,
 * unless the program has started it already, and load its mechanisms.  Any thread may call this, any number of times.
 * Returns a result of that library, such as SASL_OK. */
int zk_sasl_library_start(void);

#endif
