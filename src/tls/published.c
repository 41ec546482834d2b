/* published.c -- fetches what authorities publish about revoked certificates, on a thread of its own, and keeps it.
 *
 * The thread may wait for a server longer than the documents are wanted.  It therefore shares them, and the last of
 * the two sides frees them.
 *
 * Lists are fetched again as long as the configuration lives; answers about single certificates only if somebody has
 * needed them within ZK_TLS_REFRESH_MS. */
#include "tls/published.h"

#include <string.h>
#include <apr_strings.h>
#include <apr_thread_cond.h>
#include <apr_thread_mutex.h>
#include <openssl/err.h>
#include <openssl/http.h>
#include <openssl/x509v3.h>

#include "base/plat.h"
#include "base/text.h"
#include "tls/fetch.h"

enum { URL_BYTES_MAX = 1000, IDLE_MS = 60000 };

/* A document: a list, or the answer to a question, in the bytes that are sent. */
typedef struct published_entry {
    char *url;
    unsigned char *question; /* NULL: this is a list */
    int question_size;
    X509_CRL *list;        /* NULL: not fetched yet */
    unsigned char *answer; /* the same */
    int answer_size;
    int64_t due_ms;    /* when it is fetched next */
    bool has_failed;   /* the last time */
    bool is_momentary; /* ANSWER names no time of the next one */
    int64_t used_ms;   /* when ANSWER was asked for last */
} published_entry_t;

struct zk_tls_published {
    apr_pool_t *pool;
    apr_thread_mutex_t *lock; /* of all below */
    apr_thread_cond_t *work;
    published_entry_t **entries; /* only the thread removes any */
    int count, capacity, lists;
    int owners; /* the creator and the thread */
    bool is_stopped;
};

/* ---- the thread ---- */

static void free_entry(published_entry_t *entry)
{
    X509_CRL_free(entry->list);
    OPENSSL_free(entry->answer);
    OPENSSL_free(entry->question);
    zk_free(entry->url);
    zk_free(entry);
}

/* Give up one of the two shares; LOCK is held, and free afterwards. */
static void leave(zk_tls_published_t *published)
{
    bool is_last = --published->owners == 0;

    apr_thread_mutex_unlock(published->lock);
    if (!is_last)
        return;
    for (int i = 0; i < published->count; i++)
        free_entry(published->entries[i]);
    zk_free(published->entries);
    apr_pool_destroy(published->pool);
}

/* Where the entry is that is to be fetched first; -1: there is none. */
static int next_due(const zk_tls_published_t *published)
{
    int first = published->count - 1;

    for (int i = 0; i < published->count; i++)
        if (published->entries[i]->due_ms < published->entries[first]->due_ms)
            first = i;
    return first;
}

/* What the responder of ENTRY answers; NULL: nothing that is of use. */
static OCSP_RESPONSE *ask(const published_entry_t *entry)
{
    char *host = NULL;
    char *port = NULL;
    char *path = NULL;
    int is_https = 0;
    BIO *question = BIO_new_mem_buf(entry->question, entry->question_size);
    BIO *received = NULL;
    OCSP_RESPONSE *answer = NULL;

    if (OSSL_HTTP_parse_url(entry->url, &is_https, NULL, &host, &port, NULL, &path, NULL, NULL) ==
            1 &&
        !is_https)
        received = OSSL_HTTP_transfer(NULL, host, port, path, 0, NULL, NULL, NULL, NULL, NULL, NULL,
                                      0, NULL, "application/ocsp-request", question,
                                      "application/ocsp-response", 1, ZK_TLS_ANSWER_BYTES_MAX,
                                      ZK_TLS_FETCH_TIMEOUT_S, 0);
    if (received != NULL)
        answer = d2i_OCSP_RESPONSE_bio(received, NULL);
    if (answer != NULL && OCSP_response_status(answer) != OCSP_RESPONSE_STATUS_SUCCESSFUL) {
        OCSP_RESPONSE_free(answer);
        answer = NULL;
    }
    BIO_free(received);
    BIO_free(question);
    OPENSSL_free(host);
    OPENSSL_free(port);
    OPENSSL_free(path);
    return answer;
}

