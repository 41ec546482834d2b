/* ask.c -- sends a four-letter word to several servers at once and collects their answers.
 *
 *   look up the name -> connect to one of its addresses -> send the word -> read until the
 *   server closes the connection */
#include "client/ask.h"

#include <string.h>
#include <apr_poll.h>
#include <apr_strings.h>
#include <apr_time.h>

#include "base/plat.h"
#include "transport/dialer.h"
#include "transport/resolver.h"

enum {
    LOOKUPS_MAX = 64,
    POLL_MS = 50,  /* not every system reports a broken connection to poll */
    LOOKUP_MS = 5  /* while names are being looked up */
};

typedef struct word_question {
    zk_ask_t *ask;
    zk_lookup_t *lookup;
    zk_dialer_t *dialer; /* NULL until the name is resolved */
    zk_stream_t stream;  /* open once the dialer has connected */
    bool is_sent;
    bool is_done;
    char *bytes;
    size_t size;
} word_question_t;

static void end(word_question_t *question, apr_status_t rv, const char *what)
{
    zk_ask_t *ask = question->ask;
    const char *failure = question->stream.is_open ? zk_stream_failure(&question->stream) : NULL;

    if (failure != NULL)
        zk_note(&ask->why, APR_SUCCESS, "%s", failure);
    else if (!question->stream.is_open && question->dialer != NULL)
        ask->why = question->dialer->rejection;
    ask->is_rejected = ask->why.text[0] != '\0';
    if (question->dialer != NULL)
        zk_dialer_abandon(question->dialer);
    zk_stream_close(&question->stream);
    question->is_done = true;
    if (question->size > 0) {
        question->bytes[question->size] = '\0';
        ask->answer = question->bytes;
    } else if (ask->why.text[0] == '\0') {
        zk_note(&ask->why, APR_STATUS_IS_EOF(rv) ? APR_SUCCESS : rv, "%s", what);
    }
}

/* Connect, and then send WORD. */
static void send_word(word_question_t *question, const char *word)
{
    size_t size = strlen(word);
    apr_status_t rv = APR_SUCCESS;

    if (!question->stream.is_open)
        rv = zk_dialer_continue(question->dialer, plat_monotonic_ms(), &question->stream);
    if (rv == APR_SUCCESS)
        rv = zk_stream_send(&question->stream, word, &size);
    if (rv == APR_SUCCESS && size == strlen(word)) {
        question->is_sent = question->ask->is_there = true;
    } else if (!APR_STATUS_IS_EAGAIN(rv)) {
        end(question, rv, question->ask->layer != NULL ? "nothing answers by TLS" : "nothing answers");
    }
}

static void take_addresses(word_question_t *question, const char *word, apr_pool_t *pool)
{
    apr_sockaddr_t *addresses = NULL;
    apr_status_t rv;

    if (!zk_lookup_is_done(question->lookup))
        return;
    rv = zk_lookup_result(question->lookup, 0, &addresses);
    if (rv != APR_SUCCESS) {
        end(question, rv, "its name is not known");
        return;
    }
    question->dialer = zk_dialer_create(&(zk_dialer_options_t){.layer = question->ask->layer}, pool);
    zk_dialer_add_all(question->dialer, addresses, question->ask->host, 0);
    send_word(question, word);
}

static void receive(word_question_t *question)
{
    apr_status_t rv = APR_SUCCESS;

    while (rv == APR_SUCCESS && question->size < ZK_ASK_ANSWER_BYTES_MAX) {
        size_t size = ZK_ASK_ANSWER_BYTES_MAX - question->size;

        rv = zk_stream_receive(&question->stream, question->bytes + question->size, &size);
        question->size += size;
    }
    if (!APR_STATUS_IS_EAGAIN(rv))
        end(question, rv, "the connection is closed without an answer");
}

static void advance(word_question_t *question, const char *word, apr_pool_t *pool)
{
    if (question->dialer == NULL)
        take_addresses(question, word, pool);
    else if (!question->is_sent)
        send_word(question, word);
    else
        receive(question);
}

