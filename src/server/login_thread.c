/* login_thread.c -- lets clients log in by SASL, away from the main thread where that takes long.
 *
 * A login belongs to the connection until that is closed, complete or not, because a second one is refused.
 * While the thread works on a token of it the main thread leaves it alone: a client that goes away meanwhile
 * is noted, and its login ends with the answer. */
#include "server/login_thread.h"

#include <string.h>
#include <apr_strings.h>

#include "base/budget.h"
#include "base/log.h"
#include "base/map.h"
#include "base/plat.h"

/* At least what a token costs beside its own length. */
enum { TOKEN_BYTES = 1024, WARNING_MS = 60000 };

typedef struct client_login {
    uint64_t client;
    zk_sasl_accept_t *accept;
    bool is_busy; /* the thread has a token of it */
    bool is_gone;
} client_login_t;

/* A token on its way to the thread, and then the answer on its way back. */
typedef struct login_job {
    zk_login_answer_t answer; /* first, so that its address is the job's */
    client_login_t *login;
    apr_pool_t *pool; /* of the job and its texts */
    zk_str_t token;
} login_job_t;

struct zk_login_thread {
    const zk_sasl_acceptor_t *acceptor;
    const zk_sasl_rules_t *rules;
    zk_map64_t logins; /* by client */
    zk_worker_t worker;
    size_t bytes;     /* of the tokens in its queues */
    size_t bytes_max; /* a client whose token exceeds it is disconnected, and comes again */
    int64_t next_warning_ms;
};

/* ---- one step, in either thread ---- */

static zk_str_t copy_token(zk_str_t token, apr_pool_t *pool)
{
    if (zk_str_is_null(token))
        return token;
    return zk_str_n(apr_pstrmemdup(pool, token.length > 0 ? token.data : "", zk_str_size(token)),
                    zk_str_size(token));
}

/* Answer the token of JOB. */
static void step(const zk_login_thread_t *thread, login_job_t *job)
{
    zk_login_answer_t *answer = &job->answer;
    const char *name;
    zk_note_t note = {""};
    apr_status_t rv = zk_sasl_accept_step(job->login->accept, job->token, &answer->token, &note);

    answer->token = copy_token(answer->token, job->pool);
    name = rv == APR_SUCCESS ? zk_sasl_accept_name(job->login->accept) : NULL;
    if (name != NULL && thread->rules != NULL)
        rv = zk_sasl_rules_apply(thread->rules, &answer->identity, name, job->pool, &note);
    else if (name != NULL)
        answer->identity = apr_pstrdup(job->pool, name);
    if (rv != APR_SUCCESS) {
        answer->identity = NULL;
        answer->why = apr_pstrdup(job->pool, note.text);
    }
}

static void run(void *baton)
{
    zk_login_thread_t *thread = baton;
    login_job_t *job;

    while ((job = zk_worker_wait_job(&thread->worker)) != NULL) {
        step(thread, job);
        zk_worker_reply(&thread->worker, job);
    }
}

/* ---- the main thread ---- */

static void free_login(client_login_t *login)
{
    zk_sasl_accept_end(login->accept);
    zk_free(login);
}

/* Free a job whose answer nobody gets, and its login if the client is gone. */
static void drop_job(void *result)
{
    login_job_t *job = result;

    if (job->login->is_gone)
        free_login(job->login);
    zk_login_answer_free(&job->answer);
}

apr_status_t zk_login_thread_start(zk_login_thread_t **out, const zk_sasl_acceptor_t *acceptor,
                                   const zk_sasl_rules_t *rules, zk_workers_t *workers, apr_pool_t *pool,
                                   zk_note_t *note)
{
    zk_login_thread_t *thread = apr_pcalloc(pool, sizeof(*thread));
    size_t bytes_max = (size_t)zk_budget_least_bytes(ZK_BUDGET_LOGINS);
    const zk_worker_options_t options = {.name = "zk-login",
                                         .jobs_max = bytes_max / TOKEN_BYTES,
                                         .results_max = bytes_max / TOKEN_BYTES,
                                         .run = run,
                                         .owner = thread,
                                         .free_result = drop_job};
    apr_status_t rv;

    thread->acceptor = acceptor;
    thread->rules = rules;
    thread->bytes_max = bytes_max;
    thread->logins = ZK_MAP64_INIT;
    zk_worker_init(&thread->worker, workers, &options);
    rv = zk_sasl_acceptor_is_slow(acceptor) ? zk_worker_start(&thread->worker) : APR_SUCCESS;
    if (rv != APR_SUCCESS) {
        zk_worker_stop(&thread->worker);
        return zk_note(note, rv, "no thread could be started for logins");
    }
    *out = thread;
    return APR_SUCCESS;
}

