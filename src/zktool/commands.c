/* commands.c -- describes the subcommands of zktool in tables, and runs the one that a command line names. */
#include "zktool/tool.h"

#include <stdarg.h>
#include <string.h>
#include <apr_strings.h>

#include "base/moment.h"
#include "base/version.h"
#include "cli/connect.h"
#include "cli/program.h"

#define TIMES "A TIME is " ZK_MOMENT_EXAMPLES ".\n"
#define SOURCES                                                                                                        \
    "CONFIG is a server's zoo.cfg. DIR is a data directory, an archive, or a copy of logs and snapshots. "             \
    "The default is this installation's zoo.cfg.\n"
#define BACKUP_SOURCE "BACKUP is a file from 'zkcli backup'. It must be the only source, and needs no --at.\n"
#define IDS_OPTION {"--ids", "N,N...", "create DIR/N, with myid, for each of these members", ZK_OPTION_ONCE}
#define ABOVE_OPTION {"--above", "ZXID", "make new zxids exceed this zxid or fencing token", ZK_OPTION_ONCE}
#define KEEP_SESSIONS_OPTION {"--keep-sessions", NULL, "do not expire sessions; safe only if no write was lost", 0}

typedef struct command {
    zk_syntax_t syntax;
    zk_tool_command_fn_t *run;
    bool fails_as_upstream;     /* wrong arguments end with ZK_TOOL_FAILED */
    const char *upstream_usage; /* printed on standard output after wrong arguments; or NULL */
} command_t;

static const zk_option_t at_option[] = {
    {"--at", "TIME", "the time or zxid (default: the latest state)", ZK_OPTION_ONCE}, {NULL, NULL, NULL, 0}};
static const zk_option_t json_option[] = {{"--json", NULL, "print JSON", 0}, {NULL, NULL, NULL, 0}};
static const zk_option_t dry_run_option[] = {
    {"--dry-run", NULL, "only show what would be done", 0}, {NULL, NULL, NULL, 0}};

/* ---- the past ---- */

static const command_t history = {
    {.name = "history",
     .arguments = "PATH [CONFIG|DIR...]",
     .purpose = "print every change to a subtree, with old and new values",
     .details = SOURCES TIMES,
     .options = {ZK_OPTIONS({"--from", "TIME", "start at this time or zxid", ZK_OPTION_ONCE},
                            {"--to", "TIME", "end at this time or zxid", ZK_OPTION_ONCE},
                            {"--only", NULL, "omit the descendants of PATH", 0},
                            {"--clients", NULL, "identify clients even if the output is not a terminal", 0}),
                 json_option},
     .examples = "zktool history /app conf/zoo.cfg\n"
                 "zktool history --from 'yesterday 14:00' --only /app/config\n"},
    .run = zk_tool_history};

static const command_t get = {{.name = "get",
                               .arguments = "PATH [CONFIG|DIR|BACKUP...]",
                               .purpose = "print a znode's data at a point in time",
                               .details = SOURCES BACKUP_SOURCE TIMES,
                               .options = {at_option, json_option},
                               .examples = "zktool get --at -2h /app/config conf/zoo.cfg\n"},
                              .run = zk_tool_print_at};

static const command_t ls = {
    {.name = "ls",
     .arguments = "PATH [CONFIG|DIR|BACKUP...]",
     .purpose = "list a znode's children at a point in time",
     .details = SOURCES BACKUP_SOURCE TIMES,
     .options = {at_option, ZK_OPTIONS({"-R --recursive", NULL, "list the whole subtree", 0}), json_option},
     .examples = "zktool ls --at '2026-12-24 02:40' -R /app conf/zoo.cfg\n"},
    .run = zk_tool_print_at};

static const command_t export = {{.name = "export",
                                  .arguments = "PATH [CONFIG|DIR|BACKUP...]",
                                  .purpose = "export a subtree at a point in time, for 'zkcli import'",
                                  .details = SOURCES BACKUP_SOURCE TIMES,
                                  .options = {at_option},
                                  .examples = "zktool export --at -2h /app conf/zoo.cfg > app.jsonl\n"},
                                 .run = zk_tool_print_at};

