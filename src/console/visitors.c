/* visitors.c -- keeps a client session for each browser, with its login.
 *
 * Without a login, all requests from an address share a session.  A login creates one of its own, which is found by a
 * random cookie, only from the same address.  Changes also need the token that `me` shows: a page of another site
 * can make a browser send the cookie, but cannot read the token.
 *
 * A login by digest adds an identity, as `addauth` does: it proves no more than that its owner knows the password
 * that ACLs name.  Only the superuser's name is rejected with another password.  A login by SASL is checked against
 * the users of the JAAS file.
 *
 * Nobody is a visitor whom the client ports would not serve (admin/access.h).  This is checked for each request, so a
 * login ends as soon as its user is removed or has another password. */
#include "console/console_internal.h"

#include <stdio.h>
#include <string.h>

#include "base/hex.h"

enum { KEY_BYTES = 16 };

struct zk_console_visitor {
    zk_console_visitor_t *next;
    char key[2 * KEY_BYTES + 1]; /* the cookie; "": no login */
    char token[2 * KEY_BYTES + 1];
    char *address;
    char *subject; /* of the certificate; NULL: none */
    char *name;    /* of the login */
    char *scheme;
    char *credential; /* USER:PASSWORD */
    int64_t checked;  /* for zk_access_accepts */
    zk_console_session_t *session;
    bool is_busy;
    bool has_left; /* to be freed when it is not busy any more */
    _Atomic int64_t used_ms; /* the last request, not counting the refreshes of an idle login */
};

static char *copy(const char *text)
{
    return text == NULL ? NULL : memcpy(zk_malloc(strlen(text) + 1), text, strlen(text) + 1);
}

static void make_key(char text[2 * KEY_BYTES + 1])
{
    uint8_t bytes[KEY_BYTES];

    ZK_ASSERT(plat_random_bytes(bytes, sizeof(bytes)) == APR_SUCCESS);
    zk_hex_write(text, bytes, sizeof(bytes));
}

static void free_visitor(zk_console_visitor_t *visitor)
{
    zk_console_session_destroy(visitor->session);
    if (visitor->credential != NULL)
        memset(visitor->credential, 0, strlen(visitor->credential));
    zk_free(visitor->credential);
    zk_free(visitor->address);
    zk_free(visitor->subject);
    zk_free(visitor->name);
    zk_free(visitor->scheme);
    zk_free(visitor);
}

/* ---- finding ---- */

static const char *subject_of(const zk_console_t *console, const zk_http_exchange_t *exchange)
{
    return zk_access_subject(console->rules, exchange);
}

/* The value of our cookie in KEY; "": there is none. */
static void read_cookie(const zk_console_t *console, const zk_http_exchange_t *exchange,
                        char key[2 * KEY_BYTES + 1])
{
    const char *at = zk_http_header(exchange, "Cookie");
    size_t size = strlen(console->cookie);

    key[0] = '\0';
    while (at != NULL) {
        at += strspn(at, "; ");
        if (strncmp(at, console->cookie, size) == 0 && at[size] == '=' &&
            strcspn(at + size + 1, "; ") == 2 * KEY_BYTES) {
            memcpy(key, at + size + 1, 2 * KEY_BYTES);
            key[2 * KEY_BYTES] = '\0';
            return;
        }
        at = strchr(at, ';');
    }
}

static bool is_same_text(const char *a, const char *b)
{
    return a == b || (a != NULL && b != NULL && strcmp(a, b) == 0);
}

/* The visitor with KEY, at the address and with the certificate of EXCHANGE; under the lock. */
static zk_console_visitor_t *find(zk_console_t *console, const zk_http_exchange_t *exchange,
                                  const char *key)
{
    zk_console_visitor_t *visitor = console->visitors;

    while (visitor != NULL && (visitor->has_left || !zk_secret_equal(zk_str(visitor->key), zk_str(key)) ||
                               strcmp(visitor->address, zk_http_client(exchange)) != 0 ||
                               !is_same_text(visitor->subject, subject_of(console, exchange))))
        visitor = visitor->next;
    return visitor;
}

/* Visitors without a login go first, and of equals the one that has been idle for longer. */
static bool goes_before(const zk_console_visitor_t *one, const zk_console_visitor_t *other)
{
    if ((one->key[0] == '\0') != (other->key[0] == '\0'))
        return one->key[0] == '\0';
    return one->used_ms < other->used_ms;
}

