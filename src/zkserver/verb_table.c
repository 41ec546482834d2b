/* verb_table.c -- describes the command line of the server and of each verb. */
#include "zkserver/verbs_internal.h"

#include "cli/connect.h"
#include "zkserver/protect.h"
#include "zkserver/selftest.h"
#include "zkserver/service_internal.h"

static int print_version(zk_verbs_t *verbs, const zk_verb_arguments_t *words, const zk_instance_t *instance)
{
    (void)words;
    (void)instance;
    fprintf(verbs->out, "Apache ZooKeeper, version 3.9.5 (Paddock %s)\n", PADDOCK_VERSION);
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
    {"-n", "NAME", "the service; otherwise the one that runs CONFIG", 0}, {NULL, NULL, NULL, 0}};

#define SUPERUSER \
    "\nThe superuser's super:PASSWORD is in the file of --auth or in ZKSERVER_AUTH, or is asked for."

static const zk_option_t of_installing[] = {
    {"-n", "NAME", "the name of the service (paddock; on Windows, Paddock)", 0},
    {"-start", "auto|delayed|demand|disabled",
     "whether it starts with the system; delayed and disabled are for Windows", 0},
    {"-recovery", "on|off", "whether it is restarted after a failure", 0},
    {"-user", "ACCOUNT", "the account that it runs as", 0},
    {"-password", "-", "read that account's password from standard input", ZK_OPTION_WINDOWS},
    {"-display", "TEXT", "its name in lists of services", 0},
    {NULL, NULL, NULL, 0}};

#define PLANNED_WORK                                                                                                   \
    "Asks the server of CONFIG, or the one at HOST:PORT; on another machine that needs the superuser's credential.\n"  \
    "Exit code 0: done, or yes; 1: refused, failed, or no; 2: wrong arguments; 3: the server cannot be asked, or "     \
    "cannot tell."

enum { AS_SCRIPT = ZK_VERB_HEADER | ZK_VERB_NEEDS_DATA };

