/* acls.c -- writes ACLs as JSON, and reads those that a browser sends.
 *
 * A browser sends a line for each entry, since the subject of a certificate has commas.  An entry of the scheme
 * `password` becomes one of `digest`, because only the server knows its algorithm. */
#include "console/console_internal.h"

#include <string.h>

enum { ENTRIES_MAX = 1000 };

static const char letters[] = "rwcda"; /* by bit */

static void write_permissions(zk_json_writer_t *json, int32_t perms)
{
    char text[sizeof(letters)];
    size_t size = 0;

    for (size_t i = 0; i < sizeof(letters) - 1; i++)
        if ((perms & 1 << i) != 0)
            text[size++] = letters[i];
    text[size] = '\0';
    zk_json_text(json, "permissions", text);
}

void zk_console_write_acl(zk_json_writer_t *json, const char *key, const zk_acl_vector_t *acl, bool hides_hashes)
{
    zk_json_open_array(json, key);
    for (int32_t i = 0; i < acl->count; i++) {
        const zk_id_t *id = &acl->items[i].id;

        zk_json_open_object(json, NULL);
        zk_json_string(json, "scheme", id->scheme);
        zk_json_string(json, "id", hides_hashes ? zk_auth_user_name(id) : id->id);
        write_permissions(json, acl->items[i].perms);
        zk_json_close(json);
    }
    zk_json_close(json);
}

/* The scheme ends at the first colon of LINE, and the permissions follow the last. */
static bool read_entry(zk_str_t line, zk_acl_t *entry)
{
    const char *first = memchr(line.data, ':', zk_str_size(line));
    const char *last = line.data + line.length - 1;

    if (first == NULL)
        return false;
    for (entry->perms = 0; *last != ':'; last--) {
        const char *letter = memchr(letters, *last, sizeof(letters) - 1);

        if (letter == NULL)
            return false;
        entry->perms |= 1 << (letter - letters);
    }
    if (last == first)
        return false;
    entry->id.scheme = zk_str_n(line.data, (size_t)(first - line.data));
    entry->id.id = zk_str_n(first + 1, (size_t)(last - first - 1));
    return true;
}

void zk_console_hash_passwords(const zk_console_t *console, zk_acl_vector_t *acl, zk_arena_t *arena)
{
    for (int32_t i = 0; i < acl->count; i++) {
        zk_id_t *id = &acl->items[i].id;
        /* Without a colon, the whole text would be stored as the name of the user. */
        bool has_user = memchr(id->id.data, ':', zk_str_size(id->id)) != NULL;

        if (zk_str_equal_c(id->scheme, "password") && has_user)
            *id = (zk_id_t){zk_str("digest"), zk_auth_digest_id(&console->rules->auth, id->id, arena)};
    }
}

bool zk_console_read_acl(zk_http_exchange_t *exchange, zk_str_t text, zk_acl_vector_t *acl, zk_arena_t *arena)
{
    size_t size = zk_str_size(text);

    *acl = (zk_acl_vector_t){0, zk_arena_calloc(arena, ENTRIES_MAX, sizeof(zk_acl_t))};
    for (size_t at = 0, end; at < size; at = end + 1) {
        const char *line_feed = memchr(text.data + at, '\n', size - at);
        zk_str_t line;

        end = line_feed != NULL ? (size_t)(line_feed - text.data) : size;
        line = zk_str_n(text.data + at, end - at - (end > at && text.data[end - 1] == '\r'));
        if (line.length == 0)
            continue;
        if (acl->count == ENTRIES_MAX) {
            zk_http_refuse(exchange, 400, "the console sets ACLs of up to %d entries", ENTRIES_MAX);
            return false;
        }
        if (!read_entry(line, &acl->items[acl->count++])) {
            zk_http_refuse(exchange, 400, "entry %d is not SCHEME:ID:PERMISSIONS, with letters of '%s'",
                           (int)acl->count, letters);
            return false;
        }
    }
    if (acl->count == 0)
        zk_http_refuse(exchange, 400, "an ACL needs at least one entry");
    return acl->count > 0;
}
