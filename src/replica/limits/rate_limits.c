/* rate_limits.c -- slows down clients whose address or identity has used up its rate.
 *
 * Each identity that a rule is for has an account, which all of its connections share; the address is an identity too.
 * An account is the time up to which its rate is used.  A request is handled if that time is past, and moves it on, as
 * its answer does later.  Of time that was not used, one second is kept.
 *
 * Any other request waits in inbox.c, and its client in the queue of the account, where clients get one request
 * each in turn.  A client with several accounts pays one after the other, so it cannot lose its turn at one while it
 * waits for the next.
 *
 * A slowed client must not take the server for dead.  Its pings may be behind more requests than are held, and a client
 * that keeps sending makes none.  So any activity gets a ping response; clients do not count those.
 *
 * Invariants
 *   1. A client is slowed exactly while it is in the queue of its account number `paid`.
 *   2. An account is in the list `busy` while its queue is not empty, and in `unused` while it has no client.  It
 *      outlives its clients, since they would get a new second by connecting again. */
#include "replica/limits/rate_limits.h"

#include "auth/rate_rule.h"
#include "replica/actions.h"
#include "replica/log_messages.h"
#include "replica/replica_internal.h"
#include "replica/requests/inbox.h"
#include "replica/requests/reply.h"
#include "replica/sessions/hold.h"

#define MS_NS INT64_C(1000000)
#define SECOND_NS (1000 * MS_NS)
#define DEBT_NS_MAX (3600 * SECOND_NS)
#define UNUSED_BYTES_MAX ((size_t)1024 * 1024)

enum {
    TURNS_PER_STEP = 128,
    PING_ANSWER_BYTES = 16,
    PINGS_PER_TIMEOUT = 8, /* kazoo waits for less than a third of it */
    LOG_MS = 60 * 1000     /* between two lines about one account */
};

/* The head of a circular list, or the first member of what is in it. */
typedef struct rate_link {
    struct rate_link *prev, *next;
} rate_link_t;

typedef struct rate_account {
    rate_link_t link;
    rate_link_t queue;
    int64_t used_until_ns[ZK_RATE_MEASURES];
    int64_t next_log_ms;
    int32_t rule;
    int32_t clients;
    size_t key_size;
    char key[]; /* SCHEME:ID */
} rate_account_t;

typedef struct zk_rate_client {
    rate_link_t link;
    zk_replica_client_t *client;
    rate_account_t **accounts;
    int32_t count;
    int32_t identities; /* of the client, that were looked at; further ones are added at the end */
    int32_t paid;       /* accounts that have counted its next request */
    int64_t bytes;      /* of that request */
} rate_client_t;

struct zk_rate_limits {
    zk_map_str_t accounts;
    rate_link_t busy;
    rate_link_t spent;  /* of these, during give_turns */
    rate_link_t unused; /* the oldest first */
    size_t unused_bytes;
    int64_t due_ms; /* of the next tick */
    zk_rate_figures_t figures[]; /* by rule */
};

/* ---- lists ---- */

static void make_empty(rate_link_t *list)
{
    list->prev = list->next = list;
}

/* What follows LINK in LIST; NULL: nothing. */
static void *after(rate_link_t *list, const rate_link_t *link)
{
    return link->next != list ? link->next : NULL;
}

static void *first_of(rate_link_t *list)
{
    return after(list, list);
}

static void append(rate_link_t *list, rate_link_t *link)
{
    link->prev = list->prev;
    link->next = list;
    list->prev->next = link;
    list->prev = link;
}

static void take_out(const rate_link_t *link)
{
    link->prev->next = link->next;
    link->next->prev = link->prev;
}

/* ---- accounts ---- */

zk_rate_limits_t *zk_rate_limits_create(const zk_replica_options_t *options)
{
    zk_rate_limits_t *limits =
        zk_calloc(1, sizeof(*limits) + (size_t)options->rate_rules_count * sizeof(limits->figures[0]));

    limits->accounts = ZK_MAP_STR_INIT;
    make_empty(&limits->busy);
    make_empty(&limits->spent);
    make_empty(&limits->unused);
    limits->due_ms = INT64_MAX;
    for (int32_t i = 0; i < options->rate_rules_count; i++)
        limits->figures[i].name = options->rate_rules[i].name;
    return limits;
}

