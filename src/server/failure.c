/* failure.c -- ends the server after a failure, and says what frees space on a full disk. */
#include "server/server_internal.h"

#include <stdio.h>

#include "base/log.h"
#include "server/settings.h"
#include "server/space.h"

void zk_server_fail(zk_server_t *server, int exit_code, plat_service_event_t event,
                    const char *thread, const char *why)
{
    if (server->failed)
        return;
    server->failed = true;
    server->exit_code = exit_code;
    zk_error("Severe unrecoverable error, from thread : %s: %s", thread, why);
    zk_info("Thread %s exits, error code %d", thread, exit_code);
    plat_service_report(event, why);
}

void zk_server_advise(zk_server_t *server, apr_status_t rv, zk_note_t *note)
{
    char failure[ZK_NOTE_BYTES], advice[ZK_NOTE_BYTES / 2];
    apr_pool_t *scratch;

    if (!APR_STATUS_IS_ENOSPC(rv) || server->store == NULL)
        return;
    server->has_lacked_space = true;
    apr_pool_create_ex(&scratch, NULL, zk_pool_abort, NULL);
    zk_space_advise(server->store, zk_settings_retain_count(server->config), advice, sizeof(advice),
                    scratch);
    apr_pool_destroy(scratch);
    snprintf(failure, sizeof(failure), "%s", note->text);
    zk_note(note, APR_SUCCESS, "%.500s; %s", failure, advice);
}

static void log_removed(void *baton, const char *path, apr_time_t mtime)
{
    (void)baton;
    (void)mtime;
    zk_warn("Disk space is low: removing %s", path);
}

/* The free space does not show a user quota, so the next start would spare the same files and fail again. */
void zk_server_free_space(zk_server_t *server)
{
    zk_spared_t no_room = {.files = 0};
    zk_note_t note;

    if (server->failed && server->has_lacked_space && zk_settings_spares_history(server->config) &&
        zk_store_purge_own(server->store, zk_settings_retain_count(server->config), ZK_PURGE_LIGHT, &no_room,
                           log_removed, NULL, server->pool, &note) != APR_SUCCESS)
        zk_error("Error occurred while purging: %s", note.text);
}
