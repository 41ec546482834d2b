/* command_table.c -- describes the commands of zkcli, in the order of the usage text.
 *
 * For a command that upstream has, the first line of `usage` is upstream's at 3.9.5, and so is `upstream_options`;
 * further lines of `usage` are the forms that only this zkcli has.  The examples of a command use all its options. */
#include "zkcli/commands.h"

#define FLAG(names, help) {names, NULL, help, 0}
#define VALUE(names, value, help) {names, value, help, 0}
#define OPTIONS(...) .options = {ZK_OPTIONS(__VA_ARGS__)}

/* Upstream's commands ignore surplus arguments, or read them as ZooKeeper 3.4 did. */
enum { UPSTREAM = ZK_CLI_NEEDS_SESSION | ZK_CLI_TAKES_SURPLUS, OURS = ZK_CLI_NEEDS_SESSION | ZK_CLI_IS_OURS };
enum { SURVEY = OURS | ZK_CLI_ENDS_SESSION };

/* The fields of zk_syntax_t follow the name; all commands are parsed as upstream's are. */
#define COMMAND(function, its_traits, its_name, ...)                                                                   \
    .run = zk_cli_run_##function, .traits = (its_traits),                                                              \
    .syntax = {.name = (its_name), .flags = ZK_SYNTAX_COMMONS_CLI, __VA_ARGS__}

#define FILE_OPTION {"--file", "FILE", "read the data from FILE, unchanged; - is standard input", ZK_OPTION_NOT_DATA}
#define RIGHTS "A server that is closed answers only an administrator."
#define LOCK_OPTIONS                                                                                                   \
    VALUE("-t", "SECONDS", "give up if others hold it for so long; 0: do not wait"),                                   \
        VALUE("--name", "TEXT", "what others see as the data of its znodes; HOST:PID without it"),                     \
        VALUE("--acl", "ACL", "of its znodes, and of missing parents")
#define LOCK_DETAILS                                                                                                   \
    "COMMAND gets the fencing token in PADDOCK_FENCING_TOKEN, and the signals that zkcli gets. It is stopped with "    \
    "its children before the session can have expired, also if zkcli is killed.\n"                                     \
    "Exit codes: that of COMMAND; 124 the time of -t is over, 125 lost while COMMAND ran, 126 COMMAND cannot be run, " \
    "127 it was not found."
#define STAT_OPTION FLAG("-s", "print the stat, too")

