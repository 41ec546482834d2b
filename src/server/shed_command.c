/* shed_command.c -- serves the AdminServer's command `shed_connections`: closes a percentage of the connections.
 *
 * Upstream asks for all permissions on the root, which everybody has by default.  A request from another machine needs
 * the rights of `reconfig` as well.
 *
 * Facts: upstream Commands.java (ShedConnectionsCommand), after 3.9. */
#include "server/shed_command.h"

#include <string.h>
#include <apr_strings.h>
#include <jansson.h>

#include "admin/access.h"
#include "admin/command.h"
#include "admin/command_http.h"
#include "base/json.h"
#include "audit/event.h"
#include "base/log.h"
#include "base/value.h"
#include "server/backup.h"
#include "server/server_internal.h"

#define NAME "shed_connections"

enum { BODY_BYTES_MAX = 1024 };

typedef struct shed_body {
    zk_server_t *server;
    size_t size;
    char text[BODY_BYTES_MAX + 1];
} shed_body_t;

typedef struct shed_request {
    zk_backup_request_t request;
    const char *fault; /* of the body; NULL: none */
    int64_t percentage;
} shed_request_t;

/* ---- the body ---- */

/* Read *PERCENTAGE from TEXT, an object of JSON; returns what is wrong, or NULL.  The number may be quoted. */
static const char *read_percentage(int64_t *percentage, const char *text)
{
    json_t *body = json_loads(text, JSON_DECODE_INT_AS_REAL, NULL); /* so that a huge number is only out of range */
    const json_t *value = json_object_get(body, "percentage");
    const char *fault = NULL;
    char number[32];

    snprintf(number, sizeof(number), "%.17g", json_is_number(value) ? json_number_value(value) : -1.0);
    if (text[strspn(text, " \t\r\n")] == '\0')
        fault = "Request body is required";
    else if (!json_is_object(body))
        fault = "Invalid JSON or failed to read request body: it has to be like {\"percentage\": 25}";
    else if (value == NULL)
        fault = "Missing required field: percentage";
    else if (!zk_value_parse_int(json_is_string(value) ? json_string_value(value) : number, percentage, 0, 100))
        fault = "Percentage must be between 0 and 100";
    json_decref(body);
    return fault;
}

/* ---- the main thread ---- */

static void audit(const zk_backup_request_t *request, const char *result)
{
    const zk_access_claim_t claim = {request->authorization, request->address, request->subject};
    zk_str_t user = zk_access_user(&claim);
    char name[256];

    snprintf(name, sizeof(name), "%.*s", (int)zk_str_size(user), user.data);
    zk_audit_log_admin(request->server->audit, name, request->address, "shedConnections", result);
}

/* Answer ASKED if it is not to be carried out. */
static bool refuses(const shed_request_t *asked, const zk_admin_facts_t *facts)
{
    const zk_backup_request_t *request = &asked->request;
    const zk_access_claim_t claim = {request->authorization, request->address, request->subject};
    int64_t last_us = 0;
    const zk_backup_rules_t rules = {.is_enabled = true, .last_us = &last_us};

    if (zk_backup_refuses(request, facts, &rules))
        return true;
    if (!zk_access_is_super(facts->replica, &claim)) {
        audit(request, ZK_AUDIT_FAILURE);
        zk_backup_answer(request, 403, "Not authorized: only the superuser may do this; `zkserver password "
                                       "HOST:PORT` prints its password on this server's machine");
        return true;
    }
    if (asked->fault != NULL)
        zk_backup_answer(request, 400, asked->fault);
    return asked->fault != NULL;
}

static bool shed(zk_inquiry_t *inquiry, const zk_admin_facts_t *facts, zk_buffer_t *out)
{
    shed_request_t *asked = (shed_request_t *)inquiry;
    zk_server_t *server = asked->request.server;
    zk_event_t event = {.type = ZK_EVENT_SHED};
    zk_buffer_t answer = ZK_BUFFER_INIT;
    zk_json_writer_t json;

    (void)out;
    if (refuses(asked, facts))
        return false;
    event.shed.count = (int32_t)((zk_replica_count_clients(server->replica) * asked->percentage + 50) / 100);
    if (event.shed.count > 0)
        zk_server_step(server, &event);
    zk_info("Shed %d connections (%" PRId64 "%%)", event.shed.count, asked->percentage);
    audit(&asked->request, ZK_AUDIT_SUCCESS);
    zk_json_begin(&json, &answer);
    zk_json_open_object(&json, NULL);
    zk_json_integer(&json, "connections_shed", event.shed.count);
    zk_json_integer(&json, "percentage_requested", asked->percentage);
    zk_json_text(&json, "command", NAME);
    zk_json_null(&json, "error");
    zk_json_close(&json);
    zk_http_answer(asked->request.exchange, 200, "application/json", zk_buffer_bytes(&answer), zk_buffer_size(&answer));
    zk_buffer_free(&answer);
    return false;
}

/* ---- HTTP ---- */

static bool take_part(void *baton, zk_http_exchange_t *exchange, const void *bytes, size_t size, bool is_last)
{
    shed_body_t *body = baton;
    shed_request_t *asked;

    ZK_ASSERT(size <= BODY_BYTES_MAX - body->size); /* the route's limit */
    if (size > 0)
        memcpy(body->text + body->size, bytes, size);
    body->size += size;
    if (!is_last)
        return true;
    asked = zk_calloc(1, sizeof(*asked));
    asked->fault = read_percentage(&asked->percentage, body->text);
    (void)zk_backup_ask(&asked->request, body->server, exchange, NAME, shed);
    return true;
}

static void closed(void *baton, zk_http_exchange_t *exchange)
{
    (void)exchange;
    zk_free(baton);
}

static void handle(void *baton, zk_http_exchange_t *exchange)
{
    static const zk_http_events_t events = {NULL, NULL, closed};
    shed_body_t *body = zk_calloc(1, sizeof(*body));

    body->server = baton;
    zk_http_set_events(exchange, &events, body);
    zk_http_receive(exchange, take_part, body);
}

void zk_shed_command_add_routes(zk_server_t *server, zk_http_t *http, const char *url)
{
    static const char *const names[] = {"/" NAME, "/shed"};

    for (int i = 0; i < 2; i++)
        zk_http_add(http,
                    &(zk_http_route_t){apr_pstrcat(server->pool, zk_command_url(url, server->pool), names[i], NULL),
                                       ZK_HTTP_POST, false, BODY_BYTES_MAX, handle, server});
}
