/* plat_input.c -- reads lines and passwords from the terminal on POSIX systems. */
#include "base/plat.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <termios.h>
#include <unistd.h>

#include "base/mask.h"
#include "base/status.h"

bool plat_input_is_terminal(void)
{
    return isatty(STDIN_FILENO) == 1;
}

bool plat_input_read_line(char *line, size_t size)
{
    size_t length;

    ZK_ASSERT(size >= 2 && size <= INT_MAX);
    if (fgets(line, (int)size, stdin) == NULL) {
        line[0] = '\0';
        return false;
    }
    length = strlen(line);
    if (length == size - 1 && line[length - 1] != '\n')
        return true; /* a part of a longer line */
    if (length > 0 && line[length - 1] == '\n')
        line[--length] = '\0';
    if (length > 0 && line[length - 1] == '\r')
        line[--length] = '\0';
    return true;
}

/* Also switch off ISIG: a signal would end the process with the terminal in this state. */
bool plat_input_read_secret(char *line, size_t size)
{
    return plat_input_ask_secret("", line, size);
}

bool plat_input_ask_secret(const char *prompt, char *line, size_t size)
{
    struct termios before, silent;
    bool is_terminal = tcgetattr(STDIN_FILENO, &before) == 0;
    bool got;

    if (is_terminal) {
        silent = before;
        silent.c_lflag &= ~(tcflag_t)(ECHO | ECHONL | ISIG);
        silent.c_lflag |= ICANON;
        tcsetattr(STDIN_FILENO, TCSAFLUSH, &silent);
    }
    zk_mask_write(stderr, prompt, strlen(prompt));
    fflush(stderr);
    got = plat_input_read_line(line, size);
    if (is_terminal)
        tcsetattr(STDIN_FILENO, TCSANOW, &before);
    if (strchr(line, '\x03') == NULL)
        return got;
    line[0] = '\0';
    return false;
}
