/* testbed_members.c -- starts and stops the servers of `zkserver test`, each on a thread, and gives them orders. */
#include "zkserver/testbed/testbed.h"

#include "base/file_in_use.h"
#include "base/log.h"

enum { SLEEP_MS = 100 };

typedef struct sent_order {
    zk_control_t control;
    atomic_bool is_done;
} sent_order_t;

static void run(void *baton)
{
    zk_testbed_member_t *member = baton;

    plat_thread_set_name(member->name);
    zk_log_name_thread(member->name);
    member->exit_code = zk_server_run(member->server);
    atomic_store(&member->has_ended, true);
    zk_testbed_wake();
}

static void destroy(zk_testbed_member_t *member)
{
    apr_pool_destroy(member->pool);
    member->server = NULL;
    zk_file_set_stopping(false); /* the end of a server is not that of this process */
}

static apr_status_t create(zk_testbed_t *bed, zk_testbed_member_t *member, zk_note_t *note)
{
    zk_config_t *config;
    apr_pool_t *server_pool;
    apr_status_t rv = zk_testbed_load(&config, bed, member, member->pool, note);
    int code;

    zk_config_log(config);
    if (rv != APR_SUCCESS)
        return rv;
    apr_pool_create_ex(&server_pool, member->pool, zk_pool_abort, NULL); /* it ends before the configuration */
    rv = zk_server_create(&member->server, config, &code, server_pool, note);
    if (rv != APR_SUCCESS)
        return rv;
    atomic_store(&member->has_ended, false);
    rv = plat_thread_start(&member->thread, run, member);
    return rv == APR_SUCCESS ? rv : zk_note(note, rv, "cannot start a thread");
}

apr_status_t zk_testbed_start(zk_testbed_t *bed, zk_testbed_member_t *member, zk_note_t *note)
{
    apr_status_t rv;

    if (member->server != NULL)
        return APR_SUCCESS;
    apr_pool_create_ex(&member->pool, NULL, zk_pool_abort, NULL);
    zk_log_name_thread(member->name);
    rv = create(bed, member, note);
    zk_log_name_thread("main");
    if (rv == APR_SUCCESS)
        return rv;
    destroy(member);
    return zk_note_prefix(note, rv, "server %d does not start", member->id);
}

void zk_testbed_reap(zk_testbed_t *bed, zk_testbed_member_t *member)
{
    if (member->server == NULL || !atomic_load(&member->has_ended))
        return;
    plat_thread_join(member->thread);
    destroy(member);
    if (member->exit_code == ZK_EXIT_OK)
        return;
    fprintf(bed->verbs->err, "zkserver test: server %d has failed with exit code %d; its log is %s\n", member->id,
            member->exit_code, bed->log_path);
    fflush(bed->verbs->err);
}

static void on_done(zk_control_t *control)
{
    atomic_store(&((sent_order_t *)control)->is_done, true);
    zk_testbed_wake();
}

bool zk_testbed_order(zk_testbed_t *bed, zk_testbed_member_t *member, zk_control_t control)
{
    sent_order_t sent = {.control = control};

    sent.control.done = on_done;
    for (zk_testbed_reap(bed, member); member->server != NULL; zk_testbed_reap(bed, member)) {
        if (zk_control_send(&sent.control, member->server))
            break;
        zk_testbed_sleep(1);
    }
    while (member->server != NULL && !atomic_load(&sent.is_done)) {
        zk_testbed_sleep(SLEEP_MS);
        zk_testbed_reap(bed, member); /* which ends the order */
    }
    if (member->server == NULL || !sent.control.has_view)
        return false;
    member->view = sent.control.view;
    return true;
}

void zk_testbed_stop(zk_testbed_t *bed, zk_testbed_member_t *member, bool is_orderly)
{
    if (member->server != NULL && is_orderly)
        zk_server_stop(member->server, "a command of the test");
    for (zk_testbed_reap(bed, member); member->server != NULL; zk_testbed_reap(bed, member)) {
        if (!is_orderly || zk_testbed_must_end())
            (void)zk_testbed_order(bed, member, (zk_control_t){.order = ZK_CONTROL_KILL});
        if (member->server != NULL && !atomic_load(&member->has_ended))
            zk_testbed_sleep(SLEEP_MS);
    }
}