const zk_verb_t zk_verb_table[] = {
    /* ---- one server ---- */
    {zk_verb_start, zk_service_start, AS_SCRIPT,
     {.name = "start",
      .arguments = "[CONFIG]",
      .purpose = "run a server in the background",
      .details = "Returns when clients can connect, or with the reason why they cannot.",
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
      .purpose = "ask the server to end, and wait until it has",
      .options = {of_service, of_all},
      .examples = "zkserver stop\n"}},
    {zk_verb_restart, zk_verb_restart, AS_SCRIPT,
     {.name = "restart",
      .arguments = "[CONFIG]",
      .purpose = "stop the server, then start it",
      .details = "A server that would not start again with its configuration is left running.",
      .options = {of_service, of_all},
      .examples = "zkserver restart\n"}},
    {zk_verb_reload, zk_verb_reload, AS_SCRIPT,
     {.name = "reload",
      .arguments = "[CONFIG]",
      .purpose = "apply changed limits and the log level without a restart",
      .options = {of_service, of_all},
      .examples = "zkserver reload\n"}},
    {zk_verb_force_reload, zk_verb_restart, AS_SCRIPT,
     {.name = "force-reload",
      .arguments = "[CONFIG]",
      .purpose = "restart the server if it runs",
      .options = {of_service, of_all},
      .examples = "zkserver force-reload\n"}},
    {zk_verb_status, zk_service_status, AS_SCRIPT,
     {.name = "status",
      .arguments = "[CONFIG]",
      .purpose = "print the mode of the server",
      .details = "The modes are leader, follower, observer, standalone and read-only. Exit code 1: it serves no "
                 "clients.",
      .options = {ZK_OPTIONS({"--wait", "SECONDS", "wait so long for it to serve", 0}), of_service, of_all},
      .examples = "zkserver status\nzkserver status --wait 30 conf/zoo.cfg\n"}},
    {zk_verb_live, NULL, 0,
     {.name = "live",
      .arguments = "[CONFIG]",
      .purpose = "tell whether the server answers: a liveness probe",
      .details = "Exit code 0 if it does; otherwise 1, and one line why.",
      .options = {of_all},
      .examples = "zkserver live conf/zoo.cfg\n"}},
    {zk_verb_ready, NULL, 0,
     {.name = "ready",
      .arguments = "[CONFIG]",
      .purpose = "tell whether the server serves clients: a readiness probe",
      .details = "Exit code 0 if it does; otherwise 1, and one line why.",
      .options = {of_all},
      .examples = "zkserver ready conf/zoo.cfg\n"}},
    {zk_verb_operate, NULL, ZK_VERB_OWN_WORDS,
     {.name = "log-level",
      .arguments = "[LEVEL] [HOST:PORT] [CONFIG]",
      .purpose = "print the level of a server's log, or change it until a restart",
      .details = "The levels are TRACE, DEBUG, INFO, WARN and ERROR. A change needs the right to write to the dataDir "
                 "of CONFIG, or the superuser's credential.\n" PLANNED_WORK SUPERUSER,
      .options = {zk_connect_option_list, of_service, of_all},
      .examples = "zkserver log-level\nzkserver log-level debug\nzkserver log-level warn zk2:2181 --auth super.txt\n"}},
    {zk_verb_check, NULL, 0,
     {.name = "--check",
      .arguments = "[CONFIG]",
      .purpose = "tell whether a server would start with a configuration",
      .details = "Keys without effect are named on standard error; nothing is started or written.\n"
                 "Exit code 0: it would; 2: the configuration is wrong; 3: a data directory cannot be used.",
      .options = {of_all},
      .examples = "zkserver --check conf/zoo.cfg\n"}},
    {zk_verb_initialize, NULL, ZK_VERB_OWN_WORDS,
     {.name = "initialize",
      .purpose = "create the data directories and myid of a new server",
      .options = {ZK_OPTIONS({"--configfile", "FILE", "the configuration", ZK_OPTION_NOT_EMPTY},
                             {"--myid", "ID", "write this server id to myid", ZK_OPTION_NOT_EMPTY},
                             {"--force", NULL, "delete the data that is there", 0},
                             {"--yes", NULL, "do not ask before --force", 0}),
                  of_all},
      .examples = "zkserver initialize --configfile=conf/zoo.cfg --myid=1\n"}},
    {zk_verb_print_command, NULL, AS_SCRIPT,
     {.name = "print-cmd",
      .arguments = "[CONFIG]",
      .purpose = "print the command that start would run",
      .details = "On a terminal, *** stands for the value of each -D word that is a secret or unknown. A pipe or a "
                 "file gets the whole command, so that a script can run it.",
      .options = {of_all},
      .examples = "zkserver print-cmd\n"}},

    /* ---- ensembles ---- */
    {zk_verb_join, NULL, ZK_VERB_OWN_WORDS,
     {.name = "join",
      .arguments = "[HOST:PORT] [CONFIG]",
      .usage = "HOST:PORT[,HOST:PORT...] [OPTION...] [CONFIG]\n--first [OPTION...] [CONFIG]",
      .purpose = "make this server a member of an ensemble",
      .details = "Writes CONFIG and myid, starts the server, waits until it has the data, and gives it a vote. Run it "
                 "again to go on after an interruption.\n"
                 "The ensemble's tickTime, initLimit and syncLimit override those of CONFIG, and each such change is "
                 "printed. Lines after the block that it writes stay in force." SUPERUSER,
      .options = {ZK_OPTIONS({"--first", NULL, "begin a new ensemble", 0},
                             {"--observer", NULL, "join without a vote", 0},
                             {"--address", "HOST", "how the other servers reach this machine", ZK_OPTION_NOT_EMPTY},
                             {"--port", "PORT", "for clients (2181)", 0},
                             {"--quorum-port", "PORT", "for followers (2888)", 0},
                             {"--election-port", "PORT", "for elections (3888)", 0},
                             {"--data", "DIR", "its data directory", ZK_OPTION_NOT_EMPTY},
                             {"--set-aside", NULL, "rename data that is there", 0},
                             {"--replace", NULL, "take this address's place in the list, because its data is lost", 0},
                             {"--no-start", NULL, "only write the files; run the same command again after the start",
                              0},
                             {"--service", "NAME", "install it as that service, with its data below ProgramData",
                              ZK_OPTION_WINDOWS | ZK_OPTION_NOT_EMPTY}),
                  zk_connect_option_list, of_all},
      .examples = "zkserver join --first\nzkserver join zk1:2181 --auth super.txt\n"}},
    {zk_verb_leave, NULL, ZK_VERB_OWN_WORDS,
     {.name = "leave",
      .arguments = "[HOST:PORT] [CONFIG]",
      .purpose = "remove this server from its ensemble and stop it",
      .details = "Its data stays. HOST:PORT is another server of the ensemble; without it, those in its files are "
                 "asked." SUPERUSER,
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
      .purpose = "tell whether the other voters are a quorum without a server",
      .details = PLANNED_WORK SUPERUSER,
      .options = {ZK_OPTIONS({"--wait", "SECONDS", "wait so long for a yes", 0}), zk_connect_option_list, of_service,
                  of_all},
      .examples = "zkserver ok-to-stop --wait 60\n"}},
    {zk_verb_operate, NULL, ZK_VERB_OWN_WORDS,
     {.name = "drain",
      .arguments = "[HOST:PORT] [CONFIG]",
      .purpose = "move a server's clients to the others, and take no new ones",
      .details = "Clients are moved a few at a time. " PLANNED_WORK SUPERUSER,
      .options = {ZK_OPTIONS({"--force", NULL, "also if no other voter takes clients", 0}), zk_connect_option_list,
                  of_service, of_all},
      .examples = "zkserver drain\nzkserver drain zk2:2181 --auth super.txt\n"}},
    {zk_verb_operate, NULL, ZK_VERB_OWN_WORDS,
     {.name = "undrain",
      .arguments = "[HOST:PORT] [CONFIG]",
      .purpose = "let a drained server take clients again, as a restart does",
      .details = PLANNED_WORK SUPERUSER,
      .options = {zk_connect_option_list, of_service, of_all},
      .examples = "zkserver undrain\n"}},
    {zk_verb_operate, NULL, ZK_VERB_OWN_WORDS,
     {.name = "handover",
      .arguments = "[ID] [HOST:PORT] [CONFIG]",
      .purpose = "let server ID lead, or the one that the leader chooses",
      .details = "Any member can be asked. " PLANNED_WORK SUPERUSER,
      .options = {zk_connect_option_list, of_service, of_all},
      .examples = "zkserver handover\nzkserver handover 2\n"}},
    {zk_verb_operate, NULL, ZK_VERB_OWN_WORDS,
     {.name = "rebalance",
      .arguments = "[HOST:PORT] [CONFIG]",
      .purpose = "even out the clients of the ensemble with the fewest moves",
      .details = "Any member can be asked. " PLANNED_WORK SUPERUSER,
      .options = {ZK_OPTIONS({"--servers", "ID,ID...", "only among these", 0}), zk_connect_option_list, of_service,
                  of_all},
      .examples = "zkserver rebalance --servers 1,2,3\n"}},
    {zk_verb_shadow, NULL, ZK_VERB_OWN_WORDS,
     {.name = "shadow",
      .arguments = "[CONFIG]",
      .purpose = "tell whether this server could take over from a member",
      .details = "Observes the ensemble of CONFIG, that member's zoo.cfg, with data of its own, and compares every "
                 "transaction with the leader's. The member and the ensemble are not changed.\n"
                 "Exit code 0: it could; 1: it could not; 2: wrong arguments; 3: undecided.",
      .options = {ZK_OPTIONS({"--for", "TIME", "compare for so long, such as 90s or 1h30m (60s)", 0},
                             {"--data", "DIR", "keep data and log in DIR; otherwise they are temporary",
                              ZK_OPTION_NOT_EMPTY}),
                  of_all},
      .examples = "zkserver shadow --for 10m /etc/zookeeper/conf/zoo.cfg\n"}},
    {zk_verb_pod, NULL, ZK_VERB_OWN_WORDS,
     {.name = "pod",
      .arguments = "run|watch|stop CONFIG",
      .purpose = "be a pod of the Helm chart in Kubernetes",
      .details = "run writes CONFIG and runs the server. watch runs beside it and gets it a vote. stop is the hook "
                 "before its end: it hands over, drains, and leaves the list if the replicas are fewer.\n"
                 "The chart sets PADDOCK_POD_HOST, PADDOCK_POD_API, PADDOCK_POD_ACCOUNT, PADDOCK_POD_SETTINGS, "
                 "PADDOCK_POD_TLS and ZKSERVER_AUTH for them.",
      .options = {of_all},
      .examples = "zkserver pod run /data/conf/zoo.cfg\n"}},
    {zk_verb_cluster, NULL, ZK_VERB_OWN_WORDS,
     {.name = "pseudo-cluster",
      .arguments = "N|start|stop|status|restart|add|remove|check|destroy [ID|DIR|CONFIG...]",
      .usage = "N [DIR] [--port PORT] [--data DIR] [--no-start]\nstart|stop|status [DIR]\nrestart [ID] [DIR]\n"
               "add [DIR] [--port PORT] [--observer]\nremove ID [DIR] [--yes]\ncheck [DIR | CONFIG CONFIG...]\n"
               "destroy [DIR] [--yes]",
      .purpose = "run an ensemble on this machine",
      .details = "With a number, creates so many servers below DIR (./pseudo-cluster) and starts them. add and remove "
                 "change their number while they run. restart without ID drains and restarts one after the other. "
                 "check looks for mistakes in their configurations. destroy stops them and deletes their data.",
      .options = {ZK_OPTIONS({"--port", "PORT", "for clients of server 1 (2181), or of the added server", 0},
                             {"--data", "DIR", "keep their data there", 0},
                             {"--no-start", NULL, "only write the files", 0},
                             {"--services", NULL, "install them as services, Paddock-1 and so on", ZK_OPTION_WINDOWS},
                             {"--observer", NULL, "add a server without a vote", 0},
                             {"--yes", NULL, "delete data without asking", 0}),
                  of_all},
      .examples = "zkserver pseudo-cluster 3\nzkserver pseudo-cluster restart 2\n"
                  "zkserver pseudo-cluster destroy --yes\n"}},
    {zk_verb_test, NULL, ZK_VERB_OWN_WORDS,
     {.name = "test",
      .arguments = "[N] [KEY=VALUE...]",
      .purpose = "run temporary servers for a test",
      .details = "Starts one server, or an ensemble of N, on free ports of 127.0.0.1, and prints a line of JSON when "
                 "they serve. KEY=VALUE is a line of their zoo.cfg, and -DNAME=VALUE a property. They end, and their "
                 "data is deleted, when standard input or the parent process ends.\n"
                 "Each line of input is answered by a line of JSON when it has taken effect:\n"
                 "  expire SESSION|all    end sessions\n"
                 "  cut SESSION|all       close their connections\n"
                 "  stop SERVER|all       stop servers in order\n"
                 "  kill SERVER|all       end them at once\n"
                 "  start SERVER|all      start them again, with their ports and data\n"
                 "  elect [SERVER]        let another server lead\n"
                 "  status                only answer\n"
                 "SERVER is a number, leader or follower. Exit code 1: they do not start; 2: wrong arguments or "
                 "settings.",
      .options = {ZK_OPTIONS({"--log", "FILE", "append their log to FILE, which stays", ZK_OPTION_NOT_EMPTY},
                             {"--wait", "SECONDS", "give up a start or a command after so long (120)", 0},
                             {"-D", "NAME=VALUE", NULL, DEFINE})},
      .examples = "zkserver test\nzkserver test 3 tickTime=100 --log servers.log\n"}},

    /* ---- services ---- */
    {zk_verb_install, NULL, 0,
     {.name = "install",
      .arguments = "[CONFIG]",
      .purpose = "install a server as a service",
      .details = "A service of Windows, or a unit of systemd. start, stop, restart and status then act on the service.",
      .options = {of_installing, of_all},
      .examples = "zkserver install\nzkserver install -n Paddock-2 -start demand conf/zoo2.cfg\n"}},
    {zk_verb_config, zk_verb_config, 0,
     {.name = "config",
      .arguments = "[CONFIG]",
      .purpose = "show or change the settings of a service",
      .options = {of_installing, of_all},
      .examples = "zkserver config\nzkserver config -n Paddock-2 -recovery off\n",
      .flags = ZK_SYNTAX_WINDOWS}},
    {zk_verb_uninstall, zk_verb_uninstall, 0,
     {.name = "uninstall",
      .arguments = "[CONFIG]",
      .purpose = "stop and remove a service; its data stays",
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
      .purpose = "restart the running services one after the other",
      .options = {ZK_OPTIONS({"--wait", "SECONDS", "wait so long for a quorum and a leader (60)", 0}), of_all},
      .examples = "zkserver restart-services --wait 120\n"}},
    {zk_verb_protect, NULL, ZK_VERB_OWN_WORDS,
     {.name = "protect",
      .arguments = "[CONFIG]",
      .usage = "[CONFIG]\n--home DIR",
      .purpose = "close programs, data and keys to other users",
      .options = {ZK_OPTIONS({"--home", "DIR", "create and close the folder of an installation", ZK_OPTION_NOT_EMPTY}),
                  of_all},
      .examples = "zkserver protect\n",
      .flags = ZK_SYNTAX_WINDOWS}},
    {zk_verb_selftest, NULL, ZK_VERB_OWN_WORDS,
     {.name = "selftest",
      .arguments = "[DIR]",
      .purpose = "try services, rights and open files on this Windows",
      .details = "Needs an administrator's prompt. Works in a temporary installation below DIR (ProgramData).",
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
      .purpose = "print the version alone",
      .options = {of_all},
      .examples = "zkserver --version\n"}},
    {print_upgrade, NULL, ZK_VERB_HEADER,
     {.name = "upgrade",
      .arguments = "[CONFIG]",
      .purpose = "say that data of ZooKeeper needs no upgrade",
      .options = {of_all},
      .examples = "zkserver upgrade\n",
      .flags = ZK_SYNTAX_HIDDEN}},
    {zk_verb_help, NULL, ZK_VERB_OWN_WORDS,
     {.name = "help",
      .arguments = "[VERB]",
      .purpose = "list the verbs, or explain one",
      .options = {of_all},
      .examples = "zkserver help join\n"}},
};