/* Wait for one of the COUNT QUESTIONS, LEFT_MS at most. */
static void wait_for_any(word_question_t *questions, int count, int64_t left_ms, apr_pollfd_t *fds)
{
    int64_t now_ms = plat_monotonic_ms();
    int64_t wait_ms = left_ms < POLL_MS ? left_ms : POLL_MS;
    apr_int32_t signalled;
    int polled = 0;

    for (int i = 0; i < count; i++) {
        const word_question_t *question = &questions[i];
        const zk_stream_t *stream = &question->stream;
        apr_int16_t wanted = question->is_sent ? APR_POLLIN : APR_POLLOUT;

        if (question->is_done)
            continue;
        if (question->dialer == NULL) {
            wait_ms = wait_ms < LOOKUP_MS ? wait_ms : LOOKUP_MS;
            continue;
        }
        if (!stream->is_open) {
            stream = zk_dialer_stream(question->dialer, 0);
            if (question->dialer->due_ms - now_ms < wait_ms)
                wait_ms = question->dialer->due_ms > now_ms ? question->dialer->due_ms - now_ms : 0;
        }
        fds[polled++] = (apr_pollfd_t){
            .desc_type = APR_POLL_SOCKET, .desc.s = stream->socket, .reqevents = zk_stream_events(stream, wanted)};
    }
    if (polled == 0)
        apr_sleep((apr_interval_time_t)wait_ms * 1000);
    else
        (void)apr_poll(fds, polled, &signalled, (apr_interval_time_t)wait_ms * 1000);
}

/* Let each of the COUNT QUESTIONS go on; returns how many are not done. */
static int advance_all(word_question_t *questions, int count, const char *word, apr_pool_t *pool)
{
    int open = 0;
    int i;

    for (i = 0; i < count; i++) {
        if (!questions[i].is_done)
            advance(&questions[i], word, pool);
        open += questions[i].is_done ? 0 : 1;
    }
    return open;
}

static void ignore_wake(void *baton)
{
    (void)baton;
}

void zk_ask_servers(zk_ask_t *asks, int count, const char *word, int64_t timeout_ms,
                    apr_pool_t *pool)
{
    int64_t end_ms = plat_monotonic_ms() + timeout_ms;
    zk_resolver_t *resolver = zk_resolver_create(LOOKUPS_MAX, ignore_wake, NULL);
    word_question_t *questions = apr_pcalloc(pool, (apr_size_t)(count + 1) * sizeof(*questions));
    apr_pollfd_t *fds = apr_palloc(pool, (apr_size_t)(count + 1) * sizeof(*fds));
    int i;

    for (i = 0; i < count; i++) {
        const zk_lookup_name_t name = {asks[i].host, asks[i].port};

        questions[i].ask = &asks[i];
        questions[i].bytes = apr_palloc(pool, ZK_ASK_ANSWER_BYTES_MAX + 1);
        questions[i].lookup = zk_lookup_start(resolver, zk_lookup_ask_system, &name, 1);
        asks[i].answer = NULL;
        asks[i].is_there = asks[i].is_rejected = false;
        asks[i].why.text[0] = '\0';
    }
    while (advance_all(questions, count, word, pool) > 0) {
        int64_t left_ms = end_ms - plat_monotonic_ms();

        if (left_ms <= 0)
            break;
        wait_for_any(questions, count, left_ms, fds);
    }
    for (i = 0; i < count; i++) {
        if (!questions[i].is_done) {
            questions[i].size = 0; /* a part of an answer is none */
            end(&questions[i], APR_SUCCESS, "no answer in time");
        }
        zk_lookup_drop(questions[i].lookup);
    }
    zk_resolver_destroy(resolver);
}

const char *zk_ask_line(const char *answer, const char *key, apr_pool_t *pool)
{
    size_t length = strlen(key);

    while (answer != NULL && *answer != '\0') {
        size_t line = strcspn(answer, "\r\n");

        if (line >= length && memcmp(answer, key, length) == 0)
            return apr_pstrmemdup(pool, answer + length, line - length);
        answer += line;
        answer += strspn(answer, "\r\n");
    }
    return NULL;
}
