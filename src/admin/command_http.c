/* command_http.c -- serves the AdminServer's commands by HTTP.
 *
 * As upstream, errors of commands come with status 200: what reads them looks at the member `error`. */
#include "admin/command_http.h"

#include <string.h>
#include <apr_strings.h>

#include "admin/command.h"
#include "admin/http_inquiry.h"

typedef struct commands {
    const char *url;
    zk_inquiries_t *inquiries;
    const zk_access_rules_t *rules;
} commands_t;

typedef struct command_inquiry {
    zk_http_inquiry_t http;
    zk_command_t *command;
} command_inquiry_t;

static bool step(zk_inquiry_t *inquiry, const zk_admin_facts_t *facts, zk_buffer_t *out)
{
    return zk_command_step(((command_inquiry_t *)inquiry)->command, facts, out);
}

static void destroy(zk_inquiry_t *inquiry)
{
    zk_command_destroy(((command_inquiry_t *)inquiry)->command);
    zk_free(inquiry);
}

static void answer_list(const commands_t *commands, zk_http_exchange_t *exchange)
{
    zk_buffer_t page = ZK_BUFFER_INIT;

    zk_command_write_list(commands->url, &page);
    zk_http_answer(exchange, 200, NULL, zk_buffer_bytes(&page), zk_buffer_size(&page));
    zk_buffer_free(&page);
}

/* Why EXCHANGE gets no names of znodes from ROW, which may be NULL; NULL: it does, or ROW has none. */
static const char *why_withheld(const commands_t *commands, const zk_command_row_t *row,
                                const zk_http_exchange_t *exchange)
{
    const char *error, *word;

    if (row == NULL)
        return NULL;
    word = row->aliases[0] != NULL ? row->aliases[0] : row->name;
    if (strstr("dump wchc wchp", word) == NULL ||
        (strstr(commands->rules->allowed_words, word) != NULL &&
         !zk_access_needs_certificate(commands->rules, exchange)))
        return NULL;
    return zk_access_admit(commands->rules, exchange, &error) != 0 ? error : NULL;
}

static void handle(void *baton, zk_http_exchange_t *exchange)
{
    const commands_t *commands = baton;
    const char *name = zk_http_path_below(exchange);
    const zk_command_row_t *row;
    command_inquiry_t *inquiry;

    name += *name == '/';
    if (*name == '\0') {
        answer_list(commands, exchange);
        return;
    }
    inquiry = zk_calloc(1, sizeof(*inquiry));
    row = zk_command_find(name);
    inquiry->command = zk_command_create(row, name, zk_http_query(exchange, "traceMask", 0));
    zk_command_withhold_names(inquiry->command, why_withheld(commands, row, exchange));
    inquiry->http.inquiry.step = step;
    inquiry->http.inquiry.destroy = destroy;
    zk_http_inquire(&inquiry->http, commands->inquiries, exchange);
}

const char *zk_command_url(const char *url, apr_pool_t *pool)
{
    size_t size = strlen(url);

    while (size > 0 && url[size - 1] == '/')
        size--;
    return apr_pstrcat(pool, *url == '/' ? "" : "/", apr_pstrmemdup(pool, url, size), NULL);
}

void zk_command_add_routes(zk_http_t *http, const char *url, zk_inquiries_t *inquiries,
                           const zk_access_rules_t *rules, apr_pool_t *pool)
{
    commands_t *commands = apr_palloc(pool, sizeof(*commands));
    zk_http_route_t route = {.methods = ZK_HTTP_GET, .has_paths_below = true, .handle = handle};

    *commands = (commands_t){zk_command_url(url, pool), inquiries, rules};
    route.path = commands->url;
    route.baton = commands;
    zk_http_add(http, &route);
}