static client_login_t *find_or_begin(zk_login_thread_t *thread, uint64_t client)
{
    client_login_t *login = zk_map64_get(&thread->logins, client);

    if (login != NULL)
        return login;
    login = zk_calloc(1, sizeof(*login));
    login->client = client;
    login->accept = zk_sasl_accept_begin(thread->acceptor);
    zk_map64_set(&thread->logins, client, login);
    return login;
}

static login_job_t *create_job(client_login_t *login, zk_str_t token)
{
    apr_pool_t *pool;
    login_job_t *job;

    apr_pool_create_unmanaged_ex(&pool, zk_pool_abort, NULL); /* another thread may use it */
    job = apr_pcalloc(pool, sizeof(*job));
    job->pool = pool;
    job->login = login;
    job->token = copy_token(token, pool);
    job->answer.client = login->client;
    return job;
}

/* Is there no room for TOKEN?  One line a minute tells the log. */
static bool is_full(zk_login_thread_t *thread, zk_str_t token)
{
    int64_t now_ms = plat_monotonic_ms();

    if (!zk_worker_has_thread(&thread->worker) || thread->bytes + zk_str_size(token) + TOKEN_BYTES <= thread->bytes_max)
        return false;
    if (now_ms >= thread->next_warning_ms) {
        zk_warn("Too many clients log in at the same time: some are disconnected, and come again");
        thread->next_warning_ms = now_ms + WARNING_MS;
    }
    return true;
}

bool zk_login_thread_take(zk_login_thread_t *thread, uint64_t client, zk_str_t token)
{
    client_login_t *login;
    login_job_t *job;

    if (is_full(thread, token))
        return false;
    login = find_or_begin(thread, client);
    ZK_ASSERT(!login->is_busy);
    login->is_busy = true;
    job = create_job(login, token);
    if (zk_worker_has_thread(&thread->worker)) {
        thread->bytes += zk_str_size(token) + TOKEN_BYTES;
        ZK_ASSERT(zk_worker_put(&thread->worker, job) == APR_SUCCESS);
    } else {
        step(thread, job);
        zk_worker_add_result(&thread->worker, job);
    }
    return true;
}

zk_login_answer_t *zk_login_thread_answer(zk_login_thread_t *thread)
{
    login_job_t *job;

    while ((job = zk_worker_take_result(&thread->worker)) != NULL) {
        if (zk_worker_has_thread(&thread->worker))
            thread->bytes -= zk_str_size(job->token) + TOKEN_BYTES;
        job->login->is_busy = false;
        if (!job->login->is_gone)
            return &job->answer;
        drop_job(job);
    }
    return NULL;
}

void zk_login_answer_free(zk_login_answer_t *answer)
{
    apr_pool_destroy(((login_job_t *)answer)->pool);
}

void zk_login_thread_forget(zk_login_thread_t *thread, uint64_t client)
{
    client_login_t *login = zk_map64_remove(&thread->logins, client);

    if (login == NULL)
        return;
    if (login->is_busy)
        login->is_gone = true;
    else
        free_login(login);
}

void zk_login_thread_stop(zk_login_thread_t *thread)
{
    zk_map64_entry_t *entry;
    uint32_t cursor = 0;

    if (thread == NULL)
        return;
    zk_worker_stop(&thread->worker);
    while ((entry = zk_map64_next(&thread->logins, &cursor)) != NULL)
        free_login(entry->value);
    zk_map64_free(&thread->logins);
}