/* USUAL_MS, or the time until NEXT (NULL: unknown) if that is shorter; within the bounds. */
static int64_t lifetime_ms(int64_t usual_ms, const ASN1_TIME *next)
{
    int days = 0;
    int seconds = 0;

    if (next != NULL && ASN1_TIME_diff(&days, &seconds, NULL, next) == 1 && days <= 0 &&
        (int64_t)seconds * 1000 < usual_ms)
        usual_ms = (int64_t)seconds * 1000;
    return usual_ms < ZK_TLS_RETRY_MS     ? ZK_TLS_RETRY_MS
           : usual_ms > ZK_TLS_REFRESH_MS ? ZK_TLS_REFRESH_MS
                                          : usual_ms;
}

/* Keep LIST, of SIZE bytes, or the former one if it is NULL; returns for how long. */
static int64_t keep_list(published_entry_t *entry, X509_CRL *list, size_t size)
{
    if (list == NULL)
        return ZK_TLS_RETRY_MS;
    X509_CRL_free(entry->list);
    entry->list = list;
    return lifetime_ms((int64_t)(1 + size / ZK_TLS_LIST_STEP_BYTES) * ZK_TLS_LIST_MS,
                       X509_CRL_get0_nextUpdate(list));
}

/* The same for ANSWER.  It counts until the responder has another one; only for the moment if it does not say when
 * that is, and hardly at all if it does not know the certificate. */
static int64_t keep_answer(published_entry_t *entry, OCSP_RESPONSE *answer)
{
    OCSP_BASICRESP *basic = answer != NULL ? OCSP_response_get1_basic(answer) : NULL;
    OCSP_SINGLERESP *one = basic != NULL ? OCSP_resp_get0(basic, 0) : NULL;
    ASN1_GENERALIZEDTIME *next = NULL;
    int64_t left_ms = ZK_TLS_RETRY_MS;

    if (one != NULL &&
        OCSP_single_get0_status(one, NULL, NULL, NULL, &next) != V_OCSP_CERTSTATUS_UNKNOWN)
        left_ms = lifetime_ms(next != NULL ? ZK_TLS_REFRESH_MS : ZK_TLS_MOMENT_MS, next);
    if (answer != NULL || entry->is_momentary) {
        OPENSSL_free(entry->answer);
        entry->answer = NULL;
    }
    if (answer != NULL) {
        entry->answer_size = i2d_OCSP_RESPONSE(answer, &entry->answer);
        entry->is_momentary = next == NULL;
    }
    OCSP_BASICRESP_free(basic);
    OCSP_RESPONSE_free(answer);
    return left_ms;
}

/* ENTRY stays as it is while LOCK is free, but for `used_ms`. */
static void fetch(zk_tls_published_t *published, published_entry_t *entry)
{
    X509_CRL *list = NULL;
    OCSP_RESPONSE *answer = NULL;
    size_t size = 0;

    apr_thread_mutex_unlock(published->lock);
    if (entry->question == NULL)
        list = zk_tls_fetch_list(entry->url, ZK_TLS_FETCH_TIMEOUT_S, &size);
    else
        answer = ask(entry);
    ERR_clear_error();
    apr_thread_mutex_lock(published->lock);
    entry->has_failed = list == NULL && answer == NULL;
    entry->due_ms = plat_monotonic_ms() + (entry->question == NULL ? keep_list(entry, list, size)
                                                                   : keep_answer(entry, answer));
}

/* Fetch the document in place INDEX, or forget it if it is an answer that nobody needs. */
static void renew(zk_tls_published_t *published, int index)
{
    published_entry_t *entry = published->entries[index];

    if (entry->question == NULL || entry->due_ms - entry->used_ms <= ZK_TLS_REFRESH_MS) {
        fetch(published, entry);
        return;
    }
    published->entries[index] = published->entries[--published->count];
    free_entry(entry);
}

