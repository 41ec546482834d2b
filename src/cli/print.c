/* print.c -- prints times, values, ACLs and stats, as text and as JSON. */
#include "cli/print.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <apr_time.h>

#include "base/base64.h"
#include "base/plat.h"
#include "base/utf8.h"
#include "client/requests.h"
#include "wire/opcode.h"

/* ---- times ---- */

zk_time_text_t zk_cli_time(int64_t ms, zk_time_form_t form)
{
    zk_time_text_t shown;
    size_t size = sizeof(shown.text);
    plat_local_time_t t;

    if (!plat_local_time(&t, ms))
        snprintf(shown.text, size, "%" PRId64, ms);
    else if (form == ZK_TIME_ISO)
        snprintf(shown.text, size, "%04d-%02d-%02d %02d:%02d:%02d.%03d", t.year, t.month, t.day, t.hour, t.minute,
                 t.second, (int)((ms % 1000 + 1000) % 1000));
    else if (form == ZK_TIME_SECONDS)
        snprintf(shown.text, size, "%04d-%02d-%02d %02d:%02d:%02d", t.year, t.month, t.day, t.hour, t.minute, t.second);
    else if (form == ZK_TIME_UPSTREAM)
        snprintf(shown.text, size, "%d/%d/%02d, %d:%02d:%02d %s %s", t.month, t.day, t.year % 100,
                 (t.hour + 11) % 12 + 1, t.minute, t.second, t.hour < 12 ? "AM" : "PM", t.zone);
    else
        snprintf(shown.text, size, "%.3s %.3s %02d %02d:%02d:%02d %s %04d", apr_day_snames[t.weekday],
                 apr_month_snames[t.month - 1], t.day, t.hour, t.minute, t.second, t.zone, t.year);
    return shown;
}

/* ---- text and values ---- */

void zk_cli_print_text(zk_buffer_t *out, zk_str_t text)
{
    size_t size = zk_str_size(text);

    for (size_t at = 0; at < size;) {
        uint32_t point;
        size_t length = zk_utf8_decode(text.data + at, size - at, &point);

        if (length == 0 || point == 0x7f || (point < 0x20 && point != '\n' && point != '\t'))
            zk_buffer_printf(out, "\\x%02X", (uint8_t)text.data[at]);
        else
            zk_buffer_append(out, text.data + at, length);
        at += length > 0 ? length : 1;
    }
}

bool zk_cli_is_text(zk_str_t data)
{
    size_t size = zk_str_size(data);
    size_t length;

    for (size_t at = 0; at < size; at += length) {
        uint32_t point;

        length = zk_utf8_decode(data.data + at, size - at, &point);
        if (length == 0 || (point < 0x20 && point != '\t' && point != '\n' && point != '\r') ||
            (point >= 0x7f && point <= 0x9f))
            return false;
    }
    return true;
}

void zk_cli_print_value(zk_buffer_t *out, zk_str_t data, int32_t bytes_max)
{
    bool is_cut = bytes_max > 0 && data.length > bytes_max;
    size_t size = is_cut ? zk_utf8_boundary(data.data, (size_t)bytes_max) : zk_str_size(data);

    if (zk_str_is_null(data)) {
        zk_buffer_printf(out, "null");
    } else if (zk_cli_is_text(data)) {
        zk_json_quote(out, zk_str_n(data.data, size));
    } else {
        zk_buffer_printf(out, "base64:");
        zk_base64_encode(out, data.data, size);
    }
    if (is_cut)
        zk_buffer_printf(out, "... (%" PRId32 " bytes)", data.length);
}

void zk_cli_json_data(zk_json_writer_t *json, const char *key, zk_str_t data, bool as_bytes)
{
    char longer[32];

    if (zk_str_is_null(data) || (!as_bytes && zk_cli_is_text(data))) {
        zk_json_string(json, key, data);
        return;
    }
    snprintf(longer, sizeof(longer), "%sBase64", key);
    zk_json_base64(json, longer, data);
}

/* ---- znodes ---- */

