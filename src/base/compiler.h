/* compiler.h -- defines what compilers spell differently, and parts of C11 that some versions of Microsoft's
 * compiler lack. */
#ifndef ZK_BASE_COMPILER_H
#define ZK_BASE_COMPILER_H

#include <stddef.h>
#include <stdint.h>

#if defined(_MSC_VER) && !defined(__clang__)
#include <intrin.h>
#endif

/* _Thread_local: in Visual Studio from 2022 17.8 on. */
#if defined(_MSC_VER) && !defined(__clang__)
#define ZK_THREAD_LOCAL __declspec(thread)
#else
#define ZK_THREAD_LOCAL _Thread_local
#endif

/* The number of the highest bit of VALUE, which is not 0, counted from 0. */
static inline int zk_highest_bit(uint64_t value)
{
#if defined(_MSC_VER) && !defined(__clang__)
    unsigned long bit;

    _BitScanReverse64(&bit, value);
    return (int)bit;
#else
    return 63 - __builtin_clzll(value);
#endif
}

#define ZK_CACHE_LINE_BYTES 64

/* Begin to fetch the memory at ADDRESS, which will be read soon; does nothing with Microsoft's compiler. */
static inline void zk_prefetch(const void *address)
{
#if defined(_MSC_VER) && !defined(__clang__)
    (void)address;
#else
    __builtin_prefetch(address);
    __asm__ volatile(""); /* else GCC removes calls of functions that do nothing but this */
#endif
}

/* The same for SIZE bytes from ADDRESS on, which need not all exist. */
static inline void zk_prefetch_all(const void *address, size_t size)
{
    for (size_t done = 0; done < size; done += ZK_CACHE_LINE_BYTES)
        zk_prefetch((const void *)((uintptr_t)address + done));
    zk_prefetch((const void *)((uintptr_t)address + size - 1));
}

/* max_align_t: Microsoft's <stddef.h> has it for C++ only. */
typedef union zk_max_align {
    long long number;
    long double real;
    void *pointer;
    void (*function)(void);
} zk_max_align_t;

#endif