static const zk_syntax_t server_syntax = {
    .name = "zkserver",
    .arguments = "[CONFIG|PORT [DATADIR [TICKTIME [MAXCNXNS]]]]",
    .usage = "[--config DIR] [-DNAME=VALUE]... VERB [ARGUMENT...]\n"
             "[--pidfile FILE] [-DNAME=VALUE]... [CONFIG | PORT DATADIR [TICKTIME [MAXCNXNS]]]",
    .purpose = "run, ask and maintain a coordination server compatible with ZooKeeper",
    .details = "Without a verb it runs a server in the foreground and logs to standard output. Without arguments it "
               "reads ../conf/zoo.cfg beside its own directory; where there is none, its port is 2181 and its data is "
               "below the user's state directory.",
    .options = {ZK_OPTIONS({"--config", "DIR", "where a verb looks for CONFIG", 0},
                           {"-D", "NAME=VALUE",
                            "set a property, as the environment's SERVER_JVMFLAGS does; keys of zoo.cfg win over it",
                            DEFINE},
                           {"--pidfile", "FILE", "write the process id there when clients can connect", 0})},
    .examples = "zkserver conf/zoo.cfg\nzkserver 2181 data\n"};

static const zk_syntax_t *verb_syntax(int index)
{
    return index < (int)(sizeof(zk_verb_table) / sizeof(zk_verb_table[0])) ? &zk_verb_table[index].syntax : NULL;
}

const zk_program_t zk_zkserver_program = {&server_syntax, verb_syntax};
