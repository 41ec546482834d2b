/* testbed_commands.c -- carries out the lines of input of `zkserver test`, and waits until they have taken effect.
 *
 * The servers are *settled* when nothing more is to happen among them: the voters that run are a quorum and serve under
 * one leader, or they are too few and none serves under any.  Each command but `status` ends so. */
#include "zkserver/testbed/testbed.h"

#include <string.h>
#include <apr_strings.h>

#include "survey/kick.h"

#define BLANKS " \t\r"

enum { PAUSE_MS_MAX = 50 };

typedef struct testbed_command {
    zk_testbed_t *bed;
    const char *argument; /* NULL: none */
    int64_t began_ms;
    zk_buffer_t sessions; /* of int64_t */
    zk_note_t *note;
} testbed_command_t;

static bool refuse(const testbed_command_t *command, const char *why)
{
    zk_note(command->note, APR_SUCCESS, "%s", why);
    return false;
}

/* ---- the state of all servers ---- */

/* Give ORDER, with the sessions of COMMAND, to all that run; returns the sums of their `known` and `connected`. */
static zk_control_view_t order_all(testbed_command_t *command, zk_control_order_t order)
{
    zk_control_view_t sums = {0};

    for (int i = 0; i < command->bed->count; i++) {
        zk_testbed_member_t *member = &command->bed->members[i];

        if (!zk_testbed_order(command->bed, member, (zk_control_t){.order = order, .sessions = &command->sessions}))
            continue;
        sums.known += member->view.is_voter || member->view.leader != -1 ? member->view.known : 0;
        sums.connected += member->view.connected;
    }
    return sums;
}

zk_testbed_member_t *zk_testbed_leader(zk_testbed_t *bed)
{
    zk_testbed_member_t *leader = NULL;

    for (int i = 0; i < bed->count; i++) {
        zk_testbed_member_t *member = &bed->members[i];

        if (member->server != NULL && member->view.leader == member->id &&
            (leader == NULL || member->view.epoch > leader->view.epoch))
            leader = member;
    }
    return leader;
}

static bool is_settled(zk_testbed_t *bed)
{
    const zk_testbed_member_t *leader = zk_testbed_leader(bed);
    int running = 0, following = 0, serving = 0, voters = 0;

    for (int i = 0; i < bed->count; i++) {
        const zk_control_view_t *view = &bed->members[i].view;

        if (bed->members[i].server == NULL || !view->is_voter) /* a `reconfig` may have removed it */
            continue;
        running++;
        serving += view->leader != -1;
        following += leader != NULL && view->leader == leader->id && view->epoch == leader->view.epoch;
        voters = view->voters_count;
    }
    return 2 * running > voters ? following == running && !leader->view.hands_over : serving == 0;
}

/* Pause before the next look; false if COMMAND is to wait no longer for WHAT. */
static bool pause_for(testbed_command_t *command, const char *what)
{
    int64_t waited_ms = plat_monotonic_ms() - command->began_ms;

    if (zk_testbed_must_end())
        return refuse(command, "its parent has ended, or it was asked to stop");
    if (waited_ms > command->bed->wait_ms) {
        zk_note(command->note, APR_SUCCESS, "waited %d s in vain for %s", (int)(command->bed->wait_ms / 1000), what);
        return false;
    }
    apr_sleep(apr_time_from_msec(waited_ms / 20 < PAUSE_MS_MAX ? waited_ms / 20 + 1 : PAUSE_MS_MAX));
    return true;
}

static bool settle(testbed_command_t *command)
{
    do {
        (void)order_all(command, ZK_CONTROL_LOOK);
        if (is_settled(command->bed))
            return true;
    } while (pause_for(command, "the servers to agree on a leader"));
    return false;
}

static bool settle_with_leader(testbed_command_t *command)
{
    return settle(command) && (zk_testbed_leader(command->bed) != NULL ||
                               refuse(command, "there is no leader: too few servers run"));
}

/* ---- arguments ---- */

static bool is_all(const testbed_command_t *command)
{
    return strcmp(command->argument, "all") == 0;
}

/* The member that the argument names; NULL: none, and the note says why. */
static zk_testbed_member_t *find_member(testbed_command_t *command)
{
    zk_testbed_t *bed = command->bed;
    bool wants_leader = strcmp(command->argument, "leader") == 0;
    int64_t id;

    if (zk_argument_read_number(&id, command->argument, 1, bed->count))
        return &bed->members[id - 1];
    if (!wants_leader && strcmp(command->argument, "follower") != 0) {
        zk_note(command->note, APR_SUCCESS, "'%s' is not a server: use 1 to %d, leader or follower",
                command->argument, bed->count);
        return NULL;
    }
    if (!settle_with_leader(command))
        return NULL;
    for (int i = 0; i < bed->count; i++)
        if (bed->members[i].server != NULL && bed->members[i].view.is_voter &&
            (&bed->members[i] == zk_testbed_leader(bed)) == wants_leader)
            return &bed->members[i];
    zk_note(command->note, APR_SUCCESS, "there is no %s", command->argument);
    return NULL;
}

