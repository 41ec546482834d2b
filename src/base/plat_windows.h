/* plat_windows.h -- declares what only Windows needs to find its servers and keep their windows open. */
#ifndef ZK_BASE_PLAT_WINDOWS_H
#define ZK_BASE_PLAT_WINDOWS_H

#include <stdint.h>

/* Record until this process ends that it runs CONFIG_FILE, because other processes cannot read its command line. */
void plat_process_announce(const char *config_file);

/* A process that has announced CONFIG_FILE, or 0. */
int64_t plat_process_find_announced(const char *config_file);

/* Wait up to a minute for a key if Explorer started the calling script, and that script has its console to itself. */
void plat_script_pause(void);

#endif