static const command_t diff = {{.name = "diff",
                                .arguments = "TIME1 TIME2 PATH [CONFIG|DIR...]",
                                .purpose = "compare a subtree at two points in time",
                                .details = SOURCES TIMES "Exit code 0: no difference; 1: differences; 2: error.\n",
                                .options = {json_option},
                                .examples = "zktool diff -2h now /app conf/zoo.cfg\n"},
                               .run = zk_tool_diff};

/* ---- saving and restoring ---- */

static const command_t backup = {{.name = "backup",
                                  .arguments = "FILE [CONFIG|DIR...]",
                                  .purpose = "back up a running or stopped server to one file",
                                  .details = "For a running Paddock server, prefer 'zkcli backup'. FILE must not "
                                             "exist. It is compressed if its name ends in .gz.\n" SOURCES,
                                  .examples = "zktool backup monday.gz conf/zoo.cfg\n"},
                                 .run = zk_tool_backup};

static const command_t restore_subtree = {
    {.name = "restore-subtree",
     .arguments = "[CONFIG|DIR|BACKUP...]",
     .purpose = "restore a subtree in a running ensemble",
     .details = "It shows the changes and asks for confirmation. Newer znodes are kept.\n" SOURCES BACKUP_SOURCE TIMES,
     .options = {ZK_OPTIONS({"--at", "TIME", "the time or zxid; required unless the source is a backup", 0},
                            {"--path", "PATH", "the root of the subtree", ZK_OPTION_REQUIRED},
                            {"--into", "HOST:PORT", "servers of the ensemble", ZK_OPTION_REQUIRED},
                            {"--yes", NULL, "do not ask; required unless standard input is a terminal", 0}),
                 dry_run_option, zk_connect_option_list},
     .examples = "zktool restore-subtree --at -10m --path /app --into zk1:2181 conf/zoo.cfg\n"
                 "zktool restore-subtree --path /app --into zk1:2181 monday.gz\n"},
    .run = zk_tool_restore_subtree};

static const command_t undelete = {
    {.name = "undelete",
     .arguments = "PATH [CONFIG|DIR...]",
     .purpose = "undo the most recent deletion of a subtree",
     .details = "It shows who deleted the subtree, when, and what will come back, and asks for confirmation. Znodes "
                "that exist now are kept.\n" SOURCES TIMES,
     .options = {ZK_OPTIONS({"--into", "HOST:PORT", "servers of the ensemble; default: the server of CONFIG", 0},
                            {"--until", "TIME", "ignore the deletes after this time or zxid", 0},
                            {"--yes", NULL, "do not ask; required unless standard input is a terminal", 0}),
                 dry_run_option, zk_connect_option_list},
     .examples = "zktool undelete /app conf/zoo.cfg\n"},
    .run = zk_tool_undelete};

static const command_t restore_damaged = {
    {.name = "restore-damaged",
     .arguments = "DATADIR [DATALOGDIR]",
     .purpose = "restore files that a server renamed to *.damaged",
     .details = "They are restored only if they load. The files they replace are renamed to *.replaced. "
                "The server must be stopped.\n",
     .options = {dry_run_option},
     .examples = "zktool restore-damaged --dry-run /var/lib/paddock/default\n"},
    .run = zk_tool_restore_damaged};

