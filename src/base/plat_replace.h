/* plat_replace.h -- gives this process another command line. */
#ifndef ZK_BASE_PLAT_REPLACE_H
#define ZK_BASE_PLAT_REPLACE_H

/* Run PROGRAM with ARGV, which ends with NULL, in place of this program, as the same process.  Returns if that fails,
 * and always on Windows, which has no such call. */
void plat_process_replace(const char *program, const char *const *argv);

#endif
