/* pod_api.c -- reads the replicas of the StatefulSet and its claims from the API of Kubernetes.
 *
 * Token and authority are read for each request, because the kubelet replaces them.  It does not renew the token of a
 * terminating pod (Kubernetes issue 116481), so the rejection of an expired token counts as an outage of the API. */
#include "zkserver/pod/pod.h"

#include <string.h>
#include <apr_strings.h>
#include <apr_time.h>

#include "base/base64.h"
#include "base/value.h"
#include "cli/json_reader.h"

enum { HTTPS_PORT = 443, FOUND = 200, UNAUTHORIZED = 401, FORBIDDEN = 403, NOT_FOUND = 404, DEPTH_MAX = 16 };
enum { CLOCK_SKEW_SECONDS = 60 };

/* ---- JSON ---- */

static bool is_next(zk_cli_json_t *json, char first)
{
    const uint8_t *at = json->at;

    while (at < json->end && (*at == ' ' || *at == '\n' || *at == '\r' || *at == '\t'))
        at++;
    return at < json->end && *at == (uint8_t)first;
}

static void skip_value(zk_cli_json_t *json, int depth)
{
    bool is_object = is_next(json, '{'), is_first = true;

    if (depth > DEPTH_MAX) {
        zk_cli_json_fail(json, "nested too deeply");
    } else if (is_object || is_next(json, '[')) {
        zk_cli_json_open(json, is_object ? '{' : '[');
        while (zk_cli_json_more(json, is_object ? '}' : ']', &is_first)) {
            if (is_object)
                zk_cli_json_key(json);
            skip_value(json, depth + 1);
        }
    } else if (is_next(json, '"')) {
        zk_cli_json_take_string(json);
    } else if (!zk_cli_json_take_word(json, "null") && !zk_cli_json_take_word(json, "true") &&
               !zk_cli_json_take_word(json, "false")) {
        zk_cli_json_take_integer(json, INT64_MIN, INT64_MAX);
    }
}

/* Read an object; returns the number that its members with the names of PATH lead to, or 0, which is left out. */
static int64_t find_number(zk_cli_json_t *json, const char *const *path, int64_t max)
{
    bool is_first = true;
    int64_t number = 0;

    zk_cli_json_open(json, '{');
    while (zk_cli_json_more(json, '}', &is_first)) {
        if (!zk_str_equal(zk_cli_json_key(json), zk_str(path[0])))
            skip_value(json, 0);
        else if (path[1] != NULL)
            number = find_number(json, path + 1, max);
        else
            number = zk_cli_json_take_integer(json, 0, max);
    }
    return number;
}

static bool parse_replicas(const char *body, const char *part, int32_t *replicas, zk_note_t *note)
{
    const char *const members[] = {part, "replicas", NULL};
    zk_arena_t *arena = zk_arena_create();
    zk_cli_json_t json = zk_cli_json_reader(zk_str(body), arena, note);
    bool is_valid;

    *replicas = (int32_t)find_number(&json, members, INT32_MAX);
    is_valid = zk_cli_json_finish(&json);
    zk_arena_destroy(arena);
    return is_valid;
}

bool zk_pod_parse_scale(const char *body, int32_t *replicas, zk_note_t *note)
{
    return parse_replicas(body, "spec", replicas, note);
}

/* Has the JSON Web Token TOKEN expired, also if the clock of the API is a little ahead?  False for other tokens. */
static bool has_expired(const char *token, apr_pool_t *scratch)
{
    const char *const members[] = {"exp", NULL};
    const char *dot = strchr(token, '.');
    char *claims = dot != NULL ? apr_pstrndup(scratch, dot + 1, strcspn(dot + 1, ".")) : apr_pstrdup(scratch, "");
    zk_buffer_t text = ZK_BUFFER_INIT;
    zk_arena_t *arena = zk_arena_create();
    zk_note_t ignored = {""};
    int64_t end_seconds = 0;

    for (char *at = claims; (at = strpbrk(at, "-_")) != NULL;) /* the alphabet for URLs */
        *at = *at == '-' ? '+' : '/';
    if (zk_base64_decode(&text, zk_str(claims)) && zk_buffer_size(&text) > 0) {
        zk_str_t object = zk_str_n((const char *)zk_buffer_bytes(&text), zk_buffer_size(&text));
        zk_cli_json_t json = zk_cli_json_reader(object, arena, &ignored);

        end_seconds = find_number(&json, members, INT64_MAX);
    }
    zk_arena_destroy(arena);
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