static const command_t recover = {
    {.name = "recover",
     .arguments = "[SOURCE...]",
     .purpose = "restore all data from a backup, an archive or surviving disks",
     .details = "It compares the sources, and restores the newest. A SOURCE is a zoo.cfg, dataDir, dataLogDir, archive "
                "or a file from 'zkcli backup'. Stop all servers first, and include the observers. Without --to, it "
                "only reports what each source would lose. If the only source is a backup, DIR may also be a dataDir "
                "without snapshots and logs.\n"
                "With --at, it fails if an archive ends before TIME, unless TIME is 'now'. The default source is then "
                "this installation's zoo.cfg.\n" TIMES,
     .options = {ZK_OPTIONS({"--at", "TIME", "restore the state at this time or zxid", ZK_OPTION_ONCE},
                            {"--to", "DIR", "output directory; must be empty or absent", ZK_OPTION_ONCE}, IDS_OPTION,
                            {"--use", "SOURCE", "restore this source instead of the newest", ZK_OPTION_ONCE},
                            ABOVE_OPTION, KEEP_SESSIONS_OPTION),
                 dry_run_option},
     .examples = "zktool recover --to new monday.gz\n"
                 "zktool recover conf/zoo.cfg observer-data monday.gz\n"
                 "zktool recover --to new --ids 1,2,3 /mnt/archive monday.gz\n"
                 "zktool recover --at '2026-12-24 02:40' --to new conf/zoo.cfg\n",
     .usage = "[--to DIR] [OPTION...] SOURCE...\n--at TIME [--to DIR] [OPTION...] [SOURCE...]\n"},
    .run = zk_tool_recover};

static const command_t import = {
    {.name = "import",
     .purpose = "create data directories from any running server",
     .details = "The source may be ZooKeeper, ClickHouse Keeper or RaftKeeper. Stop its clients first: it must not "
                "change. Data, ACLs, versions, times and zxids are kept; ephemeral znodes are not.\n",
     .options = {ZK_OPTIONS({"--from", "HOST:PORT", "servers of the source", ZK_OPTION_REQUIRED | ZK_OPTION_ONCE},
                            {"--leave-out", "PATH", "do not import this subtree", ZK_OPTION_REPEATS},
                            {"--to", "DIR", "output directory; must be empty or absent",
                             ZK_OPTION_REQUIRED | ZK_OPTION_ONCE},
                            IDS_OPTION, ABOVE_OPTION),
                 zk_connect_option_list},
     .examples = "zktool import --from keeper1:9181 --to new --ids 1,2,3\n"},
    .run = zk_tool_import};

/* ---- files ---- */

static const command_t check = {
    {.name = "check",
     .arguments = "CONFIG|DATADIR [DATALOGDIR]",
     .purpose = "verify all files, and report whether a server would start",
     .details = "For a subdirectory of an archive, it verifies the files and checks for gaps.\n"
                "Exit code 0: no problems; 1: problems, but a server would start; 2: it would not start.\n"
                "With --for java, 0: nothing is lost; 1: a loss, or an unverified setting; 2: it would not start.\n",
     .options = {ZK_OPTIONS({"--for", "java", "report what ZooKeeper would delete, reject or need", 0},
                            {"--release", "VERSION", "its release, 3.4 to 3.10 (default: 3.9)", 0})},
     .examples = "zktool check conf/zoo.cfg\nzktool check --for java --release 3.8 conf/zoo.cfg\n"},
    .run = zk_tool_check};

static const command_t txnlog = {
    {.name = "txnlog",
     .arguments = "FILE",
     .purpose = "print, repair or truncate a transaction log",
     .details = "Like ZooKeeper's TxnLogToolkit. FILE is not changed: the result is FILE.fixed or FILE.choppedZXID.\n",
     .options = {ZK_OPTIONS({"--dump -d", NULL, "print all records (the default)", 0},
                            {"--recover -r", NULL, "recompute invalid checksums", 0},
                            {"--verbose -v", NULL, "with -r: print all records, not only the repaired ones", 0},
                            {"--yes -y", NULL, "with -r: repair all without asking", 0},
                            {"--chop -c", NULL, "copy the log up to the zxid of -z", 0},
                            {"--zxid -z", "ZXID", "the last transaction that -c keeps", 0},
                            {"--upstream-dates", NULL, "print times as ZooKeeper's toolkit does", 0})},
     .examples = "zktool txnlog data/version-2/log.1\nzktool txnlog -c -z 0x100000005 data/version-2/log.100000001\n",
     .flags = ZK_SYNTAX_ANY_COUNT},
    .run = zk_tool_txnlog,
    .fails_as_upstream = true};