/* Take an idle visitor out of the list; NULL: there is none. */
static zk_console_visitor_t *evict(zk_console_t *console)
{
    zk_console_visitor_t **oldest = NULL;
    zk_console_visitor_t **at;
    zk_console_visitor_t *visitor;

    for (at = &console->visitors; *at != NULL; at = &(*at)->next)
        if (!(*at)->is_busy && (oldest == NULL || goes_before(*at, *oldest)))
            oldest = at;
    if (oldest == NULL)
        return NULL;
    visitor = *oldest;
    *oldest = visitor->next;
    console->visitors_count--;
    return visitor;
}

/* Add a visitor, who is busy; under the lock.  NULL: there are too many.  *EVICTED is to be freed without it. */
static zk_console_visitor_t *add(zk_console_t *console, const zk_http_exchange_t *exchange,
                                 zk_console_visitor_t **evicted)
{
    zk_console_visitor_t *visitor;

    *evicted = console->visitors_count >= ZK_CONSOLE_VISITORS_MAX ? evict(console) : NULL;
    if (console->visitors_count >= ZK_CONSOLE_VISITORS_MAX)
        return NULL;
    visitor = zk_calloc(1, sizeof(*visitor));
    visitor->address = copy(zk_http_client(exchange));
    visitor->subject = copy(subject_of(console, exchange));
    visitor->session =
        zk_console_session_create(console->net, console->rules, visitor->address, visitor->subject);
    visitor->is_busy = true;
    visitor->used_ms = plat_monotonic_ms();
    visitor->next = console->visitors;
    console->visitors = visitor;
    console->visitors_count++;
    return visitor;
}

/* The visitor with the login of EXCHANGE; NULL: it has none, or that ends now.  Under the lock. */
static zk_console_visitor_t *find_login(zk_console_t *console, const zk_http_exchange_t *exchange)
{
    char key[2 * KEY_BYTES + 1];
    zk_console_visitor_t *visitor;

    read_cookie(console, exchange, key);
    visitor = key[0] != '\0' ? find(console, exchange, key) : NULL;
    if (visitor == NULL || visitor->scheme == NULL ||
        zk_access_accepts(console->rules, visitor->scheme, visitor->credential, &visitor->checked))
        return visitor;
    visitor->has_left = true;
    return NULL;
}

/* Why the client ports would not serve who has sent EXCHANGE, with the login that it has; 0: they would. */
static int check(zk_console_t *console, const zk_http_exchange_t *exchange, const char **error)
{
    const zk_console_visitor_t *visitor;
    int status;

    zk_console_lock(console);
    visitor = find_login(console, exchange);
    status = zk_access_check(console->rules, exchange, visitor != NULL ? visitor->scheme : NULL, error);
    zk_console_unlock(console);
    return status;
}

/* Without this check, a page whose login has ended would show what anybody may read as if it were all. */
bool zk_console_has_expected_login(zk_console_t *console, zk_http_exchange_t *exchange)
{
    const char *expected = zk_http_header(exchange, "X-Console-Login");
    const zk_console_visitor_t *visitor;
    const char *error;
    bool is_same;

    if (expected == NULL)
        return true;
    zk_console_lock(console);
    visitor = find_login(console, exchange);
    if (visitor != NULL && zk_access_check(console->rules, exchange, visitor->scheme, &error) != 0)
        visitor = NULL; /* as `me` reports it */
    is_same = zk_secret_equal(zk_str(expected), zk_str(visitor != NULL ? visitor->token : "none"));
    zk_console_unlock(console);
    if (!is_same)
        zk_http_refuse(exchange, 412, "the login has ended, or another one has replaced it");
    return is_same;
}

bool zk_console_still_admits(zk_console_t *console, const zk_http_exchange_t *exchange, bool had_login)
{
    const char *error;
    bool has_login;

    zk_console_lock(console);
    has_login = find_login(console, exchange) != NULL;
    zk_console_unlock(console);
    return has_login == had_login && check(console, exchange, &error) == 0;
}

bool zk_console_has_login(const zk_console_visitor_t *visitor)
{
    return visitor->key[0] != '\0';
}

bool zk_console_has_token(const zk_console_visitor_t *visitor, const zk_http_exchange_t *exchange)
{
    const char *token = zk_http_header(exchange, "X-Console-Token");

    return token != NULL && zk_secret_equal(zk_str(token), zk_str(visitor->token));
}

/* A page that refreshes by itself must not keep a login alive. */
void zk_console_extend_login(zk_console_t *console, const zk_http_exchange_t *exchange)
{
    zk_console_visitor_t *visitor;

    if (zk_http_query(exchange, "idle", 0) != NULL)
        return;
    zk_console_lock(console);
    visitor = find_login(console, exchange);
    if (visitor != NULL)
        visitor->used_ms = plat_monotonic_ms();
    zk_console_unlock(console);
}