/* The table has a copy of the key. */
static size_t bytes_of(const rate_account_t *account)
{
    return sizeof(*account) + sizeof(zk_map_str_entry_t) + 2 * account->key_size;
}

/* Free the oldest unused accounts until the others take at most BYTES. */
static void free_unused(zk_rate_limits_t *limits, size_t bytes)
{
    rate_account_t *account = first_of(&limits->unused);

    while (account != NULL && limits->unused_bytes > bytes) {
        rate_account_t *next = after(&limits->unused, &account->link);

        take_out(&account->link);
        limits->unused_bytes -= bytes_of(account);
        zk_map_str_remove(&limits->accounts, zk_str_n(account->key, account->key_size));
        zk_free(account);
        account = next;
    }
}

void zk_rate_limits_destroy(zk_rate_limits_t *limits)
{
    free_unused(limits, 0);
    zk_map_str_free(&limits->accounts);
    zk_free(limits);
}

/* The account of IDENTITY, for which RULE is, with one more client. */
static rate_account_t *use_account(zk_rate_limits_t *limits, const zk_id_t *identity, int32_t rule)
{
    size_t scheme = zk_str_size(identity->scheme), size = scheme + 1 + zk_str_size(identity->id);
    rate_account_t *made = zk_calloc(1, sizeof(*made) + size), *account;

    memcpy(made->key, identity->scheme.data, scheme);
    made->key[scheme] = ':';
    if (identity->id.length > 0)
        memcpy(made->key + scheme + 1, identity->id.data, zk_str_size(identity->id));
    account = zk_map_str_get(&limits->accounts, zk_str_n(made->key, size));
    if (account == NULL) {
        make_empty(&made->queue);
        made->used_until_ns[ZK_RATE_REQUESTS] = made->used_until_ns[ZK_RATE_BYTES] = made->next_log_ms = INT64_MIN;
        made->rule = rule;
        made->clients = 1;
        made->key_size = size;
        zk_map_str_set(&limits->accounts, zk_str_n(made->key, size), made);
        return made;
    }
    zk_free(made);
    if (account->clients++ == 0) {
        take_out(&account->link);
        limits->unused_bytes -= bytes_of(account);
    }
    return account;
}

/* Give CLIENT the accounts of the identities that it has got since its last request. */
static rate_client_t *with_accounts(zk_replica_t *replica, zk_replica_client_t *client)
{
    const zk_replica_options_t *options = &replica->options;
    rate_client_t *rate = client->rate;

    if (rate == NULL) {
        rate = client->rate = zk_calloc(1, sizeof(*rate));
        rate->client = client;
    }
    while (rate->identities < zk_identities_count(client->identities)) {
        zk_id_t identity = zk_identities_at(client->identities, rate->identities++);
        int32_t rule = zk_rate_rule_find(options->rate_rules, options->rate_rules_count, &identity);

        if (rule < 0 || (options->rate_rules[rule].per_second[ZK_RATE_REQUESTS] == 0 &&
                         options->rate_rules[rule].per_second[ZK_RATE_BYTES] == 0))
            continue;
        rate->accounts = zk_realloc(rate->accounts, ((size_t)rate->count + 1) * sizeof(rate_account_t *));
        rate->accounts[rate->count++] = use_account(replica->rate_limits, &identity, rule);
    }
    return rate;
}

static void charge(const zk_replica_t *replica, rate_account_t *account, zk_rate_measure_t measure, int64_t amount)
{
    int64_t per_second = replica->options.rate_rules[account->rule].per_second[measure];
    int64_t now_ns = replica->mono_ms * MS_NS, until_ns = account->used_until_ns[measure];

    if (per_second == 0)
        return;
    until_ns = (until_ns > now_ns - SECOND_NS ? until_ns : now_ns - SECOND_NS) +
               (amount * SECOND_NS + per_second - 1) / per_second;
    account->used_until_ns[measure] = until_ns < now_ns + DEBT_NS_MAX ? until_ns : now_ns + DEBT_NS_MAX;
}