const char *zk_cli_kind_name(zk_cli_kind_t kind)
{
    static const char *const names[ZK_CLI_KINDS] = {"persistent", "ephemeral", "container", "ttl"};

    return names[kind];
}

void zk_cli_begin_json(zk_json_writer_t *json, zk_buffer_t *out, zk_str_t path)
{
    zk_json_begin_line(json, out);
    zk_json_string(json, "path", path);
}

void zk_cli_end_json(zk_json_writer_t *json, const zk_stat_t *stat)
{
    if (stat != NULL) {
        zk_json_open_object(json, "stat");
        zk_json_hex(json, "czxid", stat->czxid);
        zk_json_hex(json, "mzxid", stat->mzxid);
        zk_json_integer(json, "ctime", stat->ctime);
        zk_json_integer(json, "mtime", stat->mtime);
        zk_json_integer(json, "version", stat->version);
        zk_json_integer(json, "cversion", stat->cversion);
        zk_json_integer(json, "aversion", stat->aversion);
        zk_json_hex(json, "ephemeralOwner", stat->ephemeral_owner);
        zk_json_integer(json, "dataLength", stat->data_length);
        zk_json_integer(json, "numChildren", stat->num_children);
        zk_json_hex(json, "pzxid", stat->pzxid);
        zk_json_close(json);
    }
    zk_json_end_line(json);
}

/* ---- ACLs ---- */

static const char letters[] = "cdrwa";
static const int32_t bits[] = {ZK_PERM_CREATE, ZK_PERM_DELETE, ZK_PERM_READ, ZK_PERM_WRITE, ZK_PERM_ADMIN};

static zk_str_t letters_of(int32_t perms, char text[sizeof(letters)])
{
    size_t size = 0;

    for (size_t i = 0; letters[i] != '\0'; i++)
        if ((perms & bits[i]) != 0)
            text[size++] = letters[i];
    text[size] = '\0';
    return zk_str_n(text, size);
}

void zk_cli_print_permissions(zk_buffer_t *out, int32_t perms)
{
    char text[sizeof(letters)];

    zk_cli_print_text(out, letters_of(perms, text));
}

int32_t zk_cli_parse_permissions(const char *text, size_t size, zk_buffer_t *complaints)
{
    int32_t perms = 0;

    for (size_t i = 0; i < size; i++) {
        const char *letter = memchr(letters, text[i], sizeof(letters) - 1);

        if (letter != NULL)
            perms |= bits[letter - letters];
        else
            zk_buffer_printf(complaints, "Unknown perm type: %c\n", text[i]);
    }
    return perms;
}

static zk_acl_vector_t or_open(const zk_acl_vector_t *acl)
{
    return acl->count < 0 ? zk_client_acl_open() : *acl;
}

void zk_cli_print_acl_entries(zk_buffer_t *out, const zk_acl_vector_t *acl)
{
    const zk_acl_vector_t shown = or_open(acl);

    for (int32_t i = 0; i < shown.count; i++) {
        if (i > 0)
            zk_buffer_append(out, ",", 1);
        zk_cli_print_text(out, shown.items[i].id.scheme);
        zk_buffer_append(out, ":", 1);
        zk_cli_print_text(out, shown.items[i].id.id);
        zk_buffer_append(out, ":", 1);
        zk_cli_print_permissions(out, shown.items[i].perms);
    }
}

static zk_str_t or_empty(zk_str_t text)
{
    return zk_str_is_null(text) ? zk_str("") : text;
}

void zk_cli_json_acl(zk_json_writer_t *json, const char *key, const zk_acl_vector_t *acl)
{
    const zk_acl_vector_t shown = or_open(acl);
    char text[sizeof(letters)];

    zk_json_open_array(json, key);
    for (int32_t i = 0; i < shown.count; i++) {
        zk_json_open_object(json, NULL);
        zk_json_string(json, "scheme", or_empty(shown.items[i].id.scheme));
        zk_json_string(json, "id", or_empty(shown.items[i].id.id));
        zk_json_string(json, "perms", letters_of(shown.items[i].perms, text));
        zk_json_close(json);
    }
    zk_json_close(json);
}
