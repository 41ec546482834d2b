/* limits.h -- measures what the disk allows. */
#ifndef ZK_BENCH_LIMITS_H
#define ZK_BENCH_LIMITS_H

#include "options.h"

/* Append blocks of several sizes to a preallocated file in FOLDER, sync each, and print the rates. */
void limits_measure_disk(const options_t *options, const char *folder);

#endif
