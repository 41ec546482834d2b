/* backup_sender.c -- sends snapshots to clients of the client port, for `zkcli backup`.
 *
 *     main thread:  asked -> (a snapshot is taken) -> open -> read -> read -> close
 *     this thread:                                    first part, part, last part
 *
 * A snapshot that is under way when somebody asks does not have the latest writes, so the next one is awaited.
 * Snapshots are numbered in the order in which they begin; they end in the same order.
 *
 * A file stays open until its client has the last part or is gone, so a purge cannot take it away.  A client has one
 * request under way at most, so memory is bounded by one part for each. */
#include "server/backup_sender.h"

#include <string.h>
#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/file_in_use.h"
#include "base/file_readers.h"
#include "base/log.h"
#include "wire/codec.h"

enum {
    JOBS_MAX = ZK_BACKUP_CLIENTS_MAX * 2 /* of each client a part, and the close */
};

/* A file that is sent to a client. */
typedef struct file_sending {
    /* the main thread's */
    uint64_t client;  /* 0: none */
    uint64_t awaited; /* the number of the snapshot; 0: it was taken */
    bool is_closing;  /* the client is gone, and the thread has yet to close the file */
    /* the thread's */
    apr_pool_t *pool; /* NULL: not open */
    apr_file_t *file;
    zk_get_backup_response_t response; /* of the last part */
} file_sending_t;

typedef enum backup_job_kind { JOB_OPEN, JOB_READ, JOB_CLOSE } backup_job_kind_t;

typedef struct backup_job {
    zk_backup_part_t part; /* first, so that its address is the job's */
    backup_job_kind_t kind;
    file_sending_t *sending; /* NULL: a refusal */
    int64_t zxid;            /* OPEN */
    char export_path[ZK_EXPORT_PATH_BYTES]; /* OPEN; as in zk_snapshot_report_t */
    int64_t from;            /* READ */
    zk_note_t error;
    bool is_last; /* nothing more is to be read */
    zk_buffer_t bytes;
} backup_job_t;

struct zk_backup_sender {
    const zk_store_t *store;
    zk_worker_t worker;
    /* the main thread's */
    uint64_t begun, ended; /* snapshots */
    file_sending_t sendings[ZK_BACKUP_CLIENTS_MAX];
};

/* Encode the answer of JOB: the last part read, or its error. */
static void encode(backup_job_t *job)
{
    zk_get_backup_response_t response = {.zxid = -1, .extension = {"", 0}, .data = ZK_STR_NULL};

    if (job->error.text[0] == '\0')
        response = job->sending->response;
    response.error = job->error.text[0] != '\0' ? zk_str(job->error.text) : ZK_STR_NULL;
    zk_record_encode(&zk_record_get_backup_response, &response, &job->bytes);
    job->part.bytes = zk_buffer_str(&job->bytes);
}

/* ---- the thread ---- */

static void close_file(file_sending_t *sending)
{
    if (sending->pool != NULL)
        apr_pool_destroy(sending->pool); /* closes the file */
    sending->pool = NULL;
    sending->file = NULL;
}

static apr_status_t open_file(const zk_backup_sender_t *sender, backup_job_t *job)
{
    file_sending_t *sending = job->sending;
    const char *path, *name, *extension;
    apr_finfo_t info = {.size = 0};
    apr_status_t rv;

    apr_pool_create_unmanaged_ex(&sending->pool, zk_pool_abort, NULL);
    path = zk_snapshot_path(sender->store, job->zxid, sending->pool);
    name = strrchr(path, '/') + 1; /* snapshot.<zxid>, and what names the compression */
    if (job->export_path[0] != '\0')
        path = job->export_path;
    (void)zk_file_readers_add(path, ZK_FILE_USE_LONG_READ, sending->pool);
    rv = zk_file_open(&sending->file, path, APR_FOPEN_READ | APR_FOPEN_BINARY, sending->pool);
    if (rv == APR_SUCCESS)
        rv = apr_file_info_get(&info, APR_FINFO_SIZE, sending->file);
    if (rv != APR_SUCCESS)
        return zk_note(&job->error, rv, "the server cannot open '%s'", path);
    extension = strchr(name + strlen("snapshot."), '.');
    sending->response.zxid = job->zxid;
    sending->response.size = info.size;
    sending->response.extension = zk_str(extension != NULL ? extension : "");
    return APR_SUCCESS;
}

/* Read the part that JOB asks for into SPACE. */
static void read_part(backup_job_t *job, uint8_t *space)
{
    file_sending_t *sending = job->sending;
    apr_off_t from = job->from;
    apr_size_t size = 0;
    apr_status_t rv = apr_file_seek(sending->file, APR_SET, &from);

    if (rv == APR_SUCCESS)
        rv = apr_file_read_full(sending->file, space, ZK_BACKUP_PART_BYTES, &size);
    if (rv != APR_SUCCESS && !APR_STATUS_IS_EOF(rv))
        zk_note(&job->error, rv, "the server cannot read its snapshot");
    sending->response.data = zk_str_n((const char *)space, size);
    job->is_last = job->from + (int64_t)size >= sending->response.size;
}

static void run(void *baton)
{
    zk_backup_sender_t *sender = baton;
    uint8_t *space = zk_malloc(ZK_BACKUP_PART_BYTES);
    backup_job_t *job;

    while ((job = zk_worker_wait_job(&sender->worker)) != NULL) {
        if (job->kind == JOB_CLOSE) {
            close_file(job->sending);
        } else {
            if (job->kind == JOB_READ || open_file(sender, job) == APR_SUCCESS)
                read_part(job, space);
            encode(job);
        }
        zk_worker_reply(&sender->worker, job);
    }
    zk_free(space);
}