/* From when on ACCOUNT allows a request. */
static int64_t free_ms(const rate_account_t *account)
{
    const int64_t *until_ns = account->used_until_ns;

    return (until_ns[ZK_RATE_REQUESTS] > until_ns[ZK_RATE_BYTES] ? until_ns[ZK_RATE_REQUESTS]
                                                                 : until_ns[ZK_RATE_BYTES]) / MS_NS + 1;
}

/* Count the next request of RATE in its next account. */
static void pay(const zk_replica_t *replica, rate_client_t *rate)
{
    rate_account_t *account = rate->accounts[rate->paid++];

    charge(replica, account, ZK_RATE_REQUESTS, 1);
    charge(replica, account, ZK_RATE_BYTES, rate->bytes);
}

void zk_rate_limits_answered(zk_replica_t *replica, zk_replica_client_t *client, int64_t bytes)
{
    if (bytes <= PING_ANSWER_BYTES) /* else those to many waiting clients could take all of a rate, for ever */
        return;
    for (int32_t i = 0; i < client->rate->count; i++)
        charge(replica, client->rate->accounts[i], ZK_RATE_BYTES, bytes);
}

/* ---- waiting ---- */

static void tick_by(zk_rate_limits_t *limits, int64_t mono_ms)
{
    if (mono_ms < limits->due_ms)
        limits->due_ms = mono_ms;
}

static void log_slowed(zk_replica_t *replica, rate_account_t *account, const zk_replica_client_t *client)
{
    const zk_rate_rule_t *rule = &replica->options.rate_rules[account->rule];
    size_t scheme = zk_str_size(rule->who.scheme);
    zk_id_t identity = {rule->who.scheme, zk_str_n(account->key + scheme + 1, account->key_size - scheme - 1)};

    if (zk_log_message_slowed(replica, client, &identity, rule->name))
        account->next_log_ms = replica->mono_ms + LOG_MS;
}

static void begin_wait(zk_replica_t *replica, rate_client_t *rate)
{
    zk_rate_limits_t *limits = replica->rate_limits;
    rate_account_t *account = rate->accounts[rate->paid];

    if (first_of(&account->queue) == NULL)
        append(&limits->busy, &account->link);
    append(&account->queue, &rate->link);
    rate->client->is_slowed = true;
    limits->figures[account->rule].slowed++;
    limits->figures[account->rule].waits++;
    tick_by(limits, free_ms(account));
    if (replica->mono_ms >= account->next_log_ms)
        log_slowed(replica, account, rate->client);
}

static void end_wait(zk_rate_limits_t *limits, rate_client_t *rate)
{
    rate_account_t *account = rate->accounts[rate->paid];

    take_out(&rate->link);
    if (first_of(&account->queue) == NULL)
        take_out(&account->link);
    rate->client->is_slowed = false;
    limits->figures[account->rule].slowed--;
}

/* Without these a client could not keep its session, prove who it is, or leave. */
static bool is_free(zk_str_t frame)
{
    int32_t type = (int32_t)zk_get_u32(frame.data + 4);

    return type == ZK_OP_PING || type == ZK_OP_AUTH || type == ZK_OP_SASL || type == ZK_OP_CLOSE_SESSION;
}

bool zk_rate_limits_admit(zk_replica_t *replica, zk_replica_client_t *client, zk_str_t frame)
{
    rate_client_t *rate;

    if (is_free(frame) || client->session == NULL || client->session->closing)
        return true;
    rate = with_accounts(replica, client);
    rate->bytes = frame.length;
    while (rate->paid < rate->count) {
        rate_account_t *account = rate->accounts[rate->paid];

        if (first_of(&account->queue) != NULL || replica->mono_ms < free_ms(account)) {
            begin_wait(replica, rate);
            return false;
        }
        pay(replica, rate);
    }
    rate->paid = 0;
    return true;
}

