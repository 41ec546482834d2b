/* output.c -- passes all that a program prints through the mask for terminals. */
#include "cli/output.h"

#include <string.h>

#include "base/mask.h"

enum { USUAL_BYTES = 256 };

int zk_cli_vfprintf(FILE *to, const char *format, va_list arguments)
{
    zk_buffer_t text = ZK_BUFFER_INIT;
    int size;

    zk_buffer_grow(&text, USUAL_BYTES); /* without room, the text would be formatted twice */
    zk_buffer_vprintf(&text, format, arguments);
    size = zk_mask_write(to, zk_buffer_bytes(&text), zk_buffer_size(&text)) ? (int)zk_buffer_size(&text) : -1;
    zk_buffer_free(&text);
    return size;
}

int zk_cli_fprintf(FILE *to, const char *format, ...)
{
    va_list arguments;
    int size;

    va_start(arguments, format);
    size = zk_cli_vfprintf(to, format, arguments);
    va_end(arguments);
    return size;
}

int zk_cli_fputs(const char *text, FILE *to)
{
    return zk_mask_write(to, text, strlen(text)) ? 0 : EOF;
}

int zk_cli_fputc(int c, FILE *to)
{
    unsigned char byte = (unsigned char)c;

    return zk_mask_write(to, &byte, 1) ? byte : EOF;
}

size_t zk_cli_fwrite(const void *items, size_t size, size_t count, FILE *to)
{
    return zk_mask_write(to, items, size * count) ? count : 0;
}

void zk_cli_put_buffer(FILE *to, zk_buffer_t *text)
{
    zk_mask_write(to, zk_buffer_bytes(text), zk_buffer_size(text));
    zk_buffer_free(text);
}

void zk_cli_send_control(FILE *to, const char *sequence)
{
    (fputs)(sequence, to); /* the parentheses call stdio's own */
}

void zk_cli_erase_line(FILE *to)
{
    zk_cli_send_control(to, "\r\033[K");
}