const zk_cli_command_t zk_cli_commands[] = {
    {COMMAND(add_watch, ZK_CLI_NEEDS_SESSION, "addWatch",
             .usage = "[-m mode] path # optional mode is one of [PERSISTENT, PERSISTENT_RECURSIVE] - default is "
                      "PERSISTENT_RECURSIVE",
             .arguments = "PATH",
             .purpose = "set a watch that stays until removewatches or the end of the session",
             OPTIONS(VALUE("-m", "PERSISTENT|PERSISTENT_RECURSIVE",
                           "watch the znode and its list of children, or (the default) everything below it, too")),
             .examples = "addWatch /app\n"
                         "addWatch -m PERSISTENT /app\n")},
    {COMMAND(add_auth, UPSTREAM, "addauth",
             .usage = "scheme auth",
             .arguments = "SCHEME [AUTH]",
             .purpose = "add an identity to this session",
             .details = "ACLs then let the session do what that identity may do. At a terminal, a password that is "
                        "left out is asked for and not shown.",
             .examples = "addauth digest alice\n"
                         "addauth digest alice:secret\n")},
    {COMMAND(backup, OURS, "backup",
             .usage = "[-o] file",
             .arguments = "FILE",
             .purpose = "write everything that the servers hold at one moment to a file",
             .details = "The file is compressed if its name ends in .gz. zktool restore-backup makes a data directory "
                        "of it.",
             OPTIONS(FLAG("-o", "overwrite the file if it exists")),
             .examples = "backup backup-2026-12-24.gz\n"
                         "backup -o latest.gz\n")},
    {COMMAND(close, UPSTREAM, "close",
             .usage = "",
             .purpose = "end the session and stay in zkcli",
             .examples = "close\n")},
    {COMMAND(compat, ZK_CLI_IS_OURS | ZK_CLI_TAKES_SURPLUS, "compat",
             .usage = "[version]",
             .arguments = "[VERSION]",
             .purpose = "print or change the ZooKeeper release whose output is imitated",
             .examples = "compat 3.4\n")},
    {COMMAND(config, UPSTREAM, "config",
             .usage = "[-c] [-w] [-s]",
             .purpose = "print the servers of the ensemble and the version of that list",
             OPTIONS(FLAG("-c", "print only the version and the addresses for clients"),
                     FLAG("-w", "set a watch for the next change of the list"), STAT_OPTION),
             .examples = "config -c\n"
                         "config -s -w\n")},
    {COMMAND(connect, ZK_CLI_TAKES_SURPLUS, "connect",
             .usage = "host:port",
             .arguments = "[SERVERS]",
             .purpose = "end the session and begin one with other servers",
             .examples = "connect zoo1:2181,zoo2:2181\n")},
    {COMMAND(create, UPSTREAM, "create",
             .usage = "[-s] [-e] [-c] [-t ttl] path [data] [acl]\n"
                      "-p [-s] [-e] [-c] [-t ttl] path [data] [acl]\n"
                      "--file file [-p] [-s] [-e] [-c] [-t ttl] path [acl]",
             .arguments = "PATH [DATA [ACL]]",
             .purpose = "create a znode",
             .details = "Without an ACL everybody may do everything with it.",
             OPTIONS(FLAG("-s", "sequential: the server adds the next number of ten digits to the name"),
                     FLAG("-e", "ephemeral: the server deletes the znode when this session ends"),
                     FLAG("-c", "container: the server deletes the znode some time after its last child"),
                     VALUE("-t", "TTL",
                           "time to live: the server deletes the znode when it has had no children and no change for "
                           "so many milliseconds"),
                     {"-p", NULL, "create missing parents: persistent, without data, with the same ACL",
                      ZK_OPTION_NOT_DATA}, FILE_OPTION),
             .examples = "create /app \"some text\"\n"
                         "create /app/private x auth::cdrwa\n"
                         "create -s -e /app/worker-\n"
                         "create -c /app/locks\n"
                         "create -t 60000 /app/note x\n"
                         "create -p --file app.conf /app/config/main\n")},
    {COMMAND(delete, UPSTREAM, "delete",
             .usage = "[-v version] path",
             .arguments = "PATH",
             .purpose = "delete a znode that has no children",
             OPTIONS(VALUE("-v", "VERSION", "only if its data has this version (dataVersion of stat)")),
             .examples = "delete /app/old\n"
                         "delete -v 3 /app/old\n")},
    {COMMAND(delete_all, UPSTREAM, "deleteall",
             .usage = "path [-b batch size]",
             .arguments = "PATH",
             .purpose = "delete a znode and everything below it",
             OPTIONS(VALUE("-b", "COUNT", "so many znodes in one transaction (default 1000); 0: one by one")),
             .examples = "deleteall /app\n"
                         "deleteall /app -b 100\n")},
    {COMMAND(del_quota, UPSTREAM, "delquota",
             .usage = "[-n|-b|-N|-B] path",
             .arguments = "PATH",
             .purpose = "remove the quota of a znode, or one of its limits",
             OPTIONS(FLAG("-n", "the soft limit of znodes"), FLAG("-b", "the soft limit of bytes"),
                     FLAG("-N", "the hard limit of znodes"), FLAG("-B", "the hard limit of bytes")),
             .examples = "delquota /app\n"
                         "delquota -n /app\n"
                         "delquota -b /app\n"
                         "delquota -N /app\n"
                         "delquota -B /app\n")},
    {COMMAND(du, SURVEY, "du",
             .usage = "[--sort memory|znodes|bytes] [-n rows] [--json] [path]",
             .arguments = "[PATH]",
             .purpose = "print the znodes, bytes and server's memory of each subtree below a znode, the largest first",
             .details = "The last column names the subtree further down that makes up most of a row. " RIGHTS,
             OPTIONS(VALUE("--sort", "memory|znodes|bytes", "what counts as large; memory by default"),
                     VALUE("-n", "ROWS", "print so many subtrees, 20 by default, and the sum of the others"),
                     FLAG("--json", "print one JSON object")),
             .examples = "du /\n"
                         "du --sort znodes -n 5 --json /app\n")},
    {COMMAND(elect, OURS, "elect",
             .usage = "[-t seconds] [--again] [--name text] [--acl acl] path -- command...",
             .arguments = "PATH COMMAND...",
             .purpose = "stand in an election, and run a command while being the leader",
             .details = LOCK_DETAILS,
             OPTIONS(FLAG("--again", "after the lead was lost, stand again, and run COMMAND again when elected"),
                     LOCK_OPTIONS),
             .examples = "elect --again /app/leader -- ./scheduler\n"
                         "elect -t 60 --name zoo1 --acl auth::cdrwa /app/leader -- ./scheduler\n")},
    {COMMAND(quit, ZK_CLI_IS_OURS | ZK_CLI_TAKES_SURPLUS, "exit", /* upstream has it from 3.10 on */
             .usage = "",
             .purpose = "the same as quit",
             .examples = "exit\n")},
    {COMMAND(export, OURS, "export",
             .usage = "[-k] path [file]",
             .arguments = "PATH [FILE]",
             .purpose = "write a subtree as lines of JSON, to a file or to standard output",
             OPTIONS(FLAG("-k", "keep going: leave out znodes that may not be read")),
             .examples = "export /app app.json\n"
                         "export -k / everything.json\n")},
    {COMMAND(find, OURS, "find",
             .usage = "[-name glob] [-path glob] [-data text] [-kind kind] [-larger bytes] [-d depth] [-n count] path",
             .arguments = "PATH",
             .purpose = "print the paths in a subtree for which all conditions hold",
             .details = "In a glob, * stands for any text and ? for one character.",
             OPTIONS(VALUE("-name", "GLOB", "match the last element of the path"),
                     VALUE("-path", "GLOB", "match the whole path"),
                     VALUE("-data", "TEXT", "match data that holds this text"),
                     VALUE("-kind", "ephemeral|persistent", "match znodes of that kind"),
                     VALUE("-larger", "BYTES", "match data of more bytes"),
                     VALUE("-d", "DEPTH", "go no deeper than that below path"),
                     VALUE("-n", "COUNT", "end after so many matches")),
             .examples = "find -name \"lock-*\" /app\n"
                         "find -path \"/app/*/config\" -data password /\n"
                         "find -kind ephemeral -n 10 /\n"
                         "find -larger 100000 -d 2 /\n")},
    {COMMAND(get, UPSTREAM, "get",
             .usage = "[-s] [-w] [-b] [-x] path\n"
                      "--json [-s] [-w] [-b] path\n"
                      "--at time [-b] [-x] [--json] path",
             .arguments = "PATH",
             .purpose = "print the data of a znode",
             OPTIONS(STAT_OPTION, FLAG("-w", "set a watch for the next change of the znode"),
                     FLAG("-b", "print the data in base64"), FLAG("-x", "print the data as a hex dump"),
                     FLAG("--json", "print data and stat as JSON"),
                     VALUE("--at", "TIME",
                           "the data that it had then, by the server's log: a zxid, a time, or how long ago")),
             .examples = "get /app\n"
                         "get -s -w /app\n"
                         "get -b /app/key\n"
                         "get -x /app/key\n"
                         "get --json /app\n"
                         "get --at -2h /app\n"
                         "get --at \"2026-12-24 03:10\" /app\n"),
     .upstream_options = " -b   Output data in base64 format\n"
                         " -s   Print znode stats additionally\n"
                         " -w   Watch for changes on the znode\n"
                         " -x   Output data in hexdump format\n"},
    {COMMAND(get_acl, UPSTREAM, "getAcl",
             .usage = "[-s] path\n"
                      "--json [-s] path",
             .arguments = "PATH",
             .purpose = "print who may do what with a znode",
             OPTIONS(STAT_OPTION, FLAG("--json", "print ACL and stat as JSON")),
             .examples = "getAcl -s /app\n"
                         "getAcl --json /app\n")},
    {COMMAND(get_all_children_number, UPSTREAM, "getAllChildrenNumber",
             .usage = "path",
             .arguments = "PATH",
             .purpose = "count all znodes below a path",
             .examples = "getAllChildrenNumber /app\n")},
    {COMMAND(get_ephemerals, UPSTREAM, "getEphemerals",
             .usage = "path",
             .arguments = "[PATH]",
             .purpose = "list the ephemeral znodes of this session whose paths begin with a path",
             .examples = "getEphemerals /app\n")},
    {COMMAND(help, ZK_CLI_IS_OURS | ZK_CLI_TAKES_SURPLUS, "help",
             .usage = "[command|extras]",
             .arguments = "[COMMAND]",
             .purpose = "list the commands, or explain one",
             .examples = "help create\n"
                         "help extras\n")},
    {COMMAND(history, ZK_CLI_TAKES_SURPLUS, "history",
             .usage = "\n"
                      "[-n count] [--from zxid] [--clients] [--json] path",
             .arguments = "[PATH]",
             .purpose = "print the last lines of this session, or the changes of a subtree",
             .details = "With a path it prints every change of that znode and below it which the server's log still "
                        "holds: time, zxid, session, operation, path, old and new data. An administrator at a terminal "
                        "also sees the identity and address of the client, where a server knows them.",
             OPTIONS(VALUE("-n", "COUNT", "end after so many changes"),
                     VALUE("--from", "TIME", "only what came after a zxid, a time, or how long ago"),
                     FLAG("--clients", "name the clients in a pipe too"),
                     FLAG("--json", "print each change as JSON")),
             .examples = "history\n"
                         "history --clients /app\n"
                         "history -n 10 --from 0x1a --json /app\n")},
    {COMMAND(import, OURS, "import",
             .usage = "[-s|-o] [-e] [-p] [-n] [-g gap] [file [path]]",
             .arguments = "[FILE [PATH]]",
             .purpose = "create znodes from an export, at their old place or at another path",
             OPTIONS(FLAG("-s", "skip znodes that exist"), FLAG("-o", "overwrite data and ACL of znodes that exist"),
                     FLAG("-e", "make ephemerals persistent; else they are left out"),
                     FLAG("-p", "create missing parents of the first znode"), FLAG("-n", "only check the file"),
                     VALUE("-g", "GAP", "raise a counter of sequential names by up to that (default 1000000)")),
             .examples = "import -n app.json\n"
                         "import -p -s app.json\n"
                         "import -o -e app.json /copy\n"
                         "import -g 5000000 app.json\n")},
    {COMMAND(kick, SURVEY, "kick",
             .usage = "[--connection] [--json] session",
             .arguments = "SESSION",
             .purpose = "end a session, at whichever server it is",
             .details = "The session expires at once: its ephemerals are deleted, and its locks pass on. SESSION is "
                        "an id as sessions and locks print it. " RIGHTS,
             OPTIONS(FLAG("--connection", "only close its connection; its client may connect again and go on"),
                     FLAG("--json", "print one JSON object")),
             .examples = "kick 0x1000a3c5e7f0002\n"
                         "kick --connection --json 0x1000a3c5e7f0002\n")},
    {COMMAND(list_quota, UPSTREAM, "listquota",
             .usage = "path",
             .arguments = "PATH",
             .purpose = "print the quota of a znode and how much of it is used",
             .examples = "listquota /app\n")},
    {COMMAND(lock, OURS, "lock",
             .usage = "[-t seconds] [--read|--write] [--name text] [--acl acl] path -- command...",
             .arguments = "PATH COMMAND...",
             .purpose = "wait for a lock, and run a command while holding it",
             .details = LOCK_DETAILS,
             OPTIONS(FLAG("--read", "take a read-write lock, together with other readers"),
                     FLAG("--write", "take a read-write lock alone"), LOCK_OPTIONS),
             .examples = "lock /locks/report -- ./report.sh\n"
                         "lock -t 0 --name nightly --acl auth::cdrwa /locks/report -- ./report.sh\n"
                         "lock --read /locks/index -- ./search.sh\n"
                         "lock --write /locks/index -- ./rebuild.sh\n")},
    {COMMAND(locks, SURVEY, "locks",
             .usage = "[-n locks] [--json] [path]",
             .arguments = "[PATH]",
             .purpose = "print who holds and who waits for the locks at or below a znode, the longest wait first",
             .details = "It knows the locks and elections of Curator, kazoo, go-zookeeper, ZooKeeper's recipes and "
                        "Paddock. " RIGHTS,
             OPTIONS(VALUE("-n", "LOCKS", "print so many locks, 20 by default"),
                     FLAG("--json", "print one JSON object")),
             .examples = "locks /\n"
                         "locks -n 1 --json /app\n")},
    {COMMAND(ls, UPSTREAM, "ls",
             .usage = "[-s] [-w] [-R] path\n"
                      "--json [-s] [-w] [-R] path",
             .arguments = "[PATH]", /* -? is answered without one */
             .purpose = "list the children of a znode",
             OPTIONS(STAT_OPTION, FLAG("-w", "set a watch for the next change of the list"),
                     FLAG("-R", "list everything below the znode, with whole paths"),
                     FLAG("--json", "print the list as JSON"), FLAG("-?", NULL)),
             .examples = "ls /app\n"
                         "ls -s -w /app\n"
                         "ls -R /app\n"
                         "ls --json /app\n")},
    {COMMAND(members, OURS | ZK_CLI_TAKES_SURPLUS, "members",
             .usage = "[--json]",
             .purpose = "print role, newest zxid, lag and version of all servers, and warn of weak points",
             OPTIONS(FLAG("--json", "print one JSON array")),
             .examples = "members\n"
                         "members --json\n")},
    {COMMAND(print_watches, ZK_CLI_TAKES_SURPLUS, "printwatches",
             .usage = "on|off",
             .arguments = "[on|off]",
             .purpose = "show watch events as they come, or hide them",
             .examples = "printwatches off\n")},
    {COMMAND(quit, ZK_CLI_TAKES_SURPLUS, "quit",
             .usage = "",
             .purpose = "end the session and zkcli",
             .examples = "quit\n")},
    {COMMAND(reconfig, UPSTREAM, "reconfig",
             .usage = "[-s] [-v version] [[-file path] | [-members serverID=host:port1:port2;port3[,...]*]] | "
                      "[-add serverId=host:port1:port2;port3[,...]]* [-remove serverId[,...]*]",
             .purpose = "change the list of servers of the ensemble",
             .details = "The servers must allow it (reconfigEnabled=true), and this session needs the right to write "
                        "/zookeeper/config, which at first only the superuser has: addauth digest super:PASSWORD",
             OPTIONS({"-add", "SERVER", "add this server, or change its addresses", ZK_OPTION_REPEATS},
                     {"-remove", "IDS", "remove the servers with these numbers", ZK_OPTION_REPEATS},
                     VALUE("-members", "LIST", "replace the whole list"),
                     VALUE("-file", "FILE", "the same, with the server lines of a file"),
                     VALUE("-v", "VERSION", "only if the list has this version, as config prints it"), STAT_OPTION),
             .examples = "reconfig -add \"server.4=zoo4:2888:3888;2181\"\n"
                         "reconfig -remove 2,3 -v 100000000\n"
                         "reconfig -s -members \"server.1=zoo1:2888:3888;2181\"\n"
                         "reconfig -file members.txt\n")},
    {COMMAND(redo, ZK_CLI_TAKES_SURPLUS, "redo",
             .usage = "cmdno",
             .arguments = "[NUMBER]",
             .purpose = "run a line of this session again; history prints the numbers",
             .examples = "redo 3\n")},
    {COMMAND(remove_watches, UPSTREAM, "removewatches",
             .usage = "path [-c|-d|-a] [-l]",
             .arguments = "PATH",
             .purpose = "remove the watches that this session has on a znode",
             OPTIONS(FLAG("-c", "those of its list of children"), FLAG("-d", "those of its data"),
                     FLAG("-p", "those of addWatch -m PERSISTENT"),
                     FLAG("-r", "those of addWatch -m PERSISTENT_RECURSIVE"), FLAG("-a", "all kinds; the default"),
                     FLAG("-l", "forget them here even when the server cannot be asked")),
             .examples = "removewatches /app\n"
                         "removewatches /app -c\n"
                         "removewatches /app -d\n"
                         "removewatches /app -p\n"
                         "removewatches /app -r\n"
                         "removewatches /app -a -l\n")},
    {COMMAND(sessions, SURVEY, "sessions",
             .usage = "[--sort watches|ephemerals|outstanding|age] [-n rows] [--json] [word]",
             .arguments = "[WORD]",
             .purpose = "print the sessions of all servers, those with the most watches first",
             .details = "With WORD, only those that have it in their id, address or identity. " RIGHTS,
             OPTIONS(VALUE("--sort", "watches|ephemerals|outstanding|age", "what comes first; watches by default"),
                     VALUE("-n", "ROWS", "print so many sessions, 20 by default"),
                     FLAG("--json", "print one JSON object")),
             .examples = "sessions\n"
                         "sessions --sort ephemerals -n 5 --json 10.0.3.17\n")},
    {COMMAND(set, UPSTREAM, "set",
             .usage = "path data [-s] [-v version] [-b]\n"
                      "--file file path [-s] [-v version] [-b]",
             .arguments = "PATH [DATA]",
             .purpose = "replace the data of a znode",
             OPTIONS(STAT_OPTION, VALUE("-v", "VERSION", "only if the data has this version (dataVersion of stat)"),
                     FLAG("-b", "the data is given in base64"), FILE_OPTION),
             .examples = "set /app \"new text\"\n"
                         "set /app x -s -v 3\n"
                         "set /app/key AAEC -b\n"
                         "set --file app.conf /app\n"),
     .upstream_options = " -b         Supply data in base64 format\n"
                         " -s         Print znode stats additionally\n"
                         " -v <arg>   Set with an expected version\n"},
    {COMMAND(set_acl, UPSTREAM, "setAcl",
             .usage = "[-s] [-v version] [-R] path acl",
             .arguments = "PATH ACL",
             .purpose = "replace the ACL of a znode",
             .details = "An ACL is scheme:id:permissions, or several with commas between them. The permissions are c "
                        "create, d delete, r read, w write, a admin.",
             OPTIONS(STAT_OPTION, VALUE("-v", "VERSION", "only if the ACL has this version (aclVersion of stat)"),
                     FLAG("-R", "do the same with everything below the znode")),
             .examples = "setAcl /app world:anyone:r,auth::cdrwa\n"
                         "setAcl -s -v 1 /app world:anyone:cdrwa\n"
                         "setAcl -R /app auth::cdrwa\n")},
    {COMMAND(set_quota, UPSTREAM, "setquota",
             .usage = "-n|-b|-N|-B val path",
             .arguments = "[PATH]", /* a wrong set of options is reported first */
             .purpose = "limit the znodes or bytes of a subtree",
             .details = "It sets one limit at a time. Above a soft limit the server only warns in its log; above a "
                        "hard limit it refuses writes, if it has enforceQuota=true.",
             OPTIONS(VALUE("-n", "COUNT", "soft limit of znodes"), VALUE("-b", "BYTES", "soft limit of data"),
                     VALUE("-N", "COUNT", "hard limit of znodes"), VALUE("-B", "BYTES", "hard limit of data")),
             .examples = "setquota -n 1000 /app\n"
                         "setquota -b 1000000 /app\n"
                         "setquota -N 2000 /app\n"
                         "setquota -B 2000000 /app\n")},
    {COMMAND(stat, UPSTREAM, "stat",
             .usage = "[-w] path\n"
                      "--json [-w] path",
             .arguments = "PATH",
             .purpose = "print versions, times, sizes and the owner of a znode",
             OPTIONS(FLAG("-w", "set a watch for the next change of the znode"),
                     FLAG("--json", "print the stat as JSON")),
             .examples = "stat -w /app\n"
                         "stat --json /app\n")},
    {COMMAND(sync, UPSTREAM, "sync",
             .usage = "path",
             .arguments = "PATH",
             .purpose = "wait until this server has every change that was committed before",
             .examples = "sync /\n")},
    {COMMAND(top, SURVEY, "top",
             .usage = "[--sort measure] [-n rows] [--once|--every seconds] [--json] [table]",
             .arguments = "[TABLE]",
             .purpose = "print the busiest clients, addresses, identities and paths, and the slowest requests",
             .details = "Figures are for all servers and the last 10 seconds. TABLE is clients, addresses, identities, "
                        "paths or slowest. A terminal is painted again every 2 seconds, until Ctrl+C. " RIGHTS,
             OPTIONS(VALUE("--sort", "requests|bytes|errors|events|watches", "what comes first; requests by default"),
                     VALUE("-n", "ROWS", "print so many rows of each table, 10 by default"),
                     FLAG("--once", "print once, also at a terminal"),
                     VALUE("--every", "SECONDS", "print again so often, also into a pipe or file"),
                     FLAG("--json", "print one JSON object each time")),
             .examples = "top\n"
                         "top --once --sort errors -n 5 paths\n"
                         "top --every 10 --json\n")},
    {COMMAND(tree, OURS, "tree",
             .usage = "[-d depth] [-s] [path]",
             .arguments = "[PATH]",
             .purpose = "draw a subtree",
             OPTIONS(VALUE("-d", "DEPTH", "go no deeper than that below path"),
                     FLAG("-s", "print size, version and time of each znode")),
             .examples = "tree /app\n"
                         "tree -d 2 -s /\n")},
    {COMMAND(version, ZK_CLI_NEEDS_SESSION, "version",
             .usage = "",
             .purpose = "print the version of zkcli",
             .examples = "version\n")},
    {COMMAND(watch, OURS, "watch",
             .usage = "[-d] [-n count] [-t seconds] [--from zxid] [--json] path",
             .arguments = "PATH",
             .purpose = "print a line for each change in a subtree, until Ctrl+C",
             .details = "It goes on after the connection was lost.",
             OPTIONS(FLAG("-d", "print the new data, too"), VALUE("-n", "COUNT", "end after so many events"),
                     VALUE("-t", "SECONDS", "end after so many seconds"),
                     VALUE("--from", "ZXID",
                           "begin with the changes after that zxid or time, and miss none; end: from here on"),
                     FLAG("--json", "print each event as JSON")),
             .examples = "watch /app\n"
                         "watch -d -n 5 /app\n"
                         "watch -t 60 --json /app\n"
                         "watch --from 0x1a /app\n")},
    {COMMAND(whoami, UPSTREAM, "whoami",
             .usage = "",
             .purpose = "print the identities of this session",
             .examples = "whoami\n")},
    {.run = NULL}};
