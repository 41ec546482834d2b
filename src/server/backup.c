/* backup.c -- serves the AdminServer's command `snapshot`: takes a snapshot and sends its file.
 *
 *   HTTP: request -> main thread: may it? begin a snapshot -> snapshot thread writes it, reports
 *     -> main thread: opens the file, begins the answer -> HTTP: sends it as fast as the client reads
 *
 * The file stays open while it is sent, so a purge cannot cut it.  It stays in the data directory like every other
 * snapshot.
 *
 * A snapshot that is under way when somebody asks does not have the latest writes, so the next one is awaited.
 * Snapshots are numbered in the order in which they begin; they end in the same order. */
#include "server/backup.h"

#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <apr_strings.h>

#include "admin/access.h"
#include "admin/command.h"
#include "admin/command_http.h"
#include "base/file_readers.h"
#include "base/log.h"
#include "base/plat.h"
#include "server/server_internal.h"

enum { PIECE_BYTES = 64 * 1024 };

/* A file on its way to a client, used by the main thread until the answer begins, then by that of HTTP. */
typedef struct http_sending {
    atomic_int references;
    apr_pool_t *pool;
    apr_file_t *file; /* NULL: none is sent */
} http_sending_t;

typedef struct waiting_backup {
    zk_backup_request_t request;
    http_sending_t *sending;
    bool wants_file; /* not only the headers */
    uint64_t number; /* of the snapshot */
} waiting_backup_t;

struct zk_backup {
    zk_server_t *server;
    uint64_t begun, ended; /* snapshots */
    int64_t last_us;
    waiting_backup_t *waiting;
};

zk_backup_t *zk_backup_create(zk_server_t *server)
{
    zk_backup_t *backup = apr_pcalloc(server->pool, sizeof(*backup));

    backup->server = server;
    return backup;
}

/* ---- requests ---- */

static char *copy(const char *text)
{
    size_t size = text == NULL ? 0 : strlen(text) + 1;

    return text == NULL ? NULL : memcpy(zk_malloc(size), text, size);
}

void zk_backup_free_request(zk_backup_request_t *request)
{
    zk_http_release(request->exchange);
    zk_free(request->authorization);
    zk_free(request->address);
    zk_free(request->subject);
    zk_free(request);
}

/* The client's address.  Behind a proxy it is in a header, whose last element the proxy wrote itself; the ones before
 * may be inventions of the client. */
static char *address_of(const zk_server_t *server, const zk_http_exchange_t *exchange)
{
    const char *list = zk_http_last_header(exchange, "X-Forwarded-For");
    const char *last;

    if (!server->config->believes_forwarded_for || list == NULL)
        return copy(zk_http_client(exchange));
    last = strrchr(list, ',');
    last = last != NULL ? last + 1 : list;
    return copy(last + strspn(last, " \t"));
}

static void take_nothing(zk_inquiry_t *inquiry, zk_buffer_t *part, bool is_last)
{
    (void)inquiry;
    (void)part;
    (void)is_last;
}

static void destroy_request(zk_inquiry_t *inquiry)
{
    zk_backup_free_request((zk_backup_request_t *)inquiry);
}

bool zk_backup_ask(zk_backup_request_t *request, zk_server_t *server, zk_http_exchange_t *exchange,
                   const char *name,
                   bool (*step)(zk_inquiry_t *inquiry, const zk_admin_facts_t *facts,
                                zk_buffer_t *out))
{
    const zk_proof_facts_t *proof = zk_http_proof(exchange);
    const char *error;
    int status = zk_access_admit(zk_admin_http_rules(server->admin), exchange, &error);
    uint64_t id;

    if (request->inquiry.destroy == NULL)
        request->inquiry.destroy = destroy_request;
    request->inquiry.step = step;
    request->inquiry.take = take_nothing;
    request->server = server;
    request->exchange = zk_http_hold(exchange);
    request->name = name;
    request->authorization = copy(zk_http_header(exchange, "Authorization"));
    request->address = address_of(server, exchange);
    request->subject = copy(proof != NULL ? proof->subject : NULL);
    if (status == 0 && zk_inquiries_ask(server->inquiries, &request->inquiry, &id) == APR_SUCCESS)
        return true;
    zk_backup_answer(request, status != 0 ? status : 503,
                     status != 0 ? error : "Too many requests in progress: try again later");
    request->inquiry.destroy(&request->inquiry);
    return false;
}

