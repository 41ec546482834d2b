/* rights.c -- decides who may make changes in the console, and tells the others why not.
 *
 * The page shows the same sentence beside a disabled button that a request would get. */
#include "console/console_internal.h"

#include "base/log.h"
#include "base/value.h"
#include "wire/opcode.h"

zk_console_writers_t zk_console_read_writers(const zk_config_t *config, apr_pool_t *scratch)
{
    const char *text = config->console_write;

    if (text == nullptr)
        return ZK_CONSOLE_WRITERS_SUPERUSER;
    text = zk_value_trim(text, scratch);
    if (zk_value_same_word(text, "true"))
        return ZK_CONSOLE_WRITERS_ALL;
    if (!zk_value_same_word(text, "false"))
        zk_warn("admin.console.write is neither true nor false, so the console is read-only");
    return ZK_CONSOLE_WRITERS_NONE;
}

zk_code_t zk_console_ask_identities(zk_console_session_t *session, zk_whoami_response_t *identities, zk_arena_t *arena)
{
    zk_code_t code = zk_console_session_call(session, ZK_OP_WHO_AM_I, nullptr, nullptr, &zk_record_whoami_response,
                                             identities, arena);

    if (code != ZK_CODE_OK)
        *identities = (zk_whoami_response_t){};
    return code;
}

bool zk_console_has_superuser(const zk_whoami_response_t *identities)
{
    for (int32_t i = 0; i < identities->client_info.count; i++)
        if (zk_str_equal_c(identities->client_info.items[i].auth_scheme, "super"))
            return true;
    return false;
}

/* The HTTP status with which to deny RIGHT, and the reason in NOTE; 0 if it is granted. */
static int judge(const zk_console_t *console, zk_console_right_t right, bool has_login, bool is_super, zk_note_t *note)
{
    bool needs_super = right == ZK_CONSOLE_AS_SUPERUSER || console->writers == ZK_CONSOLE_WRITERS_SUPERUSER;

    if (console->writers == ZK_CONSOLE_WRITERS_NONE) {
        (void)zk_note(note, APR_SUCCESS, "this console is read-only; use `zkcli`, or remove `admin.console.write` from "
                                         "the server's configuration and restart it");
        return 403;
    }
    if (has_login && (is_super || !needs_super))
        return 0;
    if (right == ZK_CONSOLE_AS_SUPERUSER)
        (void)zk_note(note, APR_SUCCESS, ZK_CONSOLE_DENIED, console->superuser_help);
    else if (needs_super)
        (void)zk_note(note, APR_SUCCESS, "only the superuser may make changes, unless the server has "
                                         "`admin.console.write=true`; %s", console->superuser_help);
    else
        (void)zk_note(note, APR_SUCCESS, "log in to make changes");
    return has_login ? 403 : 401;
}

void zk_console_write_rights(const zk_console_t *console, bool has_login, bool is_super, zk_json_writer_t *json)
{
    zk_note_t note;

    zk_json_bool(json, "superuser", is_super);
    zk_json_text(json, "superuser_help", console->superuser_help);
    zk_json_bool(json, "writes", judge(console, ZK_CONSOLE_TO_WRITE, true, is_super, &note) == 0);
    zk_json_open_object(json, "denials");
    zk_json_text(json, "write",
                 judge(console, ZK_CONSOLE_TO_WRITE, has_login, is_super, &note) != 0 ? note.text : nullptr);
    zk_json_text(json, "superuser",
                 judge(console, ZK_CONSOLE_AS_SUPERUSER, has_login, is_super, &note) != 0 ? note.text : nullptr);
    zk_json_close(json);
}

/* Does VISITOR have RIGHT?  If not, EXCHANGE is answered.  A reload can change who is a superuser. */
static bool has_right(const zk_console_t *console, zk_console_visitor_t *visitor, zk_http_exchange_t *exchange,
                      zk_console_right_t right)
{
    zk_arena_t *arena = zk_arena_create();
    zk_whoami_response_t identities;
    zk_code_t code = zk_console_ask_identities(zk_console_session_of(visitor), &identities, arena);
    zk_note_t note;
    int status = judge(console, right, zk_console_has_login(visitor), zk_console_has_superuser(&identities), &note);

    zk_arena_destroy(arena);
    if (code != ZK_CODE_OK)
        zk_console_refuse_code(exchange, code, "the login");
    else if (status != 0)
        zk_http_refuse(exchange, status, "%s", note.text);
    else if (!zk_console_has_token(visitor, exchange))
        zk_http_refuse(exchange, 403, "the header X-Console-Token is missing or not that of this login: another site "
                                      "may have sent this request; load the page again");
    else
        return true;
    return false;
}

zk_console_visitor_t *zk_console_enter_with(zk_console_t *console, zk_http_exchange_t *exchange,
                                            zk_console_right_t right)
{
    zk_console_visitor_t *visitor = zk_console_enter(console, exchange);

    if (visitor == nullptr || has_right(console, visitor, exchange, right))
        return visitor;
    zk_console_leave(console, visitor);
    return nullptr;
}

zk_console_visitor_t *zk_console_enter_to_write(zk_console_t *console, zk_http_exchange_t *exchange, const char **path)
{
    *path = zk_console_path(exchange);
    return *path != nullptr ? zk_console_enter_with(console, exchange, ZK_CONSOLE_TO_WRITE) : nullptr;
}