static const command_t snapshot = {
    {.name = "snapshot",
     .arguments = "FILE",
     .purpose = "print the znodes and sessions of a snapshot",
     .details = "Like ZooKeeper's SnapshotFormatter.\n",
     .options = {ZK_OPTIONS({"-d", NULL, "print the data of each znode too", 0},
                            {"--json", NULL, "print the sizes of znodes as JSON, for ncdu", 0})},
     .examples = "zktool snapshot -d data/version-2/snapshot.0\n"},
    .run = zk_tool_snapshot};

static const command_t summary = {
    {.name = "summary",
     .arguments = "FILE STARTNODE MAXDEPTH",
     .purpose = "count the znodes and bytes below each znode of a snapshot",
     .details = "Like ZooKeeper's SnapshotRecursiveSummary. MAXDEPTH levels below STARTNODE are printed, all for 0; "
                "the totals always include all descendants.\n",
     .examples = "zktool summary data/version-2/snapshot.0 / 2\n"},
    .run = zk_tool_summary};

static const command_t compare = {
    {.name = "compare",
     .purpose = "show where two snapshots differ in size",
     .details = "Like ZooKeeper's SnapshotComparer.\n",
     .options = {ZK_OPTIONS({"--left -l", "FILE", "the first snapshot", ZK_OPTION_REQUIRED},
                            {"--right -r", "FILE", "the second snapshot", ZK_OPTION_REQUIRED},
                            {"--bytes -b", "N", "show subtrees that differ by over N bytes", ZK_OPTION_REQUIRED},
                            {"--nodes -n", "N", "show subtrees that differ by over N znodes", ZK_OPTION_REQUIRED},
                            {"--debug -d", NULL, "print every znode that is compared", 0},
                            {"--interactive -i", NULL, "prompt for the next level or subtree", 0})},
     .examples = "zktool compare -l snapshot.100 -r snapshot.200 -b 1000 -n 10\n"},
    .run = zk_tool_compare};

static const command_t cleanup = {
    {.name = "cleanup",
     .arguments = "[DATALOGDIR [SNAPDIR]]",
     .purpose = "remove old snapshots and logs",
     .details = "Like ZooKeeper's PurgeTxnLog; safe while the server runs.\n",
     .options = {ZK_OPTIONS({"-n", "COUNT", "valid snapshots to keep, at least 3", ZK_OPTION_REQUIRED},
                            {"--config", "FILE", "read the directories from this zoo.cfg", 0}),
                 dry_run_option},
     .examples = "zktool cleanup -n 3 --config conf/zoo.cfg\n",
     .usage = "-n COUNT [--dry-run] DATALOGDIR [SNAPDIR]\n-n COUNT [--dry-run] --config FILE\n"},
    .run = zk_tool_cleanup,
    .fails_as_upstream = true,
    .upstream_usage = "Usage:\n"
                      "PurgeTxnLog dataLogDir [snapDir] -n count\n"
                      "\tdataLogDir -- path to the txn log directory\n"
                      "\tsnapDir -- path to the snapshot directory\n"
                      "\tcount -- the number of old snaps/logs you want to keep, value should be greater than or "
                      "equal to 3\n"};

/* ---- certificates ---- */

static const command_t certs_create = {
    {.name = "certs create",
     .arguments = "DIR",
     .purpose = "create TLS certificates",
     .details = "It creates or reuses a CA in DIR, and writes one file for each server and client.\n",
     .options = {ZK_OPTIONS({"--server", "NAME,...", "all hostnames and addresses of one server",
                             ZK_OPTION_REPEATS},
                            {"--client", "NAME", "the name of one client, as used in ACLs", ZK_OPTION_REPEATS},
                            {"--days", "N", "validity in days (default: 730)", 0})},
     .examples = "zktool certs create tls --server zk1,10.0.0.1 --server zk2 --client alice\n"},
    .run = zk_tool_certs_create};

