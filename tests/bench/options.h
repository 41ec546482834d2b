/* options.h -- what the command line of zkload says. */
#ifndef ZK_BENCH_OPTIONS_H
#define ZK_BENCH_OPTIONS_H

#include <netinet/in.h>
#include <stdbool.h>
#include <stdint.h>

/* The kinds of operations; a churn is the create of an ephemeral znode, and then its delete. */
enum { KIND_GET, KIND_SET, KIND_CREATE, KIND_CHURN, KIND_EXISTS, KIND_LS, KINDS };
extern const char *const kind_names[KINDS];

enum { SERVERS_MAX = 16, CREDENTIAL_BYTES_MAX = 256 };
typedef struct options {
    struct sockaddr_in servers[SERVERS_MAX];
    int servers_count;
    int conns, threads, window, size, timeout_ms;
    long keys;              /* znodes directly below ROOT that operations use */
    long filled;            /* instead of these: the znodes of an earlier --fill of so many */
    int weights[KINDS];     /* of the mix */
    double seconds, warmup; /* measured time, and the time before it */
    double rate;    /* operations per second of all connections; 0: as fast as answers come */
    int slot_ms;    /* length of one slot of the timeline; 0: none */
    bool reconnect; /* replace lost connections, at the next server */
    bool announces; /* print a line when the measured time begins */
    bool follows_input; /* the measured time ends early when standard input is closed */
    bool updates;       /* --fill sets the data of existing znodes */
    int watched[SERVERS_MAX]; /* processes whose threads are measured */
    int watched_count;
    uint64_t seed;
    const char *root;
    const char *credential; /* USER:PASSWORD for the scheme digest, or NULL */
    const uint8_t *data; /* SIZE bytes */
} options_t;

#endif