void zk_backup_answer(const zk_backup_request_t *request, int status, const char *error)
{
    zk_buffer_t body = ZK_BUFFER_INIT;

    zk_command_write_error(request->name, error, &body);
    zk_http_answer(request->exchange, status, "application/json", zk_buffer_bytes(&body),
                   zk_buffer_size(&body));
    zk_buffer_free(&body);
}

/* How long a request has to wait because the last one is too recent; 0: it is allowed, and noted. */
static int64_t wait_us(const zk_backup_rules_t *rules)
{
    int64_t now_us = plat_monotonic_ns() / 1000;

    if (*rules->last_us != 0 && now_us - *rules->last_us < rules->interval_us)
        return *rules->last_us + rules->interval_us - now_us;
    *rules->last_us = now_us;
    return 0;
}

bool zk_backup_refuses(const zk_backup_request_t *request, const zk_admin_facts_t *facts,
                       const zk_backup_rules_t *rules)
{
    const zk_access_claim_t claim = {request->authorization, request->address, request->subject};
    const char *error = NULL;
    int64_t left_us;
    char text[200];
    int status;

    if (!facts->is_serving || facts->is_read_only) {
        zk_backup_answer(request, 200, ZK_COMMAND_NOT_SERVING);
        return true;
    }
    status = zk_access_refuse(facts->replica, &claim, &error);
    if (status == 0 && !rules->is_enabled) {
        snprintf(text, sizeof(text), "The command is switched off: %s=true in zoo.cfg allows it",
                 rules->key);
        status = 503;
        error = text;
    } else if (status == 0 && (left_us = wait_us(rules)) > 0) {
        ++*rules->refused_count;
        snprintf(text, sizeof(text),
                 "Too soon after the last such request: wait %" PRId64
                 " s, or set admin.rateLimiterIntervalInMS",
                 left_us / 1000000 + 1);
        status = 429;
        error = text;
    }
    if (status == 0)
        return false;
    zk_warn("Command %s from %s is refused: %s", request->name, request->address, error);
    zk_backup_answer(request, status, error);
    return true;
}

/* ---- sending the file ---- */

static void release_sending(http_sending_t *sending)
{
    if (atomic_fetch_sub(&sending->references, 1) > 1)
        return;
    apr_pool_destroy(sending->pool);
    zk_free(sending);
}

/* HTTP has sent everything so far. */
static void send_more(void *baton, zk_http_exchange_t *exchange)
{
    const http_sending_t *sending = baton;
    char piece[PIECE_BYTES];
    apr_size_t size = sizeof(piece);
    apr_status_t rv;

    if (sending->file == NULL)
        return;
    rv = apr_file_read(sending->file, piece, &size);
    if (rv == APR_SUCCESS)
        zk_http_write(exchange, piece, size);
    else if (APR_STATUS_IS_EOF(rv))
        zk_http_end(exchange);
    else
        zk_http_abort(exchange);
}

static void sending_closed(void *baton, zk_http_exchange_t *exchange)
{
    (void)exchange;
    release_sending(baton);
}

/* Answer with the file of the snapshot of REPORT, or only its headers. */
static apr_status_t answer_with_file(const waiting_backup_t *waiting, const zk_snapshot_report_t *report)
{
    const int64_t zxid = report->zxid;
    http_sending_t *sending = waiting->sending;
    const char *path = report->export_path[0] != '\0'
                           ? report->export_path
                           : zk_snapshot_path(waiting->request.server->store, zxid, sending->pool);
    apr_file_t *file = NULL;
    apr_finfo_t info;
    char text[40];
    apr_status_t rv;

    (void)zk_file_readers_add(path, ZK_FILE_USE_LONG_READ, sending->pool);
    rv = apr_file_open(&file, path, APR_FOPEN_READ | APR_FOPEN_BINARY, APR_FPROT_OS_DEFAULT, sending->pool);
    if (rv == APR_SUCCESS)
        rv = apr_file_info_get(&info, APR_FINFO_SIZE, file);
    if (rv != APR_SUCCESS)
        return rv;
    snprintf(text, sizeof(text), "0x%" PRIx64, (uint64_t)zxid);
    zk_http_add_header(waiting->request.exchange, "last_zxid", text);
    snprintf(text, sizeof(text), "%" PRId64, (int64_t)info.size);
    zk_http_add_header(waiting->request.exchange, "snapshot_size", text);
    if (waiting->wants_file) {
        sending->file = file;
        zk_http_begin(waiting->request.exchange, 200, "application/octet-stream",
                      (int64_t)info.size);
    } else {
        zk_backup_answer(&waiting->request, 200, NULL);
    }
    return APR_SUCCESS;
}

