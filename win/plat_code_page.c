/* plat_code_page.c -- reads text that a program saved in the code page of the system's language.
 *
 * CP_ACP cannot be used for that: the manifest of our programs sets it to UTF-8. */
#include "base/plat.h"

#include <windows.h>

#include "base/plat_gbk.h"
#include "base/status.h"
#include "plat_win.h"

#define CODE_PAGE_GBK 936

static DWORD system_code_page(void)
{
    DWORD page = CP_ACP;

    (void)GetLocaleInfoW(LOCALE_SYSTEM_DEFAULT, LOCALE_IDEFAULTANSICODEPAGE | LOCALE_RETURN_NUMBER,
                         (wchar_t *)(void *)&page, sizeof(page) / sizeof(wchar_t));
    return page;
}

bool plat_gbk_is_code_page(void)
{
    return system_code_page() == CODE_PAGE_GBK;
}

uint32_t plat_gbk_decode(uint32_t code)
{
    const char bytes[2] = {(char)(code >> 8), (char)code};
    wchar_t wide[2];

    return MultiByteToWideChar(CODE_PAGE_GBK, MB_ERR_INVALID_CHARS, bytes, 2, wide, 2) == 1 ? wide[0] : 0;
}

uint32_t plat_gbk_encode(uint32_t point)
{
    const wchar_t wide = (wchar_t)point;
    uint8_t bytes[2];

    if (point > 0xffff ||
        WideCharToMultiByte(CODE_PAGE_GBK, WC_NO_BEST_FIT_CHARS, &wide, 1, (char *)bytes, 2, NULL, NULL) != 2)
        return 0;
    return (uint32_t)bytes[0] << 8 | bytes[1];
}

const char *plat_code_page_text(const char *bytes, apr_pool_t *pool)
{
    DWORD page = system_code_page();
    int chars = MultiByteToWideChar(page, MB_ERR_INVALID_CHARS, bytes, -1, NULL, 0);
    const char *text;
    wchar_t *wide;

    if (chars <= 0)
        return NULL;
    wide = zk_calloc((size_t)chars, sizeof(*wide));
    MultiByteToWideChar(page, 0, bytes, -1, wide, chars);
    text = plat_win_narrow(wide, pool);
    zk_free(wide);
    return text;
}