/* ---- the main thread ---- */

static void free_part(void *part)
{
    zk_backup_part_free(part);
}

zk_backup_sender_t *zk_backup_sender_create(const zk_store_t *store, zk_workers_t *workers)
{
    zk_backup_sender_t *sender = zk_calloc(1, sizeof(*sender));
    const zk_worker_options_t options = {.name = "zk-backup",
                                         .jobs_max = JOBS_MAX,
                                         .results_max = JOBS_MAX,
                                         .run = run,
                                         .owner = sender,
                                         .free_result = free_part};

    sender->store = store;
    zk_worker_init(&sender->worker, workers, &options);
    return sender;
}

static backup_job_t *make_job(backup_job_kind_t kind, file_sending_t *sending)
{
    backup_job_t *job = zk_calloc(1, sizeof(*job));

    job->kind = kind;
    job->sending = sending;
    job->part.client = sending != NULL ? sending->client : 0;
    return job;
}

static void put(zk_backup_sender_t *sender, backup_job_t *job)
{
    ZK_ASSERT(zk_worker_put(&sender->worker, job) == APR_SUCCESS);
}

/* Answer CLIENT that WHY it gets no backup. */
static void refuse(zk_backup_sender_t *sender, uint64_t client, const char *why)
{
    backup_job_t *job = make_job(JOB_READ, NULL);

    job->part.client = client;
    zk_note(&job->error, APR_SUCCESS, "%s", why);
    encode(job);
    zk_worker_add_result(&sender->worker, job);
}

/* What is sent to CLIENT; NULL: nothing.  0: a free place. */
static file_sending_t *find(zk_backup_sender_t *sender, uint64_t client)
{
    file_sending_t *sending;

    for (sending = sender->sendings; sending < sender->sendings + ZK_BACKUP_CLIENTS_MAX; sending++)
        if (sending->client == client && (client != 0 || !sending->is_closing))
            return sending;
    return NULL;
}

void zk_backup_sender_forget(zk_backup_sender_t *sender, uint64_t client)
{
    file_sending_t *sending = find(sender, client);

    if (sending == NULL)
        return;
    sending->is_closing = sending->awaited == 0;
    if (sending->is_closing)
        put(sender, make_job(JOB_CLOSE, sending));
    sending->client = 0;
}

void zk_backup_sender_ask(zk_backup_sender_t *sender, uint64_t client)
{
    file_sending_t *sending;

    zk_backup_sender_forget(sender, client); /* it begins again */
    sending = find(sender, 0);
    if (sending == NULL || zk_worker_start(&sender->worker) != APR_SUCCESS) {
        refuse(sender, client,
               sending == NULL ? "this server sends as many backups as it can; try again later"
                               : "the server cannot start a thread to read the snapshot");
        return;
    }
    sending->client = client;
    sending->awaited = sender->begun + 1;
}

void zk_backup_sender_read(zk_backup_sender_t *sender, uint64_t client, int64_t from)
{
    file_sending_t *sending = find(sender, client);
    backup_job_t *job;

    if (sending == NULL) {
        refuse(sender, client, "this connection has not asked for a snapshot, or has all of it");
        return;
    }
    job = make_job(JOB_READ, sending);
    job->from = from;
    put(sender, job);
}

void zk_backup_sender_begun(zk_backup_sender_t *sender)
{
    sender->begun++;
}

void zk_backup_sender_ended(zk_backup_sender_t *sender, const zk_snapshot_report_t *report)
{
    file_sending_t *sending;

    sender->ended++;
    for (sending = sender->sendings; sending < sender->sendings + ZK_BACKUP_CLIENTS_MAX;
         sending++) {
        if (sending->client == 0 || sending->awaited == 0 || sending->awaited > sender->ended)
            continue;
        if (report->status == APR_SUCCESS) {
            backup_job_t *job = make_job(JOB_OPEN, sending);

            job->zxid = report->zxid;
            memcpy(job->export_path, report->export_path, sizeof(job->export_path));
            sending->awaited = 0;
            put(sender, job);
        } else {
            refuse(sender, sending->client,
                   report->note.text[0] != '\0' ? report->note.text
                                                : "the snapshot was broken off; try again");
            zk_backup_sender_forget(sender, sending->client);
        }
    }
}

zk_backup_part_t *zk_backup_sender_answer(zk_backup_sender_t *sender)
{
    backup_job_t *job;

    while ((job = zk_worker_take_result(&sender->worker)) != NULL) {
        if (job->sending == NULL)
            return &job->part;
        if (job->kind != JOB_CLOSE) {
            if (job->is_last || job->error.text[0] != '\0')
                zk_backup_sender_forget(sender, job->part.client);
            return &job->part;
        }
        memset(job->sending, 0, sizeof(*job->sending));
        zk_backup_part_free(&job->part);
    }
    return NULL;
}

void zk_backup_part_free(zk_backup_part_t *part)
{
    backup_job_t *job = (backup_job_t *)part;

    zk_buffer_free(&job->bytes);
    zk_free(job);
}

void zk_backup_sender_stop(zk_backup_sender_t *sender)
{
    if (sender == NULL)
        return;
    zk_worker_stop(&sender->worker);
    for (int i = 0; i < ZK_BACKUP_CLIENTS_MAX; i++)
        close_file(&sender->sendings[i]);
    zk_free(sender);
}