static void run(void *baton)
{
    zk_tls_published_t *published = baton;

    plat_thread_set_name("tls-revocation");
    apr_thread_mutex_lock(published->lock);
    while (!published->is_stopped) {
        int first = next_due(published);
        int64_t wait_ms =
            first < 0 ? IDLE_MS : published->entries[first]->due_ms - plat_monotonic_ms();

        if (wait_ms > 0)
            (void)apr_thread_cond_timedwait(published->work, published->lock,
                                            (apr_interval_time_t)wait_ms * 1000);
        else
            renew(published, first);
    }
    leave(published);
}

/* ---- the interface ---- */

zk_tls_published_t *zk_tls_published_create(void)
{
    apr_pool_t *pool;
    zk_tls_published_t *published;
    plat_thread_t thread;

    ZK_ASSERT(apr_pool_create_unmanaged_ex(&pool, zk_pool_abort, NULL) == APR_SUCCESS);
    published = apr_pcalloc(pool, sizeof(*published));
    published->pool = pool;
    published->owners = 2;
    if (apr_thread_mutex_create(&published->lock, APR_THREAD_MUTEX_DEFAULT, pool) != APR_SUCCESS ||
        apr_thread_cond_create(&published->work, pool) != APR_SUCCESS ||
        plat_thread_start(&thread, run, published) != APR_SUCCESS) {
        apr_pool_destroy(pool);
        return NULL;
    }
    plat_thread_detach(thread);
    return published;
}

void zk_tls_published_destroy(zk_tls_published_t *published)
{
    if (published == NULL)
        return;
    apr_thread_mutex_lock(published->lock);
    published->is_stopped = true;
    apr_thread_cond_signal(published->work);
    leave(published);
}

/* ---- looking for documents ---- */

static published_entry_t *add(zk_tls_published_t *published, const char *url)
{
    published_entry_t *entry = zk_calloc(1, sizeof(*entry));

    if (published->count == published->capacity) {
        published->capacity = published->capacity == 0 ? 16 : 2 * published->capacity;
        published->entries = zk_realloc(published->entries,
                                        (size_t)published->capacity * sizeof(*published->entries));
    }
    entry->url = zk_text_copy(url);
    published->entries[published->count++] = entry;
    apr_thread_cond_signal(published->work);
    return entry;
}

/* The answer to the SIZE bytes of QUESTION from URL, or without QUESTION the list there; a new one if there is none.
 * NULL: there are too many. */
static published_entry_t *find_or_add(zk_tls_published_t *published, const char *url,
                                      const unsigned char *question, int size)
{
    published_entry_t *entry;

    for (int i = 0; i < published->count; i++) {
        entry = published->entries[i];
        if (entry->question_size == size &&
            (size == 0 || memcmp(entry->question, question, (size_t)size) == 0) &&
            strcmp(entry->url, url) == 0)
            return entry;
    }
    if (question == NULL ? published->lists == ZK_TLS_LISTS_MAX
                         : published->count - published->lists == ZK_TLS_ANSWERS_MAX)
        return NULL;
    entry = add(published, url);
    if (question == NULL) {
        published->lists++;
    } else {
        entry->question = OPENSSL_memdup(question, (size_t)size);
        entry->question_size = size;
    }
    return entry;
}

/* Why the document of ENTRY (NULL: there are too many) is not here; it is WHAT, at URL. */
static apr_status_t tell_missing(const published_entry_t *entry, const char *what, const char *url,
                                 zk_note_t *note)
{
    if (entry == NULL)
        return zk_note(note, ZK_E_FULL, "there are too many to keep %s at %s", what, url);
    if (entry->has_failed)
        return zk_note(note, ZK_E_NOT_FOUND, "%s at %s cannot be fetched", what, url);
    return zk_note(note, APR_EAGAIN, "%s at %s is being fetched; try again", what, url);
}

