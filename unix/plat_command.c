/* plat_command.c -- starts the guard of a command, and passes deadlines and signals to it, on POSIX systems. */
#include "base/plat_command.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include <apr_time.h>

#include "kernel.h"
#include "plat_guard.h"

enum { LOOK_MS = 20 };

static struct {
    atomic_int caught;
    atomic_int monitor; /* process ID of the terminal monitor */
    atomic_int sender;  /* of the last SIGINT, which can arrive before the monitor is known */
    atomic_bool got_ctrl_c;
    atomic_bool is_running;
    atomic_bool has_ended;
    bool is_service;
    bool had_terminal;
    bool adopts;       /* all our descendants belong to the command, and stay ours if the guard is killed */
    sigset_t defaults; /* signals that the command is not to ignore */
    int orders;        /* stays open, with the same number, since a signal handler may be about to write to it */
    int reports;
    pid_t guard;
    pid_t group;
    plat_thread_t listener;
    plat_command_options_t options;
    plat_command_end_t end;
} command = {.monitor = -1, .orders = -1};

/* The pipe does not block.  It is full only if the guard is suspended, and the deadline then stays an earlier one. */
static void order(plat_guard_word_t word, int64_t value)
{
    plat_guard_send(command.orders, word, value);
}

/* SIGHUP is a reload unless the terminal has gone.  SIGQUIT makes a JVM print its threads. */
static bool asks_to_exit(int number)
{
    if (number == SIGHUP)
        return (!command.is_running && !command.is_service) || (command.had_terminal && !plat_guard_has_terminal());
    return number == SIGINT || number == SIGTERM || (number == SIGQUIT && !command.is_running);
}

static void on_signal(int number, siginfo_t *info, void *context)
{
    int before = errno;
    bool is_forwarded = info->si_pid == command.monitor; /* the command has got it from the terminal */

    (void)context;
    if (number == SIGINT) {
        command.sender = info->si_pid;
        command.got_ctrl_c = plat_guard_is_typed(info);
    }
    if (asks_to_exit(number))
        command.caught = 128 + number;
    if (command.is_running && !is_forwarded)
        order(PLAT_GUARD_SIGNAL, number);
    errno = before;
}

/* One that we were started with as ignored stays so, as under nohup.  A HANDLER of NULL ignores the signal. */
static void catch_signal(int number, void (*handler)(int, siginfo_t *, void *))
{
    struct sigaction action;

    sigaction(number, NULL, &action);
    if (number == SIGHUP ? plat_was_hangup_ignored() : action.sa_handler == SIG_IGN)
        return;
    memset(&action, 0, sizeof(action));
    action.sa_handler = SIG_IGN;
    if (handler != NULL) {
        action.sa_sigaction = handler;
        action.sa_flags = SA_RESTART | SA_SIGINFO;
    }
    sigemptyset(&action.sa_mask);
    sigaction(number, &action, NULL);
    sigaddset(&command.defaults, number);
}

void plat_command_catch_signals(bool is_service)
{
    static const int passed_on[] = {SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGUSR1, SIGUSR2};

    command.is_service = is_service;
    command.had_terminal = plat_guard_has_terminal();
    sigemptyset(&command.defaults);
    sigaddset(&command.defaults, SIGPIPE);
    for (size_t i = 0; i < sizeof(passed_on) / sizeof(passed_on[0]); i++)
        catch_signal(passed_on[i], on_signal);
    catch_signal(SIGTSTP, NULL);
    catch_signal(SIGTTOU, NULL); /* we may print while the command has the terminal */
}

int plat_command_caught(void)
{
    return command.caught;
}

void plat_command_raise_interrupt(int exit_code)
{
    if (command.got_ctrl_c || command.sender == command.monitor ||
        (exit_code == 128 + SIGINT && command.caught == exit_code)) {
        signal(SIGINT, SIG_DFL);
        raise(SIGINT);
    }
}

static bool has_children(void)
{
    pid_t child;

    while ((child = waitpid(-1, NULL, WNOHANG)) > 0)
        continue;
    return child == 0;
}