/* Fill the sessions of COMMAND with those that the argument names. */
static bool find_sessions(testbed_command_t *command)
{
    int64_t id;

    if (is_all(command)) {
        (void)order_all(command, ZK_CONTROL_LIST);
        return true;
    }
    if (!zk_survey_parse_session(command->argument, &id) &&
        !zk_argument_read_number(&id, command->argument, INT64_MIN, INT64_MAX)) {
        zk_note(command->note, APR_SUCCESS, "'%s' is not a session: use a decimal id, 0x and a hexadecimal id, or all",
                command->argument);
        return false;
    }
    zk_buffer_append(&command->sessions, &id, sizeof(id));
    return order_all(command, ZK_CONTROL_LOOK).known > 0 || refuse(command, "no server that runs has this session");
}

/* ---- the commands ---- */

static bool status(testbed_command_t *command)
{
    (void)order_all(command, ZK_CONTROL_LOOK);
    return true;
}

/* The order is repeated, because an election may come between. */
static bool expire(testbed_command_t *command)
{
    if (!settle_with_leader(command) || !find_sessions(command))
        return false;
    while (order_all(command, ZK_CONTROL_EXPIRE).known > 0)
        if (!pause_for(command, "the end of the session"))
            return false;
    return settle(command);
}

/* A server closes sockets at the end of the pass in which it obeys, so before the look of `settle`. */
static bool cut(testbed_command_t *command)
{
    if (!find_sessions(command))
        return false;
    if (order_all(command, ZK_CONTROL_CUT).connected == 0 && !is_all(command))
        return refuse(command, "this session has no connection");
    return settle(command);
}

static bool end_members(testbed_command_t *command, bool is_orderly)
{
    zk_testbed_t *bed = command->bed;
    const zk_testbed_member_t *named = NULL;

    if (!is_all(command) && (named = find_member(command)) == NULL)
        return false;
    if (named != NULL && named->server == NULL)
        return refuse(command, "this server does not run");
    for (int i = 0; i < bed->count; i++)
        if (named == NULL || named == &bed->members[i])
            zk_testbed_stop(bed, &bed->members[i], is_orderly);
    return settle(command);
}

static bool stop(testbed_command_t *command)
{
    return end_members(command, true);
}

static bool kill_members(testbed_command_t *command)
{
    return end_members(command, false);
}

static bool start(testbed_command_t *command)
{
    zk_testbed_t *bed = command->bed;
    const zk_testbed_member_t *named = NULL;

    if (!is_all(command) && (named = find_member(command)) == NULL)
        return false;
    if (named != NULL && named->server != NULL)
        return refuse(command, "this server runs already");
    for (int i = 0; i < bed->count; i++)
        if ((named == NULL || named == &bed->members[i]) &&
            zk_testbed_start(bed, &bed->members[i], command->note) != APR_SUCCESS)
            return false;
    return settle(command);
}

/* A handover may be given up, or end in an election that another server wins: then there is another one. */
static bool elect(testbed_command_t *command)
{
    zk_testbed_t *bed = command->bed;
    zk_testbed_member_t *named = NULL, *former;

    if (!settle_with_leader(command) || (command->argument != NULL && (named = find_member(command)) == NULL))
        return false;
    former = zk_testbed_leader(bed);
    do {
        zk_testbed_member_t *leader = zk_testbed_leader(bed);
        zk_control_t control = {.order = ZK_CONTROL_HAND_OVER, .successor = named != NULL ? named->id : -1};

        if (zk_testbed_order(bed, leader, control) && leader->view.refusal != NULL)
            return refuse(command, leader->view.refusal);
        if (!settle_with_leader(command))
            return false;
        if (named != NULL ? zk_testbed_leader(bed) == named : zk_testbed_leader(bed) != former)
            return true;
    } while (pause_for(command, "the new leader"));
    return false;
}

static const struct {
    const char *name;
    const char *usage;
    int arguments_min, arguments_max;
    bool (*run)(testbed_command_t *command);
} commands[] = {
    {"expire", "expire SESSION|all", 1, 1, expire}, {"cut", "cut SESSION|all", 1, 1, cut},
    {"stop", "stop SERVER|all", 1, 1, stop},        {"kill", "kill SERVER|all", 1, 1, kill_members},
    {"start", "start SERVER|all", 1, 1, start},     {"elect", "elect [SERVER]", 0, 1, elect},
    {"status", "status", 0, 0, status},
};

bool zk_testbed_obey(zk_testbed_t *bed, char *line, zk_note_t *note)
{
    testbed_command_t command = {.bed = bed, .began_ms = plat_monotonic_ms(), .note = note};
    const char *name;
    char *rest = NULL;
    int count = 0;

    if (strlen(line) > ZK_TESTBED_LINE_BYTES_MAX) {
        zk_note(note, APR_SUCCESS, "the line has more than %d bytes", ZK_TESTBED_LINE_BYTES_MAX);
        return false;
    }
    name = apr_strtok(line, BLANKS, &rest);
    for (const char *word; name != NULL && (word = apr_strtok(NULL, BLANKS, &rest)) != NULL; count++)
        command.argument = word;
    for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]) && name != NULL; i++) {
        bool is_done = false;

        if (strcmp(name, commands[i].name) != 0)
            continue;
        if (count < commands[i].arguments_min || count > commands[i].arguments_max)
            zk_note(note, APR_SUCCESS, "usage: %s", commands[i].usage);
        else
            is_done = commands[i].run(&command);
        zk_buffer_free(&command.sessions);
        return is_done;
    }
    return refuse(&command, "the commands are expire, cut, stop, kill, start, elect and status");
}
