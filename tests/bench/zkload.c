/* zkload.c -- measures any server of the ZooKeeper client protocol under load.
 *
 * It opens connections to the given servers, sends operations, and prints operations per second, latency percentiles
 * and errors.  It knows nothing of the server but the protocol, so two servers are compared by running it against each
 * in turn.  What the machine allows at most is measured by --limit, a server without a tree and a log that zkload can
 * load like any other, and by --fsync for the disk.
 *
 * Linux only.  Build: cc -O2 -pthread -o zkload tests/bench/[a-z]*.c -lssl -lcrypto */
#define _GNU_SOURCE
#include <errno.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "ceiling.h"
#include "channel.h"
#include "limits.h"
#include "load.h"
#include "session.h"
#include "shapes.h"

static const char *const usage_text =
    "usage: zkload --servers HOST:PORT[,HOST:PORT...] [OPTION...]\n"
    "  --mix get=9,set=1      shares of get, set, create, churn, exists, ls (default get=1)\n"
    "  --shape NAME           instead of a mix: herd, registry, storm, lock or multi, of --conns sessions\n"
    "  --conns 32             connections, over all servers in turn\n"
    "  --window 16            requests under way on each\n"
    "  --rate N               operations per second; latency counts from when each is due "
    "(default: no limit)\n"
    "  --threads 1            threads of zkload\n"
    "  --size 128             bytes of data\n"
    "  --keys 1000            znodes used, created below --root first\n"
    "  --filled N             use the znodes of an earlier --fill N instead\n"
    "  --root /zkload         parent of all znodes\n"
    "  --seconds 10           measured time, after --warmup 2\n"
    "  --until-eof            end the measured time early when standard input is closed\n"
    "  --reconnect            replace lost connections\n"
    "  --announce             print \"measuring\" when the measured time begins\n"
    "  --timeline MS          answers and longest latency for each MS milliseconds; with --json\n"
    "  --watch PID            processor time of each thread of the server PID, or of several; with --json\n"
    "  --seed 1               of the order of operations\n"
    "  --json                 one line of JSON\n"
    "  --tls FILE --authority FILE   use TLS: our certificate with its key, and the certificates "
    "to trust\n"
    "  --auth USER:PASSWORD   authenticate with the scheme digest\n"
    "other modes:\n"
    "  --fill N               create N znodes, 1000 to a parent, and end\n"
    "  --fill N --flat        create N znodes below --root, and end\n"
    "  --fill N --update      set the data of each znode of an earlier --fill N, and end\n"
    "  --idle N               open N sessions, and keep them for --seconds\n"
    "  --limit PORT           serve PORT without a tree and a log: values of --size, lists of --keys\n"
    "  --fsync FOLDER         measure appends with fdatasync, --seconds for each size\n";

const char *const kind_names[KINDS] = {"get", "set", "create", "churn", "exists", "ls"};

/* What to do instead of a mix. */
typedef struct modes {
    const shape_t *shape;
    long fill;
    int idle, limit;
    bool is_flat, is_json;
    const char *fsync_folder, *tls, *authority;
} modes_t;

static void refuse(const char *what, const char *value)
{
    fprintf(stderr, "zkload: %s '%s'\n%s", what, value, usage_text);
    exit(2);
}

static double number(const char *name, const char *value, double least)
{
    char *end;
    double result = strtod(value, &end);

    if (end == value || *end != '\0' || result < least)
        refuse(name, value);
    return result;
}

static void parse_servers(options_t *options, char *list)
{
    char *rest = list;

    for (char *one; (one = strsep(&rest, ",")) != NULL;) {
        char *colon = strrchr(one, ':');
        if (colon == NULL || options->servers_count == SERVERS_MAX)
            refuse("bad --servers", one);
        *colon = '\0';
        struct hostent *host = gethostbyname(one);
        if (host == NULL || host->h_addrtype != AF_INET)
            refuse("no IPv4 address of", one);
        struct sockaddr_in *server = &options->servers[options->servers_count++];
        server->sin_family = AF_INET;
        server->sin_port = htons((uint16_t)number("bad port", colon + 1, 1));
        memcpy(&server->sin_addr, host->h_addr_list[0], sizeof server->sin_addr);
    }
}

