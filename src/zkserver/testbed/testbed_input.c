/* testbed_input.c -- receives lines of input and stop requests for `zkserver test`, and wakes the thread of the verb.
 *
 * The threads that read input and receive signals cannot be joined, so all that they use lives until the process
 * ends. */
#include "zkserver/testbed/testbed.h"

#include <string.h>
#include <apr_thread_cond.h>
#include <apr_thread_mutex.h>

#include "base/decode.h"
#include "base/plat_parent.h"

enum { READ_BYTES = 1024 };

static struct {
    apr_pool_t *pool;
    apr_allocator_t *allocator; /* of the pool, in whose memory LeakSanitizer does not look for it */
    apr_thread_mutex_t *lock;
    apr_thread_cond_t *signal, *taken;
    bool is_woken; /* under the lock */
    char *line;    /* the same; NULL: the reader may put the next one here */
    atomic_bool has_input_ended, has_stop_come;
} inbox;

void zk_testbed_wake(void)
{
    apr_thread_mutex_lock(inbox.lock);
    inbox.is_woken = true;
    apr_thread_cond_signal(inbox.signal);
    apr_thread_mutex_unlock(inbox.lock);
}

void zk_testbed_sleep(int64_t ms)
{
    apr_thread_mutex_lock(inbox.lock);
    if (!inbox.is_woken)
        (void)apr_thread_cond_timedwait(inbox.signal, inbox.lock, apr_time_from_msec(ms));
    inbox.is_woken = false;
    apr_thread_mutex_unlock(inbox.lock);
}

static void on_stop(void *baton, const char *reason)
{
    (void)baton;
    (void)reason;
    atomic_store(&inbox.has_stop_come, true);
    zk_testbed_wake();
}

/* .NET may begin its output with a byte-order mark. */
static void pass_on(const char *line, size_t length)
{
    size_t mark = length <= ZK_TESTBED_LINE_BYTES_MAX ? zk_decode_mark_size(line, length) : 0;

    apr_thread_mutex_lock(inbox.lock);
    while (inbox.line != NULL)
        apr_thread_cond_wait(inbox.taken, inbox.lock);
    inbox.line = memcpy(zk_calloc(1, length + 1), line + mark, length - mark);
    apr_thread_mutex_unlock(inbox.lock);
    zk_testbed_wake();
}

static void read_lines(void *baton)
{
    char bytes[READ_BYTES], line[ZK_TESTBED_LINE_BYTES_MAX + 1];
    size_t length = 0, got;

    (void)baton;
    plat_thread_set_name("input");
    while ((got = plat_parent_read(bytes, sizeof(bytes))) > 0)
        for (size_t i = 0; i < got; i++) {
            if (bytes[i] == '\n') {
                pass_on(line, length);
                length = 0;
            } else if (length < sizeof(line)) {
                line[length++] = bytes[i] != '\0' ? bytes[i] : '?';
            }
        }
    if (length > 0)
        pass_on(line, length);
    atomic_store(&inbox.has_input_ended, true);
    zk_testbed_wake();
}

apr_status_t zk_testbed_listen(void)
{
    plat_thread_t reader;
    apr_status_t rv;

    plat_parent_attach();
    apr_pool_create_unmanaged_ex(&inbox.pool, zk_pool_abort, NULL);
    inbox.allocator = apr_pool_allocator_get(inbox.pool);
    rv = apr_thread_mutex_create(&inbox.lock, APR_THREAD_MUTEX_DEFAULT, inbox.pool);
    if (rv == APR_SUCCESS)
        rv = apr_thread_cond_create(&inbox.signal, inbox.pool);
    if (rv == APR_SUCCESS)
        rv = apr_thread_cond_create(&inbox.taken, inbox.pool);
    if (rv == APR_SUCCESS)
        rv = plat_stop_listen(on_stop, NULL);
    if (rv != APR_SUCCESS || !plat_parent_has_input())
        return rv;
    rv = plat_thread_start(&reader, read_lines, NULL);
    if (rv == APR_SUCCESS)
        plat_thread_detach(reader);
    return rv;
}

bool zk_testbed_must_end(void)
{
    return atomic_load(&inbox.has_stop_come) || plat_parent_has_ended();
}

bool zk_testbed_take_line(char **line)
{
    bool has_ended = atomic_load(&inbox.has_input_ended); /* read first: the last line comes before it */

    apr_thread_mutex_lock(inbox.lock);
    *line = inbox.line;
    inbox.line = NULL;
    apr_thread_cond_signal(inbox.taken);
    apr_thread_mutex_unlock(inbox.lock);
    return *line != NULL || !has_ended;
}