/* Add the list at PLACE to LISTS.  RV and NOTE are about the places before; returns the same for all. */
static apr_status_t add_list(zk_tls_published_t *published, const GENERAL_NAME *place,
                             STACK_OF(X509_CRL) * lists, apr_status_t rv, zk_note_t *note)
{
    const char *url =
        place->type == GEN_URI ? (const char *)ASN1_STRING_get0_data(place->d.ia5) : "";
    const published_entry_t *entry;

    if (!zk_tls_fetch_can(url) || strlen(url) >= URL_BYTES_MAX)
        return rv;
    apr_thread_mutex_lock(published->lock);
    entry = find_or_add(published, url, NULL, 0);
    if (entry != NULL && entry->list != NULL && X509_CRL_up_ref(entry->list) == 1) {
        sk_X509_CRL_push(lists, entry->list);
        note->text[0] = '\0';
        rv = APR_SUCCESS;
    } else if (rv != APR_SUCCESS && rv != APR_EAGAIN) {
        rv = tell_missing(entry, "the list of revoked certificates", url, note);
    }
    apr_thread_mutex_unlock(published->lock);
    return rv;
}

apr_status_t zk_tls_published_list(zk_tls_published_t *published, const X509 *certificate,
                                   STACK_OF(X509_CRL) * lists, zk_note_t *note)
{
    CRL_DIST_POINTS *points =
        X509_get_ext_d2i(certificate, NID_crl_distribution_points, NULL, NULL);
    apr_status_t rv =
        zk_note(note, ZK_E_NOT_FOUND,
                "it names no list of revoked certificates at an address with http: or file:");

    for (int i = 0; i < sk_DIST_POINT_num(points); i++) {
        const DIST_POINT_NAME *point = sk_DIST_POINT_value(points, i)->distpoint;

        for (int k = 0;
             point != NULL && point->type == 0 && k < sk_GENERAL_NAME_num(point->name.fullname);
             k++)
            rv = add_list(published, sk_GENERAL_NAME_value(point->name.fullname, k), lists, rv,
                          note);
    }
    CRL_DIST_POINTS_free(points);
    return rv;
}

/* The first address in CERTIFICATE of a responder that speaks HTTP. */
static bool read_responder(char url[URL_BYTES_MAX], X509 *certificate)
{
    STACK_OF(OPENSSL_STRING) *all = X509_get1_ocsp(certificate);

    url[0] = '\0';
    for (int i = 0; i < sk_OPENSSL_STRING_num(all) && url[0] == '\0'; i++) {
        const char *one = sk_OPENSSL_STRING_value(all, i);

        if (strncmp(one, "http://", 7) == 0 && strlen(one) < URL_BYTES_MAX)
            apr_cpystrn(url, one, URL_BYTES_MAX);
    }
    X509_email_free(all);
    return url[0] != '\0';
}

/* The bytes of a request for the state of ID. */
static int make_question(unsigned char **question, const OCSP_CERTID *id)
{
    OCSP_REQUEST *request = OCSP_REQUEST_new();
    int size;

    *question = NULL;
    OCSP_request_add0_id(request, OCSP_CERTID_dup((OCSP_CERTID *)(uintptr_t)id));
    size = i2d_OCSP_REQUEST(request, question);
    OCSP_REQUEST_free(request);
    return size;
}

apr_status_t zk_tls_published_answer(zk_tls_published_t *published, OCSP_RESPONSE **answer,
                                     X509 *certificate, const OCSP_CERTID *id, zk_note_t *note)
{
    char url[URL_BYTES_MAX];
    unsigned char *question;
    const unsigned char *bytes;
    int size;
    published_entry_t *entry;
    apr_status_t rv = APR_SUCCESS;

    *answer = NULL;
    if (!read_responder(url, certificate))
        return zk_note(note, ZK_E_NOT_FOUND, "it names no OCSP responder that HTTP can ask");
    size = make_question(&question, id);
    apr_thread_mutex_lock(published->lock);
    entry = find_or_add(published, url, question, size);
    if (entry != NULL)
        entry->used_ms = plat_monotonic_ms();
    if (entry != NULL && entry->answer != NULL) {
        bytes = entry->answer;
        *answer = d2i_OCSP_RESPONSE(NULL, &bytes, entry->answer_size);
    }
    if (*answer == NULL)
        rv = tell_missing(entry, "the answer of the OCSP responder", url, note);
    apr_thread_mutex_unlock(published->lock);
    OPENSSL_free(question);
    return rv;
}