/* The visitor who has sent EXCHANGE, or a new one; NULL: there are too many, and EXCHANGE is answered. */
static zk_console_visitor_t *take(zk_console_t *console, zk_http_exchange_t *exchange)
{
    char key[2 * KEY_BYTES + 1];
    zk_console_visitor_t *evicted = NULL;
    zk_console_visitor_t *visitor;

    read_cookie(console, exchange, key);
    zk_console_lock(console);
    for (;;) {
        visitor = find(console, exchange, key);
        if (visitor == NULL && key[0] != '\0') { /* the login has ended */
            key[0] = '\0';
            continue;
        }
        if (visitor == NULL || !visitor->is_busy || atomic_load(&console->is_stopping))
            break;
        (void)apr_thread_cond_wait(console->changed, console->lock);
    }
    if (visitor != NULL && visitor->is_busy)
        visitor = NULL;
    else if (visitor != NULL)
        visitor->is_busy = true;
    else
        visitor = add(console, exchange, &evicted);
    if (visitor != NULL && !zk_console_has_login(visitor))
        visitor->used_ms = plat_monotonic_ms();
    zk_console_unlock(console);
    if (evicted != NULL)
        free_visitor(evicted);
    if (visitor == NULL)
        zk_http_refuse(
            exchange, 503,
            "%d browsers use this console, and no more can; try again, or use "
            "the console of another server",
            ZK_CONSOLE_VISITORS_MAX);
    return visitor;
}

zk_console_visitor_t *zk_console_enter(zk_console_t *console, zk_http_exchange_t *exchange)
{
    const char *error;
    int status = check(console, exchange, &error);
    zk_console_visitor_t *visitor = status == 0 ? take(console, exchange) : NULL;

    if (visitor != NULL) /* the login may have ended meanwhile */
        status = zk_access_check(console->rules, exchange, visitor->scheme, &error);
    if (status == 0)
        return visitor;
    if (visitor != NULL)
        zk_console_leave(console, visitor);
    zk_http_refuse(exchange, status, "%s", error);
    return NULL;
}

static void unlink_visitor(zk_console_t *console, zk_console_visitor_t *visitor)
{
    zk_console_visitor_t **at = &console->visitors;

    while (*at != visitor)
        at = &(*at)->next;
    *at = visitor->next;
    console->visitors_count--;
}

void zk_console_leave(zk_console_t *console, zk_console_visitor_t *visitor)
{
    bool has_left;

    zk_console_lock(console);
    visitor->is_busy = false;
    has_left = visitor->has_left;
    if (has_left)
        unlink_visitor(console, visitor);
    (void)apr_thread_cond_broadcast(console->changed);
    zk_console_unlock(console);
    if (has_left)
        free_visitor(visitor);
}

zk_console_session_t *zk_console_session_of(zk_console_visitor_t *visitor)
{
    return visitor->session;
}

zk_console_session_t *zk_console_session_like(zk_console_t *console, zk_console_visitor_t *visitor)
{
    zk_console_session_t *session =
        zk_console_session_create(console->net, console->rules, visitor->address, visitor->subject);

    if (visitor->scheme != NULL)
        (void)zk_console_session_login(session, visitor->scheme, zk_str(visitor->credential));
    return session;
}

/* ---- logins ---- */

static void write_identities(const zk_whoami_response_t *identities, zk_json_writer_t *json)
{
    zk_json_open_array(json, "identities");
    for (int32_t i = 0; i < identities->client_info.count; i++) {
        zk_json_open_object(json, NULL);
        zk_json_string(json, "scheme", identities->client_info.items[i].auth_scheme);
        zk_json_string(json, "id", identities->client_info.items[i].user);
        zk_json_close(json);
    }
    zk_json_close(json);
}

