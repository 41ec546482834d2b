/* plat_code_page.c -- converts GBK with iconv.  POSIX has no system code page. */
#include "base/plat.h"
#include "base/plat_gbk.h"

#include <pthread.h>
#include <stddef.h>

#ifdef __GLIBC__
#include <iconv.h>

/* Convert one two-byte character.  Unlike glibc's GBK, its GB18030 has the private-use codes of Java and Windows. */
static uint32_t convert(uint32_t character, bool encode)
{
    static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
    static iconv_t converters[2];
    uint8_t from[2] = {(uint8_t)(character >> 8), (uint8_t)character}, to[2] = {0, 0};
    char *in = (char *)from, *out = (char *)to;
    size_t in_left = sizeof(from), out_left = sizeof(to);

    pthread_mutex_lock(&lock);
    if (converters[encode] == NULL)
        converters[encode] = encode ? iconv_open("GB18030", "UCS-2BE") : iconv_open("UCS-2BE", "GB18030");
    if ((intptr_t)converters[encode] != -1)
        (void)iconv(converters[encode], &in, &in_left, &out, &out_left);
    pthread_mutex_unlock(&lock);
    return in_left == 0 && out_left == 0 ? (uint32_t)to[0] << 8 | to[1] : 0;
}
#else
static uint32_t convert(uint32_t character, bool encode)
{
    (void)character;
    (void)encode;
    return 0;
}
#endif

uint32_t plat_gbk_decode(uint32_t code)
{
    return convert(code, false);
}

uint32_t plat_gbk_encode(uint32_t point)
{
    return point <= 0xffff ? convert(point, true) : 0;
}

bool plat_gbk_is_code_page(void)
{
    return false;
}

const char *plat_code_page_text(const char *bytes, apr_pool_t *pool)
{
    (void)bytes;
    (void)pool;
    return NULL;
}
