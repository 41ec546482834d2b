/* verb_table.c -- describes the command line of the server and of each verb. */
#include "zkserver/verbs_internal.h"

#include "base/version.h"
#include "cli/connect.h"
#include "zkserver/selftest/selftest.h"
#include "zkserver/service/protect.h"
#include "zkserver/service/service_internal.h"

static int print_version(zk_verbs_t *verbs, const zk_verb_arguments_t *words, const zk_instance_t *instance)
{
    (void)words;
    (void)instance;
    fprintf(verbs->out, "Apache ZooKeeper, version 3.9.5 (Paddock %s)\n", zk_version());
    return ZK_VERB_OK;
}

static int print_upgrade(zk_verbs_t *verbs, const zk_verb_arguments_t *words, const zk_instance_t *instance)
{
    (void)words;
    (void)instance;
    fputs("upgrade is not needed: data of ZooKeeper 3.4 and later is read as it is\n", verbs->out);
    return ZK_VERB_OK;
}

/* ---- options of several verbs ---- */

enum { DEFINE = ZK_OPTION_ATTACHED | ZK_OPTION_REPEATS };

/* The program's own table explains these. */
static const zk_option_t of_all[] = {
    {"--config", "DIR", NULL, 0}, {"-D", "NAME=VALUE", NULL, DEFINE}, {NULL, NULL, NULL, 0}};

static const zk_option_t of_service[] = {
    {"-n", "NAME", "service name; defaults to the service that runs CONFIG", 0}, {NULL, NULL, NULL, 0}};

#define SUPERUSER \
    "\nThe superuser's super:PASSWORD comes from the --auth file, ZKSERVER_AUTH, or a prompt."

static const zk_option_t of_installing[] = {
    {"-n", "NAME", "the name of the service (paddock; on Windows, Paddock)", 0},
    {"-start", "auto|delayed|demand|disabled",
     "start type; delayed and disabled are for Windows only", 0},
    {"-recovery", "on|off", "restart the service after a failure", 0},
    {"-user", "ACCOUNT", "the service account", 0},
    {"-password", "-", "read that account's password from standard input", ZK_OPTION_WINDOWS},
    {"-display", "TEXT", "display name of the service", 0},
    {NULL, NULL, NULL, 0}};

#define PLANNED_WORK                                                                                                   \
    "Contacts the server of CONFIG, or HOST:PORT. A remote server requires the superuser's credential, and so does "   \
    "a change by a user without write access to the dataDir.\n"                                                        \
    "Exit codes: 0 success or yes, 1 failure or no, 2 invalid arguments, 3 the server is unavailable or the result "   \
    "is unknown."

enum { AS_SCRIPT = ZK_VERB_HEADER | ZK_VERB_NEEDS_DATA };

