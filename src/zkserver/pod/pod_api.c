/* pod_api.c -- reads the replicas of the StatefulSet and its claims from the API of Kubernetes.
 *
 * Token and authority are read for each request, because the kubelet replaces them.  It does not renew the token of a
 * terminating pod (Kubernetes issue 116481), so the rejection of an expired token counts as an outage of the API. */
#include "zkserver/pod/pod.h"

#include <string.h>
#include <apr_strings.h>
#include <apr_time.h>
#include <jansson.h>

#include "base/base64.h"
#include "base/value.h"

enum { HTTPS_PORT = 443, FOUND = 200, UNAUTHORIZED = 401, FORBIDDEN = 403, NOT_FOUND = 404 };
enum { CLOCK_SKEW_SECONDS = 60 };

/* ---- JSON ---- */

/* The API leaves out a number that is 0. */
static bool parse_replicas(const char *body, const char *part, int32_t *replicas, zk_note_t *note)
{
    json_error_t error;
    json_t *json = json_loads(body, JSON_ALLOW_NUL, &error);
    json_int_t number = 0;
    bool is_read = json != NULL && json_unpack_ex(json, &error, 0, "{s?{s?I}}", part, "replicas", &number) == 0;
    bool is_valid = is_read && number >= 0 && number <= INT32_MAX;

    json_decref(json);
    *replicas = is_valid ? (int32_t)number : 0;
    if (!is_valid)
        zk_note(note, APR_SUCCESS, "%s", is_read ? "replicas is out of range" : error.text);
    return is_valid;
}

bool zk_pod_parse_scale(const char *body, int32_t *replicas, zk_note_t *note)
{
    return parse_replicas(body, "spec", replicas, note);
}

/* Has the JSON Web Token TOKEN expired, also if the clock of the API is a little ahead?  False for other tokens. */
static bool has_expired(const char *token, apr_pool_t *scratch)
{
    const char *dot = strchr(token, '.');
    char *claims = dot != NULL ? apr_pstrndup(scratch, dot + 1, strcspn(dot + 1, ".")) : apr_pstrdup(scratch, "");
    zk_buffer_t text = ZK_BUFFER_INIT;
    int64_t end_seconds = 0;

    for (char *at = claims; (at = strpbrk(at, "-_")) != NULL;) /* the alphabet for URLs */
        *at = *at == '-' ? '+' : '/';
    if (zk_base64_decode(&text, zk_str(claims)) && zk_buffer_size(&text) > 0) {
        json_t *json = json_loadb((const char *)zk_buffer_bytes(&text), zk_buffer_size(&text), JSON_ALLOW_NUL, NULL);

        end_seconds = json_integer_value(json_object_get(json, "exp"));
        json_decref(json);
    }
    zk_buffer_free(&text);
    return end_seconds > 0 && end_seconds <= apr_time_sec(apr_time_now()) + CLOCK_SKEW_SECONDS;
}

/* ---- requests ---- */

static apr_status_t prepare(zk_pod_request_t *request, const zk_pod_t *pod, apr_pool_t *pool, zk_note_t *note)
{
    const zk_tls_settings_t settings = {.prefix = "ssl.",
                                        .trust = {.path = apr_pstrcat(pool, pod->account, "/ca.crt", NULL)},
                                        .client_auth = ZK_TLS_AUTH_NONE,
                                        .verifies_server = true};
    char *host = NULL, *scope = NULL, *token = NULL;
    apr_port_t port = 0;
    size_t size = 0;
    apr_status_t rv;

    if (apr_parse_addr_port(&host, &scope, &port, pod->api, pool) != APR_SUCCESS || host == NULL)
        return zk_note(note, ZK_E_USAGE, "PADDOCK_POD_API is '%s', and not HOST[:PORT]", pod->api);
    rv = zk_config_read_whole(apr_pstrcat(pool, pod->account, "/token", NULL), &token, &size, pool, note);
    if (rv != APR_SUCCESS)
        return rv;
    token[size] = '\0';
    request->host = host;
    request->port = port != 0 ? port : (uint16_t)HTTPS_PORT;
    request->token = zk_value_trim(token, pool);
    return zk_connect_make_layer(&request->layer, &settings, pool, note);
}

/* *BODY is the object at PATH; NULL: there is none. */
static apr_status_t get(const zk_pod_t *pod, const char *path, const char **body, apr_pool_t *pool, zk_note_t *note)
{
    zk_pod_request_t request = {.path = path};
    int status = 0;
    apr_status_t rv = prepare(&request, pod, pool, note);

    if (rv == APR_SUCCESS)
        rv = zk_pod_get(&request, &status, body, pool, note);
    if (rv == APR_SUCCESS && status == UNAUTHORIZED && has_expired(request.token, pool))
        rv = zk_note(note, ZK_E_CLOSED, "the token of this pod has expired");
    if (rv == APR_SUCCESS && status != FOUND && status != NOT_FOUND)
        rv = zk_note(note, status == UNAUTHORIZED || status == FORBIDDEN ? APR_EACCES : ZK_E_CLOSED, "status %d for %s",
                     status, path);
    if (rv != APR_SUCCESS)
        return zk_note_prefix(note, rv, "the API of Kubernetes cannot be asked");
    if (status == NOT_FOUND)
        *body = NULL;
    return APR_SUCCESS;
}

static const char *scale_path(const zk_pod_t *pod, apr_pool_t *pool)
{
    return apr_psprintf(pool, "/apis/apps/v1/namespaces/%s/statefulsets/%s/scale", pod->space, pod->set);
}

bool zk_pod_lacks_pods(const zk_pod_t *pod, apr_pool_t *scratch)
{
    const char *body = NULL;
    zk_note_t note = {""};
    int32_t wanted, present;

    return get(pod, scale_path(pod, scratch), &body, scratch, &note) == APR_SUCCESS && body != NULL &&
           parse_replicas(body, "spec", &wanted, &note) && parse_replicas(body, "status", &present, &note) &&
           present < wanted;
}

apr_status_t zk_pod_ask_replicas(const zk_pod_t *pod, int32_t *replicas, apr_pool_t *scratch, zk_note_t *note)
{
    const char *path = scale_path(pod, scratch);
    const char *body = NULL;
    apr_status_t rv = get(pod, path, &body, scratch, note);

    *replicas = 0;
    if (rv == APR_SUCCESS && body != NULL && !zk_pod_parse_scale(body, replicas, note))
        rv = zk_note_prefix(note, ZK_E_CLOSED, "the answer for %s", path);
    return rv;
}

apr_status_t zk_pod_ask_claim(const zk_pod_t *pod, int32_t ordinal, bool *exists, apr_pool_t *scratch,
                              zk_note_t *note)
{
    const char *path = apr_psprintf(scratch, "/api/v1/namespaces/%s/persistentvolumeclaims/data-%s-%d", pod->space,
                                    pod->set, (int)ordinal);
    const char *body = NULL;
    apr_status_t rv = get(pod, path, &body, scratch, note);

    *exists = body != NULL;
    return rv;
}