static void parse_mix(options_t *options, char *list)
{
    char *rest = list;

    memset(options->weights, 0, sizeof options->weights);
    for (char *one; (one = strsep(&rest, ",")) != NULL;) {
        char *equals = strchr(one, '=');
        int kind = 0;
        if (equals == NULL)
            refuse("bad --mix", one);
        *equals = '\0';
        while (kind < KINDS && strcmp(one, kind_names[kind]) != 0)
            kind++;
        if (kind == KINDS)
            refuse("unknown operation", one);
        options->weights[kind] = (int)number("bad share", equals + 1, 0);
    }
}

static void parse_watch(options_t *options, const char *pid)
{
    if (options->watched_count == SERVERS_MAX)
        refuse("too many of", "--watch");
    options->watched[options->watched_count++] = (int)number("--watch", pid, 1);
}

static void parse_shape(modes_t *modes, const char *name)
{
    modes->shape = shapes_find(name);
    if (modes->shape == NULL)
        refuse("unknown shape", name);
}

static bool parse_flag(options_t *options, modes_t *modes, const char *name)
{
    if (strcmp(name, "--json") == 0)
        modes->is_json = true;
    else if (strcmp(name, "--flat") == 0)
        modes->is_flat = true;
    else if (strcmp(name, "--announce") == 0)
        options->announces = true;
    else if (strcmp(name, "--until-eof") == 0)
        options->follows_input = true;
    else if (strcmp(name, "--update") == 0)
        options->updates = true;
    else if (strcmp(name, "--reconnect") == 0)
        options->reconnect = true;
    else
        return false;
    return true;
}

static void parse_value(options_t *options, modes_t *modes, const char *name, char *value)
{
    struct {
        const char *name;
        int *to, least;
    } const integers[] = {{"--conns", &options->conns, 1},      {"--threads", &options->threads, 1},
                          {"--window", &options->window, 1},    {"--size", &options->size, 0},
                          {"--timeline", &options->slot_ms, 1}, {"--idle", &modes->idle, 1},
                          {"--limit", &modes->limit, 1}};
    struct {
        const char *name, **to;
    } const texts[] = {{"--root", &options->root},
                       {"--auth", &options->credential},
                       {"--fsync", &modes->fsync_folder},
                       {"--tls", &modes->tls},
                       {"--authority", &modes->authority}};

    for (size_t i = 0; i < sizeof integers / sizeof *integers; i++)
        if (strcmp(name, integers[i].name) == 0) {
            *integers[i].to = (int)number(name, value, integers[i].least);
            return;
        }
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++)
        if (strcmp(name, texts[i].name) == 0) {
            *texts[i].to = value;
            return;
        }
    if (strcmp(name, "--servers") == 0)
        parse_servers(options, value);
    else if (strcmp(name, "--mix") == 0)
        parse_mix(options, value);
    else if (strcmp(name, "--shape") == 0)
        parse_shape(modes, value);
    else if (strcmp(name, "--watch") == 0)
        parse_watch(options, value);
    else if (strcmp(name, "--keys") == 0)
        options->keys = (long)number(name, value, 1);
    else if (strcmp(name, "--filled") == 0)
        options->filled = (long)number(name, value, 1);
    else if (strcmp(name, "--fill") == 0)
        modes->fill = (long)number(name, value, 1);
    else if (strcmp(name, "--seconds") == 0)
        options->seconds = number(name, value, 0);
    else if (strcmp(name, "--warmup") == 0)
        options->warmup = number(name, value, 0);
    else if (strcmp(name, "--rate") == 0)
        options->rate = number(name, value, 0);
    else if (strcmp(name, "--seed") == 0)
        options->seed = (uint64_t)number(name, value, 0);
    else
        refuse("unknown option", name);
}