const zk_verb_t zk_verb_table[] = {
    /* ---- one server ---- */
    {zk_verb_start, zk_service_start, AS_SCRIPT,
     {.name = "start",
      .arguments = "[CONFIG]",
      .purpose = "run a server in the background",
      .details = "Returns when the server accepts connections, or prints why it failed.",
      .options = {of_service, of_all},
      .examples = "zkserver start\nzkserver start -Dzookeeper.extendedTypesEnabled=true conf/zoo.cfg\n"}},
    {zk_verb_start_foreground, NULL, AS_SCRIPT,
     {.name = "start-foreground",
      .arguments = "[CONFIG]",
      .purpose = "run a server that logs to standard output",
      .options = {of_all},
      .examples = "zkserver start-foreground conf/zoo.cfg\n"}},
    {zk_verb_stop, zk_service_stop, AS_SCRIPT,
     {.name = "stop",
      .arguments = "[CONFIG]",
      .purpose = "stop the server, and wait for it to exit",
      .options = {of_service, of_all},
      .examples = "zkserver stop\n"}},
    {zk_verb_restart, zk_verb_restart, AS_SCRIPT,
     {.name = "restart",
      .arguments = "[CONFIG]",
      .purpose = "stop the server, then start it",
      .details = "If the configuration is invalid, the server is left running.",
      .options = {of_service, of_all},
      .examples = "zkserver restart\n"}},
    {zk_verb_reload, zk_verb_reload, ZK_VERB_HEADER | ZK_VERB_CHANGES,
     {.name = "reload",
      .arguments = "[CONFIG]",
      .purpose = "apply changed limits and the log level without a restart",
      .details = "Prints the server's result. Exit codes: 0 applied, 1 not applied, 3 the result is unknown.",
      .options = {of_service, of_all},
      .examples = "zkserver reload\n"}},
    {zk_verb_force_reload, zk_verb_restart, AS_SCRIPT | ZK_VERB_CHANGES,
     {.name = "force-reload",
      .arguments = "[CONFIG]",
      .purpose = "restart the server if it is running",
      .options = {of_service, of_all},
      .examples = "zkserver force-reload\n"}},
    {zk_verb_status, zk_service_status, AS_SCRIPT,
     {.name = "status",
      .arguments = "[CONFIG]",
      .purpose = "print the mode of the server",
      .details = "The modes are leader, follower, observer, standalone and read-only. The exit code is 1 if the server "
                 "is not serving clients. To check the whole ensemble, use health.",
      .options = {ZK_OPTIONS({"--wait", "SECONDS", "how long to wait for the server to serve", 0}), of_service, of_all},
      .examples = "zkserver status\nzkserver status --wait 30 conf/zoo.cfg\n"}},
    {zk_verb_live, NULL, 0,
     {.name = "live",
      .arguments = "[CONFIG]",
      .purpose = "liveness probe: check that the server responds",
      .details = "Exits with 0 on success. Otherwise it prints the reason and exits with 1.",
      .options = {of_all},
      .examples = "zkserver live conf/zoo.cfg\n"}},
    {zk_verb_ready, NULL, 0,
     {.name = "ready",
      .arguments = "[CONFIG]",
      .purpose = "readiness probe: check that the server is serving clients",
      .details = "Exits with 0 on success. Otherwise it prints the reason and exits with 1.",
      .options = {of_all},
      .examples = "zkserver ready conf/zoo.cfg\n"}},
    {zk_verb_operate, NULL, ZK_VERB_OWN_WORDS,
     {.name = "log-level",
      .arguments = "[LEVEL] [HOST:PORT] [CONFIG]",
      .purpose = "print the log level, or change it until the next restart",
      .details = "The levels are TRACE, DEBUG, INFO, WARN and ERROR.\n" PLANNED_WORK SUPERUSER,
      .options = {zk_connect_option_list, of_service, of_all},
      .examples = "zkserver log-level\nzkserver log-level debug\nzkserver log-level warn zk2:2181 --auth super.txt\n"}},
    {zk_verb_operate, NULL, ZK_VERB_OWN_WORDS,
     {.name = "password",
      .arguments = "[HOST:PORT] [CONFIG]",
      .purpose = "print the password of the user super, for the console",
      .details = "Each server chooses a random password when it starts, and keeps it in memory. It gives that password "
                 "only to a local user with write access to its dataDir.\n"
                 "Exit codes: 0 success, 1 failure, 2 invalid arguments.",
      .options = {of_service, of_all},
      .examples = "zkserver password\nzkserver password localhost:2191\n"}},
    {zk_verb_check, NULL, 0,
     {.name = "--check",
      .arguments = "[CONFIG]",
      .purpose = "validate a configuration",
      .details = "Ignored settings, and the upgrade steps that affect the configuration, are reported on standard "
                 "error. Nothing is started or written.\n"
                 "Exit codes: 0 valid, 2 invalid configuration, 3 unusable data directory.",
      .options = {of_all},
      .examples = "zkserver --check conf/zoo.cfg\n"}},
    {zk_verb_initialize, NULL, ZK_VERB_OWN_WORDS,
     {.name = "initialize",
      .purpose = "create the data directories and myid of a new server",
      .options = {ZK_OPTIONS({"--configfile", "FILE", "the configuration", ZK_OPTION_NOT_EMPTY},
                             {"--myid", "ID", "write this server id to myid", ZK_OPTION_NOT_EMPTY},
                             {"--force", NULL, "delete existing data", 0},
                             {"--yes", NULL, "skip the confirmation of --force", 0}),
                  of_all},
      .examples = "zkserver initialize --configfile=conf/zoo.cfg --myid=1\n"}},
    {zk_verb_print_command, NULL, AS_SCRIPT,
     {.name = "print-cmd",
      .arguments = "[CONFIG]",
      .purpose = "print the command that start would run",
      .details = "On a terminal, the values of secret and unknown -D options appear as ***. A pipe or a file gets the "
                 "exact command.",
      .options = {of_all},
      .examples = "zkserver print-cmd\n"}},

    /* ---- ensembles ---- */
    {zk_verb_join, NULL, ZK_VERB_OWN_WORDS | ZK_VERB_CHANGES,
     {.name = "join",
      .arguments = "[HOST:PORT] [CONFIG]",
      .usage = "HOST:PORT[,HOST:PORT...] [OPTION...] [CONFIG]\n--first [OPTION...] [CONFIG]",
      .purpose = "add this server to an ensemble",
      .details = "Writes CONFIG and myid, starts the server, waits for it to synchronize, and makes it a voter. Rerun "
                 "it to resume after an interruption.\n"
                 "On an address other than loopback, --first needs TLS or SASL between servers in CONFIG, or "
                 "--trusted-network.\n"
                 "The ensemble's tickTime, initLimit and syncLimit replace those in CONFIG, and each change is "
                 "printed. Lines after the generated block are preserved." SUPERUSER,
      .options = {ZK_OPTIONS({"--first", NULL, "create a new ensemble", 0},
                             {"--trusted-network", NULL,
                              "with --first: let any host that reaches the quorum ports join and read all data", 0},
                             {"--observer", NULL, "join as a non-voting observer", 0},
                             {"--address", "HOST", "this machine's address for the other servers", ZK_OPTION_NOT_EMPTY},
                             {"--port", "PORT", "client port (2181)", 0},
                             {"--quorum-port", "PORT", "quorum port (2888)", 0},
                             {"--election-port", "PORT", "election port (3888)", 0},
                             {"--data", "DIR", "data directory", ZK_OPTION_NOT_EMPTY},
                             {"--set-aside", NULL, "move existing data aside", 0},
                             {"--replace", NULL, "replace the member with this address, whose data is lost", 0},
                             {"--no-start", NULL, "only write the files; rerun the command after you start the server",
                              0},
                             {"--service", "NAME", "install the server as this service, with its data under "
                                                   "ProgramData",
                              ZK_OPTION_WINDOWS | ZK_OPTION_NOT_EMPTY}),
                  zk_connect_option_list, of_all},
      .examples = "zkserver join --first\nzkserver join --first --trusted-network\n"
                  "zkserver join zk1:2181 --auth super.txt\n"}},
    {zk_verb_leave, NULL, ZK_VERB_OWN_WORDS | ZK_VERB_CHANGES,
     {.name = "leave",
      .arguments = "[HOST:PORT] [CONFIG]",
      .purpose = "remove this server from its ensemble and stop it",
      .details = "The data is kept. HOST:PORT is another member; by default, the configured members are "
                 "contacted." SUPERUSER,
      .options = {zk_connect_option_list, of_all},
      .examples = "zkserver leave --auth super.txt\n"}},
    {zk_verb_operate, NULL, ZK_VERB_OWN_WORDS,
     {.name = "health",
      .arguments = "[HOST:PORT] [CONFIG]",
      .purpose = "check all members of the ensemble, and list their problems",
      .details = "Queries the server of CONFIG, or the one at HOST:PORT; a remote server requires the superuser's "
                 "credential.\nExit code 0: healthy; 1: critical; 2: invalid arguments; 3: unknown; 4: warning."
                 SUPERUSER,
      .options = {ZK_OPTIONS({"--json", NULL, "print one JSON object", 0}), zk_connect_option_list, of_service, of_all},
      .examples = "zkserver health\nzkserver health zk2:2181 --auth super.txt --json\n"}},
    {zk_verb_operate, NULL, ZK_VERB_OWN_WORDS,
     {.name = "ok-to-stop",
      .arguments = "[HOST:PORT] [CONFIG]",
      .purpose = "check that a quorum remains without this server",
      .details = PLANNED_WORK SUPERUSER,
      .options = {ZK_OPTIONS({"--wait", "SECONDS", "how long to wait until it is "
                                                   "safe", 0}), zk_connect_option_list, of_service,
                  of_all},
      .examples = "zkserver ok-to-stop --wait 60\n"}},
    {zk_verb_operate, NULL, ZK_VERB_OWN_WORDS,
     {.name = "drain",
      .arguments = "[HOST:PORT] [CONFIG]",
      .purpose = "move a server's clients elsewhere, and reject new ones",
      .details = "Clients are moved a few at a time. " PLANNED_WORK SUPERUSER,
      .options = {ZK_OPTIONS({"--force", NULL, "drain even if no other voter accepts "
                                               "clients", 0}), zk_connect_option_list,
                  of_service, of_all},
      .examples = "zkserver drain\nzkserver drain zk2:2181 --auth super.txt\n"}},
    {zk_verb_operate, NULL, ZK_VERB_OWN_WORDS,
     {.name = "undrain",
      .arguments = "[HOST:PORT] [CONFIG]",
      .purpose = "let a drained server accept clients again",
      .details = PLANNED_WORK SUPERUSER,
      .options = {zk_connect_option_list, of_service, of_all},
      .examples = "zkserver undrain\n"}},
    {zk_verb_operate, NULL, ZK_VERB_OWN_WORDS,
     {.name = "handover",
      .arguments = "[ID] [HOST:PORT] [CONFIG]",
      .purpose = "transfer leadership to server ID, or to any ready voter",
      .details = "Any member accepts this command. " PLANNED_WORK SUPERUSER,
      .options = {zk_connect_option_list, of_service, of_all},
      .examples = "zkserver handover\nzkserver handover 2\n"}},
    {zk_verb_operate, NULL, ZK_VERB_OWN_WORDS,
     {.name = "rebalance",
      .arguments = "[HOST:PORT] [CONFIG]",
      .purpose = "distribute clients evenly, moving as few as possible",
      .details = "Any member accepts this command. " PLANNED_WORK SUPERUSER,
      .options = {ZK_OPTIONS({"--servers", "ID,ID...", "rebalance only among these "
                                                       "servers", 0}), zk_connect_option_list, of_service,
                  of_all},
      .examples = "zkserver rebalance --servers 1,2,3\n"}},
    {zk_verb_shadow, NULL, ZK_VERB_OWN_WORDS,
     {.name = "shadow",
      .arguments = "[CONFIG]",
      .purpose = "check that Paddock can replace a member",
      .details = "CONFIG is that member's zoo.cfg. A temporary observer with its own data compares every transaction "
                 "with the leader's. The member and the ensemble are not changed.\n"
                 "Exit codes: 0 yes, 1 no, 2 invalid arguments, 3 undecided.",
      .options = {ZK_OPTIONS({"--for", "TIME", "how long to compare, such as 90s or 1h30m (60s)", 0},
                             {"--data", "DIR", "keep data and log in DIR; otherwise they are temporary",
                              ZK_OPTION_NOT_EMPTY}),
                  of_all},
      .examples = "zkserver shadow --for 10m /etc/zookeeper/conf/zoo.cfg\n"}},
    {zk_verb_pod, NULL, ZK_VERB_OWN_WORDS,
     {.name = "pod",
      .arguments = "run|watch|stop CONFIG",
      .purpose = "run inside a pod of the Helm chart",
      .details = "run writes CONFIG and runs the server. watch is the sidecar that promotes it to voter. stop is the "
                 "preStop hook: it hands over, drains, and leaves the ensemble on a scale-down.\n"
                 "The chart sets PADDOCK_POD_HOST, PADDOCK_POD_API, PADDOCK_POD_ACCOUNT, PADDOCK_POD_SETTINGS, "
                 "PADDOCK_POD_TLS and ZKSERVER_AUTH.",
      .options = {of_all},
      .examples = "zkserver pod run /data/conf/zoo.cfg\n"}},
    {zk_verb_cluster, NULL, ZK_VERB_OWN_WORDS,
     {.name = "pseudo-cluster",
      .arguments = "N|start|stop|status|restart|add|remove|check|destroy [ID|DIR|CONFIG...]",
      .usage = "N [DIR] [--port PORT] [--data DIR] [--no-start]\nstart|stop|status [DIR]\nrestart [ID] [DIR]\n"
               "add [DIR] [--port PORT] [--observer]\nremove ID [DIR] [--yes]\ncheck [DIR | CONFIG CONFIG...]\n"
               "destroy [DIR] [--yes]",
      .purpose = "run an ensemble on this machine",
      .details = "With a number, creates that many servers in DIR (./pseudo-cluster) and starts them. add and remove "
                 "resize the running ensemble. restart without ID is a rolling restart. check validates the "
                 "configurations. destroy stops the servers and deletes their data.",
      .options = {ZK_OPTIONS({"--port", "PORT", "client port of server 1 (2181), or of the added server", 0},
                             {"--data", "DIR", "parent of the data directories", 0},
                             {"--no-start", NULL, "only write the files", 0},
                             {"--services", NULL, "install them as services, Paddock-1 and so on", ZK_OPTION_WINDOWS},
                             {"--observer", NULL, "add a non-voting observer", 0},
                             {"--yes", NULL, "delete data without asking", 0}),
                  of_all},
      .examples = "zkserver pseudo-cluster 3\nzkserver pseudo-cluster restart 2\n"
                  "zkserver pseudo-cluster destroy --yes\n"}},
    {zk_verb_test, NULL, ZK_VERB_OWN_WORDS,
     {.name = "test",
      .arguments = "[N] [KEY=VALUE...]",
      .purpose = "run temporary servers for a test",
      .details = "Starts one server, or an ensemble of N, on free ports of 127.0.0.1, and prints a JSON line when it "
                 "is ready. KEY=VALUE is a zoo.cfg setting, and -DNAME=VALUE a property. When standard input closes or "
                 "the parent process exits, the servers stop and their data is deleted.\n"
                 "Each input line gets a JSON response once it has taken effect:\n"
                 "  expire SESSION|all    expire sessions\n"
                 "  cut SESSION|all       close their connections\n"
                 "  stop SERVER|all       stop servers gracefully\n"
                 "  kill SERVER|all       stop servers abruptly\n"
                 "  start SERVER|all      restart servers with the same ports and data\n"
                 "  elect [SERVER]        change the leader\n"
                 "  status                report the current state\n"
                 "SERVER is a number, leader or follower. Exit codes: 1 startup failed, 2 invalid arguments or "
                 "settings.",
      .options = {ZK_OPTIONS({"--log", "FILE", "append the log to FILE, and keep it", ZK_OPTION_NOT_EMPTY},
                             {"--wait", "SECONDS", "timeout for startup and for each command (120)", 0},
                             {"-D", "NAME=VALUE", NULL, DEFINE})},
      .examples = "zkserver test\nzkserver test 3 tickTime=100 --log servers.log\n"}},

    /* ---- services ---- */
    {zk_verb_install, NULL, ZK_VERB_CHANGES,
     {.name = "install",
      .arguments = "[CONFIG]",
      .purpose = "install a server as a service",
      .details = "Creates a Windows service or a systemd unit. start, stop, restart and status then act on the "
                 "service.",
      .options = {of_installing, of_all},
      .examples = "zkserver install\nzkserver install -n Paddock-2 -start demand conf/zoo2.cfg\n"}},
    {zk_verb_config, zk_verb_config, ZK_VERB_CHANGES,
     {.name = "config",
      .arguments = "[CONFIG]",
      .purpose = "show or change the settings of a service",
      .options = {of_installing, of_all},
      .examples = "zkserver config\nzkserver config -n Paddock-2 -recovery off\n",
      .flags = ZK_SYNTAX_WINDOWS}},
    {zk_verb_uninstall, zk_verb_uninstall, ZK_VERB_CHANGES,
     {.name = "uninstall",
      .arguments = "[CONFIG]",
      .purpose = "stop and remove a service, keeping its data",
      .options = {of_service, of_all},
      .examples = "zkserver uninstall -n Paddock-2\n"}},
    {zk_verb_list, NULL, 0,
     {.name = "list",
      .arguments = "[CONFIG]",
      .usage = "",
      .purpose = "list the services of this installation",
      .options = {of_all},
      .examples = "zkserver list\n"}},
    {zk_verb_restart_services, NULL, 0,
     {.name = "restart-services",
      .purpose = "do a rolling restart of the running services",
      .options = {ZK_OPTIONS({"--wait", "SECONDS", "how long to wait for a quorum and a leader (60)", 0}), of_all},
      .examples = "zkserver restart-services --wait 120\n"}},
    {zk_verb_protect, NULL, ZK_VERB_OWN_WORDS | ZK_VERB_CHANGES,
     {.name = "protect",
      .arguments = "[CONFIG]",
      .usage = "[CONFIG]\n--home DIR",
      .purpose = "deny other users access to binaries, data and keys",
      .options = {ZK_OPTIONS({"--home", "DIR", "create an installation directory with restricted "
                                               "access", ZK_OPTION_NOT_EMPTY}),
                  of_all},
      .examples = "zkserver protect\n",
      .flags = ZK_SYNTAX_WINDOWS}},
    {zk_verb_selftest, NULL, ZK_VERB_OWN_WORDS,
     {.name = "selftest",
      .arguments = "[DIR]",
      .purpose = "test services, permissions and file locks on this Windows",
      .details = "Requires an administrator prompt. Uses a temporary installation under DIR (ProgramData).",
      .options = {of_all},
      .examples = "zkserver selftest\n",
      .flags = ZK_SYNTAX_WINDOWS}},

    /* ---- the program ---- */
    {print_version, NULL, ZK_VERB_HEADER,
     {.name = "version",
      .arguments = "[CONFIG]",
      .purpose = "print the version",
      .options = {of_all},
      .examples = "zkserver version\n"}},
    {print_version, NULL, 0,
     {.name = "--version",
      .arguments = "[CONFIG]",
      .usage = "",
      .purpose = "the same as version",
      .options = {of_all},
      .examples = "zkserver --version\n"}},
    {print_upgrade, NULL, ZK_VERB_HEADER,
     {.name = "upgrade",
      .arguments = "[CONFIG]",
      .purpose = "do nothing: ZooKeeper's data needs no upgrade",
      .options = {of_all},
      .examples = "zkserver upgrade\n",
      .flags = ZK_SYNTAX_HIDDEN}},
    {zk_verb_help, NULL, ZK_VERB_OWN_WORDS,
     {.name = "help",
      .arguments = "[COMMAND]",
      .purpose = "list the subcommands, or explain one",
      .options = {of_all},
      .examples = "zkserver help join\n"}},
};