/* Answer EXCHANGE with what is known of VISITOR; NULL: there is none, because of REFUSAL. */
static void tell_who(zk_console_t *console, zk_console_visitor_t *visitor, const char *refusal,
                     zk_http_exchange_t *exchange)
{
    const zk_access_rules_t *rules = console->rules;
    zk_arena_t *arena = zk_arena_create();
    zk_whoami_response_t identities = {};
    zk_buffer_t out = ZK_BUFFER_INIT;
    zk_json_writer_t json;
    const char *error;

    if (visitor != NULL)
        (void)zk_console_ask_identities(visitor->session, &identities, arena);
    zk_json_begin(&json, &out);
    zk_json_open_object(&json, NULL);
    zk_json_text(&json, "login", visitor != NULL ? visitor->name : NULL);
    zk_json_text(&json, "token", visitor != NULL && visitor->key[0] != '\0' ? visitor->token : NULL);
    zk_json_integer(&json, "idle_ms", visitor != NULL ? plat_monotonic_ms() - visitor->used_ms : 0);
    zk_json_text(&json, "certificate", subject_of(console, exchange));
    zk_console_write_rights(console, visitor != NULL && zk_console_has_login(visitor),
                            zk_console_has_superuser(&identities), &json);
    zk_json_string(&json, "digest_example", zk_auth_digest_id(&rules->auth, zk_str("USER:PASSWORD"), arena));
    zk_json_text(&json, "refusal", refusal);
    zk_json_open_array(&json, "schemes");
    if (rules->auth.digest_enabled && zk_access_check(rules, exchange, "digest", &error) == 0)
        zk_json_text(&json, NULL, "digest");
    if (rules->acceptor != NULL && zk_access_check(rules, exchange, "sasl", &error) == 0)
        zk_json_text(&json, NULL, "sasl");
    zk_json_close(&json);
    write_identities(&identities, &json);
    zk_json_close(&json);
    zk_console_answer_json(exchange, &out);
    zk_arena_destroy(arena);
}

void zk_console_answer_me(zk_console_t *console, zk_http_exchange_t *exchange, zk_str_t body)
{
    zk_console_visitor_t *visitor;
    const char *error;

    (void)body;
    if (check(console, exchange, &error) != 0) {
        tell_who(console, NULL, error, exchange);
        return;
    }
    visitor = zk_console_enter(console, exchange);
    if (visitor == NULL)
        return;
    tell_who(console, visitor, NULL, exchange);
    zk_console_leave(console, visitor);
}

static void set_cookie(zk_console_t *console, zk_http_exchange_t *exchange, const char *key)
{
    char text[160];

    snprintf(text, sizeof(text), "%s=%s; Path=/; HttpOnly; SameSite=Strict%s%s", console->cookie,
             key, key[0] == '\0' ? "; Max-Age=0" : "",
             zk_http_proof(exchange) != NULL ? "; Secure" : "");
    zk_http_add_header(exchange, "Set-Cookie", text);
}

/* Leave VISITOR, and end its login if it has one. */
static void end_login(zk_console_t *console, zk_console_visitor_t *visitor)
{
    zk_console_lock(console);
    visitor->has_left = visitor->key[0] != '\0';
    zk_console_unlock(console);
    zk_console_leave(console, visitor);
}

/* Without a list of users, the server accepts any digest.  Does CREDENTIAL have the superuser's name with another
 * password? */
static bool poses_as_superuser(const zk_auth_config_t *config, zk_str_t credential)
{
    zk_arena_t *arena;
    bool poses;

    if (config->digest_users != NULL)
        return false;
    if (!zk_str_starts_with(credential, "super:"))
        return zk_auth_is_wrong_password(config, credential);
    arena = zk_arena_create();
    poses = config->super_digest == NULL ||
            !zk_str_equal_c(zk_auth_digest_id(config, credential, arena), config->super_digest);
    zk_arena_destroy(arena);
    return poses;
}

/* Add a visitor with a login of SCHEME, who is busy; NULL: EXCHANGE is answered. */
static zk_console_visitor_t *admit(zk_console_t *console, zk_http_exchange_t *exchange,
                                   const char *scheme, zk_str_t auth)
{
    zk_console_visitor_t *evicted;
    zk_console_visitor_t *visitor;
    zk_code_t code = ZK_CODE_OK;
    const char *error;
    int status = zk_access_check(console->rules, exchange, scheme, &error);

    if (status != 0) {
        zk_http_refuse(exchange, status, "%s", error);
        return NULL;
    }
    zk_console_lock(console);
    visitor = add(console, exchange, &evicted);
    if (visitor != NULL)
        make_key(visitor->key);
    zk_console_unlock(console);
    if (evicted != NULL)
        free_visitor(evicted);
    if (visitor == NULL) {
        zk_http_refuse(exchange, 503, "%d browsers use this console, and no more can",
                       ZK_CONSOLE_VISITORS_MAX);
        return NULL;
    }
    make_key(visitor->token);
    if (strcmp(scheme, "x509") != 0) {
        visitor->scheme = copy(scheme);
        visitor->credential = memcpy(zk_calloc(1, zk_str_size(auth) + 1), auth.data, zk_str_size(auth));
        visitor->checked = -1;
        code = zk_console_session_login(visitor->session, scheme, auth);
    }
    if (code == ZK_CODE_OK && strcmp(scheme, "digest") == 0 && poses_as_superuser(&console->rules->auth, auth))
        code = ZK_CODE_AUTH_FAILED;
    if (code == ZK_CODE_OK)
        return visitor;
    end_login(console, visitor);
    if (code == ZK_CODE_CONNECTION_LOSS)
        zk_http_refuse(exchange, 503, "this server does not serve clients now; try another one");
    else if (zk_str_starts_with(auth, "super:"))
        zk_http_refuse(exchange, 403, "wrong password; %s. That one differs on each server and after each start%s",
                       console->superuser_help,
                       console->rules->auth.super_digest != NULL ? ". The password of superDigest works too" : "");
    else
        zk_http_refuse(exchange, 403, "the login was refused: the name or the password is wrong, "
                                      "or this server has no logins of this kind");
    return NULL;
}