static void parse(options_t *options, modes_t *modes, int argc, char **argv)
{
    for (int i = 1; i < argc; i++) {
        if (strcmp(argv[i], "--help") == 0) {
            fputs(usage_text, stdout);
            exit(0);
        }
        if (parse_flag(options, modes, argv[i]))
            continue;
        if (i + 1 == argc)
            refuse("no value of", argv[i]);
        parse_value(options, modes, argv[i], argv[i + 1]);
        i++;
    }
    if (options->servers_count == 0 && modes->limit == 0 && modes->fsync_folder == NULL)
        refuse("missing", "--servers");
    if (options->updates && modes->fill == 0)
        refuse("needs --fill:", "--update");
    if (options->follows_input && modes->shape != NULL)
        refuse("cannot be used with --shape:", "--until-eof");
    if (strlen(options->root) > ROOT_BYTES_MAX)
        refuse("more than 120 bytes in", "--root");
    if (options->credential != NULL && strlen(options->credential) > CREDENTIAL_BYTES_MAX)
        refuse("more than 256 bytes in", "--auth");
    if (options->credential != NULL && (options->reconnect || modes->shape != NULL))
        refuse("cannot be used with --reconnect or --shape:", "--auth");
    if ((modes->tls == NULL) != (modes->authority == NULL))
        refuse("missing", modes->tls == NULL ? "--tls" : "--authority");
    if (options->reconnect && modes->tls != NULL)
        refuse("cannot be used with --tls:", "--reconnect");
    if (modes->shape != NULL &&
        (modes->tls != NULL || options->reconnect || options->rate > 0 || options->slot_ms > 0 || options->threads > 1))
        refuse("cannot be used with --tls, --reconnect, --rate, --timeline or --threads:", "--shape");
}

static uint8_t *new_data(int size)
{
    uint8_t *data = malloc((size_t)size + 1);

    if (data == NULL)
        die("malloc");
    for (int i = 0; i < size; i++)
        data[i] = (uint8_t)('a' + i % 26);
    return data;
}

static void keep_sessions(const options_t *options, int count)
{
    uint64_t began = now_ns();

    for (int i = 0; i < count; i++)
        session_open(&options->servers[i % options->servers_count], options);
    printf("%d sessions open in %.2f s\n", count, (double)(now_ns() - began) / (double)SECOND_NS);
    fflush(stdout);
    usleep((useconds_t)(options->seconds * 1e6));
}

static int fill(const options_t *options, int fd, const modes_t *modes)
{
    long total = modes->is_flat ? modes->fill : fill_total(modes->fill);
    uint64_t began = now_ns();
    long refused = session_create_all(fd, options, total, options->window,
                                      modes->is_flat ? key_path : fill_path);
    double seconds = (double)(now_ns() - began) / (double)SECOND_NS;

    printf("filled %ld nodes of %d bytes in %.2f s: %.0f creates/s, %ld errors\n", total,
           options->size, seconds, (double)total / seconds, refused);
    return refused != 0;
}