static const zk_syntax_t server_syntax = {
    .name = "zkserver",
    .arguments = "[CONFIG|PORT [DATADIR [TICKTIME [MAXCNXNS]]]]",
    .usage = "[--config DIR] [-DNAME=VALUE]... COMMAND [ARGUMENT...]\n"
             "[--pidfile FILE] [-DNAME=VALUE]... [CONFIG | PORT DATADIR [TICKTIME [MAXCNXNS]]]",
    .purpose = "run and manage a ZooKeeper-compatible coordination server",
    .details = "Without a subcommand, runs a server in the foreground and logs to standard output. Without arguments, "
               "reads ../conf/zoo.cfg relative to the binary. If that file is missing, the server uses port 2181 on "
               "loopback and the user's state directory. zkServer.sh and zkServer.cmd do so only if that directory "
               "already has data.\n" ZK_PROGRAM_COMMON_TASKS,
    .options = {ZK_OPTIONS({"--config", "DIR", "directory in which subcommands look for CONFIG", 0},
                           {"-D", "NAME=VALUE",
                            "set a property, as in SERVER_JVMFLAGS; zoo.cfg overrides it",
                            DEFINE},
                           {"--pidfile", "FILE", "write the process id to this file once clients can connect", 0})},
    .examples = "zkserver start conf/zoo.cfg\nzkserver health\nzkserver conf/zoo.cfg\nzkserver 2181 data\n"};

static const zk_syntax_t *verb_syntax(int index)
{
    return index < (int)(sizeof(zk_verb_table) / sizeof(zk_verb_table[0])) ? &zk_verb_table[index].syntax : NULL;
}

static const zk_command_group_t groups[] = {
    {"Run a server", "start,stop,restart,status,health,reload,log-level,password,--check", false},
    {"Set up or change an ensemble", "join,leave,initialize,shadow", false},
    {"Planned maintenance", "ok-to-stop,drain,undrain,handover,rebalance", false},
    {"Services", "install,uninstall,list,config,restart-services,protect,selftest", false},
    {"Development and testing", "pseudo-cluster,test", false},
    {"Scripts and containers", "start-foreground,live,ready,force-reload,print-cmd,pod", true},
    {"Help and version", "help,version,--version", false},
    {NULL, NULL, false}};

const zk_program_t zk_zkserver_program = {&server_syntax, verb_syntax, groups};