/* ---- snapshots ---- */

static void free_waiting(waiting_backup_t *waiting)
{
    release_sending(waiting->sending);
    zk_backup_free_request(&waiting->request);
}

static void destroy_waiting(zk_inquiry_t *inquiry)
{
    waiting_backup_t *waiting = (waiting_backup_t *)inquiry;

    if (waiting->number == 0) /* else the list has it */
        free_waiting(waiting);
}

static bool begin_snapshot(zk_inquiry_t *inquiry, const zk_admin_facts_t *facts, zk_buffer_t *out)
{
    waiting_backup_t *waiting = (waiting_backup_t *)inquiry;
    zk_server_t *server = waiting->request.server;
    zk_backup_t *backup = server->backup;
    const zk_backup_rules_t rules = {
        .is_enabled = server->config->admin_snapshot_enabled,
        .key = "admin.snapshot.enabled",
        /* Upstream takes the number for microseconds here, and jobs that make backups count on it. */
        .interval_us = server->config->admin_rate_interval_ms,
        .last_us = &backup->last_us,
        .refused_count = &facts->metrics->snapshot_rate_limited_count,
    };
    zk_event_t event = {.type = ZK_EVENT_SNAPSHOT_WANTED};

    (void)out;
    if (zk_backup_refuses(&waiting->request, facts, &rules))
        return false;
    waiting->number = backup->begun + 1;
    waiting->request.next = (zk_backup_request_t *)backup->waiting;
    backup->waiting = waiting;
    zk_snapshot_thread_expect_backup(server->snapshots);
    zk_server_step(server, &event);
    return false;
}

void zk_backup_begun(zk_backup_t *backup)
{
    backup->begun++;
}

bool zk_backup_is_busy(const zk_backup_t *backup)
{
    return backup->begun != backup->ended;
}

void zk_backup_ended(zk_backup_t *backup, const zk_snapshot_report_t *report)
{
    waiting_backup_t **at = &backup->waiting;

    backup->ended++;
    while (*at != NULL) {
        waiting_backup_t *waiting = *at;
        apr_status_t rv = report->status;

        if (waiting->number > backup->ended) {
            at = (waiting_backup_t **)&waiting->request.next;
            continue;
        }
        *at = (waiting_backup_t *)waiting->request.next;
        if (rv == APR_SUCCESS)
            rv = answer_with_file(waiting, report);
        if (rv != APR_SUCCESS) {
            zk_counter_add(&zk_source_facts(backup->server->source)->metrics->snapshot_error_count,
                           1);
            zk_backup_answer(&waiting->request, 500,
                             report->note.text[0] != '\0' ? report->note.text
                                                          : "The snapshot was broken off");
        }
        free_waiting(waiting);
    }
}

void zk_backup_destroy(zk_backup_t *backup)
{
    while (backup->waiting != NULL) {
        waiting_backup_t *waiting = backup->waiting;

        backup->waiting = (waiting_backup_t *)waiting->request.next;
        free_waiting(waiting);
    }
}

/* ---- HTTP ---- */

static void handle(void *baton, zk_http_exchange_t *exchange)
{
    static const zk_http_events_t events = {send_more, NULL, sending_closed};
    zk_backup_t *backup = baton;
    waiting_backup_t *waiting = zk_calloc(1, sizeof(*waiting));
    const char *streaming = zk_http_query(exchange, "streaming", 0);

    waiting->sending = zk_calloc(1, sizeof(*waiting->sending));
    atomic_init(&waiting->sending->references, 2);
    apr_pool_create_ex(&waiting->sending->pool, NULL, zk_pool_abort, NULL);
    waiting->wants_file = streaming == NULL || apr_strnatcasecmp(streaming, "true") == 0;
    waiting->request.inquiry.destroy = destroy_waiting;
    zk_http_set_events(exchange, &events, waiting->sending);
    (void)zk_backup_ask(&waiting->request, backup->server, exchange, "snapshot", begin_snapshot);
}

void zk_backup_add_routes(zk_backup_t *backup, zk_http_t *http, const char *url)
{
    static const char *const names[] = {"/snapshot", "/snap"};
    apr_pool_t *pool = backup->server->pool;

    for (int i = 0; i < 2; i++)
        zk_http_add(http,
                    &(zk_http_route_t){apr_pstrcat(pool, zk_command_url(url, pool), names[i], NULL),
                                       ZK_HTTP_GET, false, 0, handle, backup});
}