void zk_rate_limits_forget(zk_replica_t *replica, zk_replica_client_t *client)
{
    zk_rate_limits_t *limits = replica->rate_limits;
    rate_client_t *rate = client->rate;

    if (rate == NULL)
        return;
    if (client->is_slowed)
        end_wait(limits, rate);
    for (int32_t i = 0; i < rate->count; i++)
        if (--rate->accounts[i]->clients == 0) {
            append(&limits->unused, &rate->accounts[i]->link);
            limits->unused_bytes += bytes_of(rate->accounts[i]);
        }
    free_unused(limits, UNUSED_BYTES_MAX);
    zk_free(rate->accounts);
    zk_free(rate);
    client->rate = NULL;
}

/* ---- going on ---- */

void zk_rate_limits_keep_connected(zk_replica_t *replica, zk_replica_client_t *client)
{
    if (replica->mono_ms - client->answered_ms >= client->timeout_ms / PINGS_PER_TIMEOUT &&
        client->state == ZK_REPLICA_CLIENT_ESTABLISHED && client->session != NULL && !client->session->closing &&
        !zk_hold_takes(replica, client))
        zk_reply_plain(replica, client, ZK_XID_PING, 0, ZK_CODE_OK);
}

/* Give turns to the busy accounts, one after the other.  A request may take any of them out of the list, so those that
 * are spent are set aside, instead of being stepped over. */
static void give_turns(zk_replica_t *replica)
{
    zk_rate_limits_t *limits = replica->rate_limits;
    rate_account_t *account;
    int turns = 0;

    while ((account = first_of(&limits->busy)) != NULL && turns < TURNS_PER_STEP && !zk_actions_are_full(replica)) {
        rate_client_t *rate = first_of(&account->queue);
        bool is_spent = replica->mono_ms < free_ms(account);

        take_out(&account->link);
        append(is_spent ? &limits->spent : &limits->busy, &account->link);
        if (is_spent)
            continue;
        end_wait(limits, rate);
        pay(replica, rate);
        zk_inbox_wake(replica, rate->client);
        zk_inbox_run(replica);
        turns++;
    }
    while ((account = first_of(&limits->spent)) != NULL) {
        take_out(&account->link);
        append(&limits->busy, &account->link);
    }
}

void zk_rate_limits_tick(zk_replica_t *replica)
{
    zk_rate_limits_t *limits = replica->rate_limits;

    if (replica->mono_ms < limits->due_ms)
        return;
    give_turns(replica);
    limits->due_ms = INT64_MAX;
    for (rate_account_t *account = first_of(&limits->busy); account != NULL;
         account = after(&limits->busy, &account->link))
        tick_by(limits, free_ms(account));
}

int64_t zk_rate_limits_wait_ms(const zk_replica_t *replica, int64_t mono_ms)
{
    int64_t due_ms = replica->rate_limits->due_ms;

    return due_ms == INT64_MAX ? INT64_MAX : due_ms > mono_ms ? due_ms - mono_ms : 0;
}

const zk_rate_figures_t *zk_replica_rate_figures(const zk_replica_t *replica, int32_t *count)
{
    *count = replica->options.rate_rules_count;
    return replica->rate_limits->figures;
}

void zk_replica_set_rate_rules(zk_replica_t *replica, const zk_rate_rule_t *rules, int32_t count)
{
    zk_rate_limits_t *old = replica->rate_limits;
    int32_t old_count = replica->options.rate_rules_count;
    zk_replica_client_t *client;
    uint32_t slot = 0;

    while ((client = zk_replica_client_next(replica, &slot)) != NULL) {
        bool was_slowed = client->is_slowed;

        zk_rate_limits_forget(replica, client);
        if (was_slowed)
            zk_inbox_wake(replica, client);
    }
    replica->options.rate_rules = rules;
    replica->options.rate_rules_count = count;
    replica->rate_limits = zk_rate_limits_create(&replica->options);
    for (int32_t i = 0; i < count; i++)
        for (int32_t k = 0; k < old_count; k++)
            if (strcmp(rules[i].name, old->figures[k].name) == 0)
                replica->rate_limits->figures[i].waits = old->figures[k].waits;
    zk_rate_limits_destroy(old);
}
