/* line.c -- writes an event of the audit log as a line of text, or as JSON.
 *
 * Facts: upstream AuditEvent.java, and the layout `%d{ISO8601} %p %c{2}: %m%n` of its
 * conf/logback.xml. */
#include "audit/line.h"

#include "base/json.h"
#include "base/log.h"

static void put_text(zk_buffer_t *line, const char *text)
{
    zk_buffer_append(line, text, strlen(text));
}

/* ---- text ---- */

void zk_audit_line_text(zk_buffer_t *line, const char *time, const zk_audit_event_t *event)
{
    bool failed = zk_str_equal_c(event->fields[ZK_AUDIT_RESULT], ZK_AUDIT_FAILURE);
    const char *separator = "";
    int i;

    put_text(line, time);
    put_text(line, failed ? " ERROR" : " INFO");
    put_text(line, " o.a.z.a.Slf4jAuditLogger: ");
    for (i = 0; i < ZK_AUDIT_FIELDS_COUNT; i++) {
        zk_str_t value = event->fields[i];

        if (zk_str_is_null(value))
            continue;
        put_text(line, separator);
        put_text(line, zk_audit_field_name((zk_audit_field_t)i));
        put_text(line, "=");
        zk_log_escape(line, value.data, zk_str_size(value), false);
        separator = "\t";
    }
    *zk_buffer_extend(line, 1) = '\n';
}

/* ---- JSON ---- */

void zk_audit_line_json(zk_buffer_t *line, const char *time, const zk_audit_event_t *event)
{
    zk_json_writer_t json;
    int i;

    zk_json_begin_line(&json, line);
    zk_json_text(&json, "time", time);
    for (i = 0; i < ZK_AUDIT_FIELDS_COUNT; i++)
        if (!zk_str_is_null(event->fields[i]))
            zk_json_string(&json, zk_audit_field_name((zk_audit_field_t)i), event->fields[i]);
    zk_json_end_line(&json);
}
