/* plat_input.c -- reads lines and passwords from the console on Windows. */
#include "plat_win.h"

#include "base/plat.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "base/mask.h"
#include "base/status.h"

static bool console_of_input(HANDLE *console)
{
    DWORD mode;

    *console = GetStdHandle(STD_INPUT_HANDLE);
    return *console != INVALID_HANDLE_VALUE && *console != NULL && GetConsoleMode(*console, &mode);
}

bool plat_input_is_terminal(void)
{
    HANDLE console;

    return console_of_input(&console);
}

/* The narrow calls would return text in the console's old code page. */
static bool read_console_line(HANDLE console, char *line, size_t size)
{
    wchar_t text[1024];
    size_t limit = (size - 1) / 3; /* a UTF-16 unit is at most three bytes of UTF-8 */
    DWORD got = 0;
    int bytes;

    if (limit > sizeof(text) / sizeof(text[0]))
        limit = sizeof(text) / sizeof(text[0]);
    if (limit < 1 || !ReadConsoleW(console, text, (DWORD)limit, &got, NULL) || got == 0)
        return false;
    if (text[0] == 0x1a) /* Ctrl+Z */
        return false;
    while (got > 0 && (text[got - 1] == L'\n' || text[got - 1] == L'\r'))
        got--;
    bytes = WideCharToMultiByte(CP_UTF8, 0, text, (int)got, line, (int)(size - 1), NULL, NULL);
    line[bytes] = '\0';
    SecureZeroMemory(text, sizeof(text)); /* it may be a password */
    return true;
}

bool plat_input_read_line(char *line, size_t size)
{
    HANDLE console;
    size_t length;

    ZK_ASSERT(size >= 2 && size <= INT_MAX);
    line[0] = '\0';
    if (console_of_input(&console))
        return read_console_line(console, line, size);
    if (fgets(line, (int)size, stdin) == NULL)
        return false;
    length = strlen(line);
    if (length == size - 1 && line[length - 1] != '\n')
        return true; /* a part of a longer line */
    while (length > 0 && (line[length - 1] == '\n' || line[length - 1] == '\r'))
        line[--length] = '\0';
    return true;
}

bool plat_input_read_secret(char *line, size_t size)
{
    return plat_input_ask_secret("", line, size);
}

/* Ctrl+C ends the process; the command interpreter restores its console's mode by itself. */
bool plat_input_ask_secret(const char *prompt, char *line, size_t size)
{
    HANDLE console;
    DWORD mode = 0;
    bool is_console = console_of_input(&console) && GetConsoleMode(console, &mode);
    bool got;

    if (is_console)
        SetConsoleMode(console, (mode | ENABLE_LINE_INPUT | ENABLE_PROCESSED_INPUT) &
                                    ~(DWORD)ENABLE_ECHO_INPUT);
    zk_mask_write(stderr, prompt, strlen(prompt));
    fflush(stderr);
    got = plat_input_read_line(line, size);
    if (is_console)
        SetConsoleMode(console, mode);
    return got;
}