static const command_t certs_check = {
    {.name = "certs check",
     .arguments = "CONFIG",
     .purpose = "check a server's certificates and their expiry dates",
     .examples = "zktool certs check conf/zoo.cfg\n"},
    .run = zk_tool_certs_check};

/* ---- ensembles without a quorum ---- */

static const command_t force_new_ensemble = {
    {.name = "force-new-ensemble",
     .arguments = "CONFIG",
     .purpose = "make the surviving member the only voter",
     .details = "Use it only if a majority of the voters is permanently lost: writes that this member lacks are lost "
                "too. The server must be stopped, and no other member may be reachable. The command shows where the "
                "data ends, and asks for confirmation. It expires all sessions, and keeps a copy of CONFIG.\n",
     .options = {ZK_OPTIONS({"--yes", NULL, "do not ask; required unless standard input is a terminal", 0},
                            ABOVE_OPTION, KEEP_SESSIONS_OPTION)},
     .examples = "zktool force-new-ensemble conf/zoo.cfg\n"},
    .run = zk_tool_force_new_ensemble};

static const command_t readdress = {
    {.name = "readdress",
     .arguments = "CONFIG ID=HOST...",
     .purpose = "change the hosts in a stopped member's server list",
     .details = "Run it with the same arguments on every member. Ids, roles, ports and data do not change. The "
                "previous file is kept.\n",
     .examples = "zktool readdress conf/zoo.cfg 1=new1 2=new2 3=new3\n"},
    .run = zk_tool_readdress};

/* ---- users ---- */

static const command_t add_user = {
    {.name = "add-user",
     .arguments = "FILE USER",
     .purpose = "add a user with a password to a file of known users",
     .details = "FILE is that of enforce.auth.digestUsers; it is created if it is missing. If FILE is -, the line "
                "USER:HASH is only printed, for an ACL or superDigest.\n",
     .options = {ZK_OPTIONS({"--password-file", "FILE", "read the password from this file instead of a prompt",
                             ZK_OPTION_NOT_EMPTY},
                            {"--algorithm", "NAME", "the servers' digestAlg (default: SHA1)", ZK_OPTION_NOT_EMPTY})},
     .examples = "zktool add-user users alice\nzktool add-user - super --password-file password.txt\n"},
    .run = zk_tool_add_user};

/* ---- the program ---- */

static zk_tool_command_fn_t print_help, print_version;

static const command_t help = {{.name = "help",
                                .arguments = "[COMMAND...]",
                                .purpose = "list the commands, or explain one",
                                .examples = "zktool help recover\n"},
                               .run = print_help};

static const command_t version = {{.name = "version",
                                   .aliases = "--version",
                                   .purpose = "print the version",
                                   .examples = "zktool version\n",
                                   .flags = ZK_SYNTAX_ANY_COUNT},
                                  .run = print_version};

static const command_t *const commands[] = {
    &history, &get, &ls, &export, &diff, &undelete,
    &backup, &restore_subtree, &restore_damaged, &recover, &import,
    &check, &txnlog, &snapshot, &summary, &compare, &cleanup, &force_new_ensemble, &readdress,
    &certs_create, &certs_check, &add_user, &help, &version, NULL};

static const zk_syntax_t *syntax_of(int index)
{
    return commands[index] != NULL ? &commands[index]->syntax : NULL;
}

static const zk_syntax_t own_syntax = {
    .name = "zktool",
    .arguments = "COMMAND [ARGUMENT...]",
    .purpose = "examine, repair and restore the data of a server",
    .details = ZK_PROGRAM_COMMON_TASKS "\nExit code 0: success; 1: failure; 2: invalid arguments.\n",
    .examples = "zktool check conf/zoo.cfg\nzktool history --from -2h /app conf/zoo.cfg\n"
                "zktool recover --to new --ids 1,2,3 backup.gz\n",
    .flags = ZK_SYNTAX_KEEPS_UNKNOWN};