void zk_console_answer_login(zk_console_t *console, zk_http_exchange_t *exchange, zk_str_t body)
{
    const char *scheme = zk_http_query(exchange, "scheme", 0);
    const char *colon = memchr(body.data != NULL ? body.data : "", ':', zk_str_size(body));
    bool is_certificate = scheme != NULL && strcmp(scheme, "x509") == 0;
    bool is_password =
        scheme != NULL && (strcmp(scheme, "digest") == 0 || strcmp(scheme, "sasl") == 0);
    zk_console_visitor_t *visitor;

    if (is_certificate && subject_of(console, exchange) == NULL) {
        zk_http_refuse(exchange, 400,
                       "this browser has shown no certificate, or this server has no scheme x509");
        return;
    }
    if (!is_certificate && (!is_password || colon == NULL || colon == body.data ||
                            memchr(body.data, '\0', zk_str_size(body)))) {
        zk_http_refuse(exchange, 400,
                       "a login has scheme=digest or scheme=sasl and NAME:PASSWORD as its body, or "
                       "scheme=x509");
        return;
    }
    if (is_password && zk_auth_is_owner_credential(&console->rules->auth, body))
        scheme = "super";
    visitor = admit(console, exchange, scheme, body);
    if (visitor == NULL)
        return;
    visitor->name =
        is_certificate ? copy(visitor->subject) : zk_malloc((size_t)(colon - body.data) + 1);
    if (!is_certificate) {
        memcpy(visitor->name, body.data, (size_t)(colon - body.data));
        visitor->name[colon - body.data] = '\0';
    }
    set_cookie(console, exchange, visitor->key);
    tell_who(console, visitor, NULL, exchange);
    zk_console_leave(console, visitor);
}

void zk_console_answer_logout(zk_console_t *console, zk_http_exchange_t *exchange, zk_str_t body)
{
    zk_console_visitor_t *visitor;
    const char *error;

    (void)body;
    if (check(console, exchange, &error) == 0) { /* else there is no login that could end */
        visitor = take(console, exchange);
        if (visitor == NULL)
            return;
        end_login(console, visitor);
    }
    set_cookie(console, exchange, "");
    zk_http_answer(exchange, 204, NULL, "", 0);
}

/* ---- once a second ---- */

/* Take the next visitor after LAST (NULL: the first one) that is not busy; under the lock. */
static zk_console_visitor_t *next_idle(zk_console_t *console, const zk_console_visitor_t *last)
{
    zk_console_visitor_t *visitor = last == NULL ? console->visitors : last->next;

    while (visitor != NULL && visitor->is_busy)
        visitor = visitor->next;
    if (visitor != NULL)
        visitor->is_busy = true;
    return visitor;
}

void zk_console_tend_visitors(zk_console_t *console)
{
    zk_console_visitor_t *visitor;
    zk_console_visitor_t *next;

    zk_console_lock(console);
    visitor = next_idle(console, NULL);
    zk_console_unlock(console);
    while (visitor != NULL) {
        int64_t idle_ms = plat_monotonic_ms() - visitor->used_ms;

        zk_console_session_ping(visitor->session);
        zk_console_lock(console);
        next = next_idle(console, visitor);
        visitor->is_busy = false;
        if (visitor->has_left || idle_ms > (visitor->key[0] != '\0' ? ZK_CONSOLE_LOGIN_MS : ZK_CONSOLE_ANONYMOUS_MS))
            unlink_visitor(console, visitor);
        else
            visitor = NULL;
        (void)apr_thread_cond_broadcast(console->changed);
        zk_console_unlock(console);
        if (visitor != NULL)
            free_visitor(visitor);
        visitor = next;
    }
}

void zk_console_free_visitors(zk_console_t *console)
{
    while (console->visitors != NULL) {
        zk_console_visitor_t *visitor = console->visitors;

        console->visitors = visitor->next;
        free_visitor(visitor);
    }
}
