/* unit_text.c -- writes the unit of systemd for a server that no package has installed.
 *
 * Facts: systemd.unit(5), systemd.service(5), systemd.exec(5). */
#include "zkserver/service/unit_text.h"

#include <string.h>
#include <apr_strings.h>

#include "base/plat_unit.h"
#include "zkserver/instance.h"

extern const char zk_unit_template[]; /* src/cmake/unit_template.cmake */

typedef struct unit_writer {
    const zk_unit_t *unit;
    apr_array_header_t *pieces;
    const char *refused; /* a word that a unit cannot hold */
} unit_writer_t;

static void put(unit_writer_t *writer, const char *text)
{
    APR_ARRAY_PUSH(writer->pieces, const char *) = text;
}

/* Put WORD between BEFORE and AFTER.  Each key has its own rules for quotes, variables and specifiers, and they differ
 * between versions, so a word with such a character is refused. */
static void put_word(unit_writer_t *writer, const char *before, const char *word, const char *after)
{
    for (const char *at = word; *at != '\0'; at++)
        if ((unsigned char)*at < ' ' || strchr("\"'\\$%", *at) != NULL)
            writer->refused = word;
    put(writer, before);
    put(writer, word);
    put(writer, after);
}

static void put_each(unit_writer_t *writer, const char *before, const apr_array_header_t *words, const char *after)
{
    for (int i = 0; i < words->nelts; i++)
        put_word(writer, before, APR_ARRAY_IDX(words, i, const char *), after);
}

static bool lies_in(const char *path, const char *folder)
{
    size_t length = strlen(folder);

    return strncmp(path, folder, length) == 0 && (path[length] == '\0' || path[length] == '/');
}

static bool uses(const zk_unit_t *unit, const char *folder)
{
    const apr_array_header_t *const lists[] = {unit->needed, unit->optional, unit->read};

    for (size_t i = 0; i < sizeof(lists) / sizeof(lists[0]); i++)
        for (int k = 0; k < lists[i]->nelts; k++)
            if (lies_in(APR_ARRAY_IDX(lists[i], k, const char *), folder))
                return true;
    return lies_in(unit->program, folder) || lies_in(unit->config_file, folder) ||
           (unit->script != NULL && lies_in(unit->env_dir, folder));
}

/* ---- this server's lines ---- */

static void put_unit(unit_writer_t *writer)
{
    const zk_unit_t *unit = writer->unit;

    put_word(writer, "Description=", unit->title, "\n");
    put_word(writer, "RequiresMountsFor=\"", unit->home, "\"\n");
    put_word(writer, "RequiresMountsFor=\"", unit->config_file, "\"\n");
    put_each(writer, "RequiresMountsFor=\"", unit->needed, "\"\n");
}

static void put_service(unit_writer_t *writer)
{
    const zk_unit_t *unit = writer->unit;

    put_word(writer, "ExecStart=\"", unit->script != NULL ? unit->script : unit->program, "\"");
    if (unit->script != NULL)
        put_word(writer, " --config \"", unit->env_dir, "\" start-foreground");
    else
        put(writer, " " ZK_MAIN_CLASS_OPTION);
    put_each(writer, " \"", unit->defines, "\"");
    put_word(writer, " \"", unit->config_file, "\"\n");
    put_word(writer, "ExecReload=\"", unit->program, "\" reload\n");
    if (unit->log_dir != NULL)
        put_word(writer, "Environment=\"ZOO_LOG_DIR=", unit->log_dir, "\"\n");
    put_word(writer, "User=", unit->user, "\n");
    put_word(writer, "WorkingDirectory=", unit->home, "\n");
    put_word(writer, "SyslogIdentifier=", unit->name, "\n");
    put_each(writer, "ReadWritePaths=\"", unit->needed, "\"\n");
    put_each(writer, "ReadWritePaths=\"-", unit->optional, "\"\n");
    put(writer, unit->recovery ? "Restart=on-failure\n" : "Restart=no\n");
    put(writer, uses(unit, "/home") || uses(unit, "/root") ? "ProtectHome=read-only\n" : "ProtectHome=yes\n");
}

/* Does LINE of the template hold for every server? */
static bool is_common(const char *line)
{
    static const char *const others[] = {"#", "User=", "Group=", "Restart=", "ProtectHome=", "StateDirectory",
                                         "Documentation=", "PartOf=", "WantedBy=", "ExecReload="};

    for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++)
        if (strncmp(line, others[i], strlen(others[i])) == 0)
            return false;
    return strstr(line, "%i") == NULL;
}

const char *zk_unit_text(const zk_unit_t *unit, apr_pool_t *pool, zk_note_t *note)
{
    unit_writer_t writer = {unit, apr_array_make(pool, 256, sizeof(const char *)), NULL};
    char *rest = apr_pstrdup(pool, zk_unit_template);
    const char *line;
    const char *text;

    put(&writer, "# Written by `zkServer.sh install`, and removed by `uninstall`. Change it with `systemctl edit`.\n");
    while ((line = apr_strtok(NULL, "\r\n", &rest)) != NULL) {
        if (is_common(line))
            put(&writer, apr_pstrcat(pool, line[0] == '[' ? "\n" : "", line, "\n", NULL));
        if (strcmp(line, "[Unit]") == 0)
            put_unit(&writer);
        else if (strcmp(line, "[Service]") == 0)
            put_service(&writer);
        else if (strcmp(line, "[Install]") == 0)
            put(&writer, "WantedBy=multi-user.target\n");
    }
    put_word(&writer, "\n" PLAT_UNIT_SECTION "\n" PLAT_UNIT_PROGRAM, unit->program, "\n");
    put_word(&writer, PLAT_UNIT_CONFIG, unit->config_file, "\n");
    put_each(&writer, PLAT_UNIT_ARGUMENT, unit->defines, "\n");
    text = apr_array_pstrcat(pool, writer.pieces, '\0');
    if (writer.refused != NULL)
        zk_note(note, APR_SUCCESS, "a unit cannot hold quotes, \\, $, %% or control characters, as in '%.*s'",
                (int)strcspn(writer.refused, "="), writer.refused); /* a value may be a secret */
    else if (strlen(text) > PLAT_UNIT_BYTES_MAX)
        zk_note(note, APR_SUCCESS, "the unit would have more than %d bytes: put the -D words into zoo.cfg",
                PLAT_UNIT_BYTES_MAX);
    else
        return text;
    return NULL;
}