static void print_json(const options_t *options, const result_t *result)
{
    const latencies_t *all = &result->all;

    printf("{\"ops_per_s\":%.0f,\"answered\":%llu,\"errors\":%llu,\"first_error\":%d,\"lost\":%llu,"
           "\"p50_us\":%llu,"
           "\"p99_us\":%llu,"
           "\"p999_us\":%llu,\"max_us\":%llu,\"conns\":%d,\"window\":%d,\"size\":%d,\"longest_gap_"
           "us\":%llu,"
           "\"started\":%.6f",
           (double)all->count / result->seconds, (unsigned long long)all->count,
           (unsigned long long)result->errors, result->first_error,
           (unsigned long long)result->lost, (unsigned long long)latencies_percentile(all, 50),
           (unsigned long long)latencies_percentile(all, 99),
           (unsigned long long)latencies_percentile(all, 99.9), (unsigned long long)all->max_us,
           options->conns, options->window, options->size,
           (unsigned long long)(result->longest_gap_ns / 1000),
           (double)result->started_ns / (double)SECOND_NS);
    if (result->slots != NULL) {
        printf(",\"timeline\":[");
        for (size_t i = 0; i < result->slots_count; i++)
            printf("%s[%llu,%llu]", i > 0 ? "," : "", (unsigned long long)result->slots[i].answered,
                   (unsigned long long)result->slots[i].max_us);
        printf("]");
    }
    if (options->watched_count > 0) {
        printf(",\"own_ns\":%llu,\"threads\":", (unsigned long long)result->used.own_ns);
        usage_print(&result->used);
        printf(",\"switches\":%llu", (unsigned long long)usage_switches(&result->used));
    }
    printf("}\n");
}

static void print_text(const result_t *result)
{
    const latencies_t *all = &result->all;

    printf("%.0f ops/s  p50 %llu us  p99 %llu us  p99.9 %llu us  max %llu us  errors %llu\n",
           (double)all->count / result->seconds, (unsigned long long)latencies_percentile(all, 50),
           (unsigned long long)latencies_percentile(all, 99),
           (unsigned long long)latencies_percentile(all, 99.9), (unsigned long long)all->max_us,
           (unsigned long long)result->errors);
    if (result->errors > 0)
        printf("  first error code %d\n", result->first_error);
    for (int kind = 0; kind < KINDS; kind++)
        if (result->kinds[kind].count > 0)
            printf("  %-7s %9.0f /s  p50 %llu us  p99 %llu us\n", kind_names[kind],
                   (double)result->kinds[kind].count / result->seconds,
                   (unsigned long long)latencies_percentile(&result->kinds[kind], 50),
                   (unsigned long long)latencies_percentile(&result->kinds[kind], 99));
}

static int measure(const options_t *options, int fd, const modes_t *modes)
{
    static result_t result;

    if (modes->shape != NULL) {
        shapes_run(modes->shape, options, fd, &result);
    } else {
        if (options->filled == 0)
            session_create_all(fd, options, options->keys, 256, key_path);
        load_run(options, &result);
    }
    if (modes->is_json)
        print_json(options, &result);
    else
        print_text(&result);
    return result.errors != 0;
}

static void allow_many_sockets(void)
{
    struct rlimit limit;

    if (getrlimit(RLIMIT_NOFILE, &limit) == 0) {
        limit.rlim_cur = limit.rlim_max;
        setrlimit(RLIMIT_NOFILE, &limit);
    }
}

static bool root_path(char *path, const options_t *options, long position)
{
    (void)position;
    snprintf(path, PATH_BYTES_MAX, "%s", options->root);
    return false;
}

int main(int argc, char **argv)
{
    options_t options = {.conns = 32,
                         .threads = 1,
                         .window = 16,
                         .size = 128,
                         .timeout_ms = 30000,
                         .keys = 1000,
                         .weights = {[KIND_GET] = 1},
                         .seconds = 10,
                         .warmup = 2,
                         .seed = 1,
                         .root = "/zkload"};
    modes_t modes = {0};

    parse(&options, &modes, argc, argv);
    options.data = new_data(options.size);
    allow_many_sockets();
    if (modes.limit > 0)
        ceiling_serve(&options, modes.limit);
    if (modes.fsync_folder != NULL) {
        limits_measure_disk(&options, modes.fsync_folder);
        return 0;
    }
    if (modes.tls != NULL)
        channel_use_tls(modes.tls, modes.authority);
    if (modes.idle > 0) {
        keep_sessions(&options, modes.idle);
        return 0;
    }
    int fd = session_open(&options.servers[0], &options);
    session_create_all(fd, &options, 1, 1, root_path);
    return modes.fill > 0 ? fill(&options, fd, &modes) : measure(&options, fd, &modes);
}
