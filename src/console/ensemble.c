/* ensemble.c -- checks the health of the ensemble every two seconds while the overview is open.
 *
 * The overview needs no authentication, so it does not make the voters probe each other. */
#include "console/console_internal.h"

#include "replica/diagnostics/survey_health.h"
#include "wire/codec.h"

enum { DIRECT_MS_MAX = 1000, QUERY_MS_MAX = 3000, POLL_MS = 20, PAUSE_MS = 2000 };

typedef struct health_poll {
    zk_console_question_t question;
    zk_buffer_t response; /* empty: the query is still in progress */
} health_poll_t;

static bool read_poll(zk_console_question_t *question, const zk_admin_facts_t *facts)
{
    zk_replica_poll_health(facts->replica, &((health_poll_t *)question)->response);
    return false;
}

static void clear_poll(zk_console_question_t *question)
{
    zk_buffer_free(&((health_poll_t *)question)->response);
}

/* Implements zk_survey_asker_t for the one query that the server runs without a session. */
static int32_t call(void *console, int32_t opcode, const zk_record_desc_t *desc, const void *record,
                    const zk_record_desc_t *reply_desc, void *reply, zk_arena_t *arena)
{
    int64_t end_ms = plat_monotonic_ms() + QUERY_MS_MAX;

    (void)opcode;
    (void)desc;
    (void)record;
    for (;; apr_sleep(apr_time_from_msec(POLL_MS))) {
        health_poll_t *poll = zk_calloc(1, sizeof(*poll));
        zk_reader_t reader;
        bool is_running;
        size_t size;

        poll->question.read = read_poll;
        poll->question.clear = clear_poll;
        is_running = zk_console_ask(console, &poll->question);
        size = is_running ? zk_buffer_size(&poll->response) : 0;
        reader = zk_reader(size > 0 ? zk_arena_copy(arena, zk_buffer_bytes(&poll->response), size) : "", size);
        zk_console_release(&poll->question);
        if (size > 0)
            return zk_record_decode(reply_desc, reply, &reader, arena) ? ZK_CODE_OK : ZK_CODE_MARSHALLING_ERROR;
        if (!is_running || plat_monotonic_ms() >= end_ms)
            return ZK_CODE_CONNECTION_LOSS;
    }
}

void zk_console_free_ensemble(zk_console_ensemble_t *ensemble)
{
    if (ensemble->health == NULL)
        return;
    zk_server_list_release(ensemble->health->list);
    apr_pool_destroy(ensemble->health->pool);
    zk_arena_destroy(ensemble->arena);
    ensemble->health = NULL;
}

static zk_console_ensemble_t check(zk_console_t *console, const zk_console_server_t *server)
{
    const zk_config_t *config = console->config;
    const zk_survey_asker_t asker = {call, console, NULL, zk_arena_create()};
    const zk_health_access_t access = {.announced = &server->client_ports,
                                       .plain_port = config->client_port,
                                       .secure_port = config->secure_client_port,
                                       .tls = config->client_tls != NULL ? zk_tls_layer(config->client_tls) : NULL,
                                       .reads_lists = true,
                                       .timeout_ms = DIRECT_MS_MAX};
    zk_server_list_t *list = NULL;
    zk_health_t *health;
    apr_pool_t *pool;
    zk_note_t note;

    if (server->servers != NULL && zk_server_list_parse(&list, zk_str(server->servers), true, &note) != APR_SUCCESS)
        list = NULL;
    apr_pool_create_unmanaged_ex(&pool, zk_pool_abort, NULL);
    health = zk_health_create(list, pool);
    (void)zk_health_query(health, &asker, ZK_SURVEY_HEALTH);
    if (!atomic_load(&console->is_stopping))
        zk_health_query_direct(health, &access);
    (void)zk_health_check(health);
    return (zk_console_ensemble_t){health, asker.arena, plat_monotonic_ms()};
}

void zk_console_tend_ensemble(zk_console_t *console)
{
    int64_t now_ms = plat_monotonic_ms();
    zk_console_ensemble_t ensemble;
    zk_console_server_t *server;
    bool is_due;

    zk_console_lock(console);
    is_due = console->looked_ms != 0 && now_ms - console->looked_ms < ZK_CONSOLE_HEALTH_MS &&
             (console->ensemble.health == NULL || now_ms - console->ensemble.asked_ms >= PAUSE_MS - PAUSE_MS / 10);
    zk_console_unlock(console);
    if (!is_due || (server = zk_console_ask_server(console)) == NULL)
        return;
    ensemble = check(console, server);
    zk_console_release(&server->question);
    zk_console_lock(console);
    zk_console_free_ensemble(&console->ensemble);
    console->ensemble = ensemble;
    (void)apr_thread_cond_broadcast(console->changed);
    zk_console_unlock(console);
}
