/* plat_console.c -- handles Ctrl+C during a command, and checks for terminals with escape
 * sequences.
 *
 * A signal handler gets no argument of ours, so the state here is global.  The handler only sets a
 * flag, which the running command checks several times a second; a wait that the signal interrupts
 * is not an error. */
#include "base/plat.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/plat_terminal.h"
#include "base/status.h"

enum { INSISTED = 130 };

static struct {
    volatile sig_atomic_t got;
    bool is_held;
    struct sigaction before;
} interrupt;

static void on_interrupt(int number)
{
    (void)number;
    if (interrupt.got != 0)
        _exit(INSISTED);
    interrupt.got = 1;
}

void plat_interrupt_hold(void)
{
    struct sigaction action;

    ZK_ASSERT(!interrupt.is_held);
    interrupt.got = 0;
    interrupt.is_held = true;
    memset(&action, 0, sizeof(action));
    action.sa_handler = on_interrupt;
    sigemptyset(&action.sa_mask);
    sigaction(SIGINT, NULL, &interrupt.before);
    if (interrupt.before.sa_handler != SIG_IGN) /* started in the background: it stays ignored */
        sigaction(SIGINT, &action, NULL);
}

bool plat_interrupt_seen(void)
{
    return interrupt.got != 0;
}

void plat_interrupt_release(void)
{
    ZK_ASSERT(interrupt.is_held);
    sigaction(SIGINT, &interrupt.before, NULL);
    interrupt.is_held = false;
    interrupt.got = 0;
}

void plat_output_keep_bytes(void)
{
    /* as without a hold */
}

void plat_console_title(const char *text)
{
    (void)text;
}

bool plat_is_terminal(FILE *file)
{
    int before = errno;
    bool is_terminal = isatty(fileno(file)) == 1;

    errno = before;
    return is_terminal;
}

int plat_terminal_rows(void)
{
    struct winsize size;

    return ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_row > 0 ? size.ws_row : 24;
}

bool plat_output_takes_escapes(bool error)
{
    const char *term = getenv("TERM");

    return isatty(error ? STDERR_FILENO : STDOUT_FILENO) == 1 && term != NULL && term[0] != '\0' &&
           strcmp(term, "dumb") != 0;
}