static const zk_command_group_t groups[] = {
    {"Check and restore", "check,recover,undelete,restore-subtree,restore-damaged,import", false},
    {"Repair an ensemble", "force-new-ensemble,readdress", false},
    {"Read the history", "history,get,ls,diff,export", false},
    {"Certificates and users", "certs create,certs check,add-user", false},
    {"Logs and snapshots", "txnlog,snapshot,summary,compare,cleanup", false},
    {"Help and version", "help,version", false},
    {"Alternative commands", "backup", true},
    {NULL, NULL, false}};

static const zk_program_t program = {&own_syntax, syntax_of, groups};

/* Print the help of each command whose name is WORD or begins with it; false if there is none. */
static bool print_help_of(const zk_tool_t *tool, const char *word)
{
    size_t length = strlen(word);
    int count = 0;

    for (int i = 0; commands[i] != NULL; i++) {
        const char *name = commands[i]->syntax.name;

        if (strncmp(name, word, length) != 0 || (name[length] != '\0' && name[length] != ' '))
            continue;
        fputs(count++ > 0 ? "\n" : "", tool->out);
        zk_program_print_help(&program, &commands[i]->syntax, tool->out, tool->pool);
    }
    return count > 0;
}

static int print_help(zk_tool_t *tool, const zk_arguments_t *arguments)
{
    if (arguments->count == 0 || !print_help_of(tool, arguments->words[0]))
        zk_program_print_help(&program, &own_syntax, tool->out, tool->pool);
    return ZK_TOOL_OK;
}

static int print_version(zk_tool_t *tool, const zk_arguments_t *arguments)
{
    (void)arguments;
    fprintf(tool->out, "Paddock zktool version %s\n", zk_version());
    return ZK_TOOL_OK;
}

/* End COMMAND, whose arguments were refused. */
static int end_refused(const zk_tool_t *tool, const command_t *command)
{
    if (command->upstream_usage != NULL)
        fputs(command->upstream_usage, tool->out);
    return command->fails_as_upstream ? ZK_TOOL_FAILED : ZK_TOOL_INVALID;
}

int zk_tool_refuse(const zk_tool_t *tool, const zk_arguments_t *arguments, const char *format, ...)
{
    char why[ZK_NOTE_BYTES];
    va_list values;

    va_start(values, format);
    vsnprintf(why, sizeof(why), format, values);
    va_end(values);
    zk_program_refuse(&program, arguments->syntax, why, tool->err, tool->pool);
    return end_refused(tool, (const command_t *)(const void *)arguments->syntax); /* its first member */
}

static int run(zk_tool_t *tool, const command_t *command, int argc, const char *const *argv)
{
    zk_arguments_t arguments;

    if (!zk_program_parse(&arguments, &program, &command->syntax, argc, argv, tool->out, tool->err, tool->pool))
        return arguments.wants_help ? ZK_TOOL_OK : end_refused(tool, command);
    return command->run(tool, &arguments);
}

int zk_tool_run(zk_tool_t *tool, int argc, const char *const *argv)
{
    zk_arguments_t arguments;
    zk_note_t note = {""};
    int taken = 0;
    int index;

    if (zk_program_describe(&program, argc, argv, tool->out, tool->pool))
        return ZK_TOOL_OK;
    if (argc < 2) {
        zk_program_print_help(&program, &own_syntax, tool->err, tool->pool);
        return ZK_TOOL_INVALID;
    }
    index = zk_program_find(&program, argc - 1, argv + 1, &taken, tool->pool, &note);
    if (index >= 0)
        return run(tool, commands[index], argc - 1 - taken, argv + 1 + taken);
    if (zk_arguments_parse(&arguments, &own_syntax, argc - 1, argv + 1, tool->pool, NULL) && arguments.wants_help) {
        if (argv[1][0] == '-')
            return print_help(tool, &arguments);
        if (print_help_of(tool, argv[1])) /* certs --help */
            return ZK_TOOL_OK;
    }
    zk_program_refuse(&program, &own_syntax, note.text, tool->err, tool->pool);
    return ZK_TOOL_INVALID;
}