/* Kill what a killed guard has left behind, and wait for it. */
static void kill_orphans(void)
{
    if (command.group > 0) {
        kill(-command.group, SIGKILL);
        plat_guard_pass_terminal(command.group, getpgrp());
    }
    while (command.adopts && has_children()) {
        plat_orphans_signal(SIGKILL, -1);
        apr_sleep(apr_time_from_msec(LOOK_MS));
    }
}

static void listen_to_guard(void *baton)
{
    plat_guard_message_t message;

    (void)baton;
    if (plat_guard_receive(command.reports, &message))
        command.monitor = (int)message.value;
    if (plat_guard_receive(command.reports, &message)) {
        command.end = (plat_command_end_t){(int)message.value, message.word == PLAT_GUARD_STOPPED};
    } else { /* somebody has killed the guard */
        kill_orphans();
        command.end = (plat_command_end_t){128 + SIGKILL, false};
    }
    command.has_ended = true;
    command.options.wake(command.options.baton);
}

static void collect_guard(void)
{
    command.is_running = false;
    while (waitpid(command.guard, NULL, 0) < 0 && errno == EINTR)
        continue;
    close(command.reports);
}

/* Signals are blocked over the fork, so that none reaches our handlers in the guard. */
static apr_status_t fork_guard(const plat_command_options_t *options)
{
    int orders[2];
    int reports[2];
    sigset_t all, before;
    apr_status_t rv = plat_guard_pipe(orders);

    if (rv == APR_SUCCESS && (rv = plat_guard_pipe(reports)) != APR_SUCCESS) {
        close(orders[0]);
        close(orders[1]);
    }
    if (rv != APR_SUCCESS)
        return rv;
    fcntl(orders[1], F_SETFL, O_NONBLOCK);
    if (command.orders < 0) {
        command.orders = orders[1];
    } else {
        dup2(orders[1], command.orders);
        fcntl(command.orders, F_SETFD, FD_CLOEXEC);
        close(orders[1]);
    }
    command.reports = reports[0];
    command.adopts = !has_children() && plat_orphans_adopt(); /* a shell's exec can leave us unrelated children */
    command.is_running = true;
    if (command.caught != 0) /* since the caller has looked */
        order(PLAT_GUARD_SIGNAL, command.caught - 128);
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    command.guard = fork();
    if (command.guard == 0) {
        close(command.orders);
        plat_guard_run(options, &command.defaults, orders[0], reports[1]);
    }
    rv = command.guard < 0 ? errno : APR_SUCCESS;
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    close(orders[0]);
    close(reports[1]);
    if (rv != APR_SUCCESS) {
        command.is_running = false;
        close(command.reports);
    }
    return rv;
}

apr_status_t plat_command_start(const plat_command_options_t *options, apr_pool_t *scratch)
{
    plat_guard_message_t message = {PLAT_GUARD_STARTED, 0};
    apr_status_t rv = fork_guard(options);

    (void)scratch;
    if (rv != APR_SUCCESS)
        return rv;
    command.options = *options;
    command.has_ended = false;
    plat_guard_receive(command.reports, &message); /* the listener handles a guard that was killed before it reported */
    if (message.word != PLAT_GUARD_STARTED) {
        rv = (apr_status_t)message.value;
    } else {
        command.group = (pid_t)message.value;
        rv = plat_thread_start(&command.listener, listen_to_guard, NULL);
    }
    if (rv != APR_SUCCESS) {
        plat_command_set_deadline(0);
        collect_guard();
    }
    return rv;
}

void plat_command_set_deadline(int64_t deadline_ms)
{
    order(PLAT_GUARD_DEADLINE, deadline_ms);
    kill(command.guard, SIGCONT);
}

bool plat_command_has_ended(plat_command_end_t *end)
{
    if (!command.has_ended)
        return false;
    plat_thread_join(command.listener);
    collect_guard();
    *end = command.end;
    return true;
}
