/* export_command.c -- writes a subtree as lines of JSON (cli/export.h), to a file or standard output:
 * export.
 *
 * A file is either complete or does not exist: it gets its name only when its last line has been
 * written, and a znode that cannot be read completely ends the export unless -k leaves it out.  A
 * device or a pipe is written to directly: it must not be replaced by a file.  Without permission
 * to administer an ACL the server hides its hashes, and importing it would lock out all users, so
 * that counts as unreadable. */
#include <stdlib.h>
#include <string.h>
#include <apr_file_io.h>
#include <apr_strings.h>

#include "base/plat.h"
#include "base/file_in_use.h"
#include "cli/export.h"
#include "client/requests.h"
#include "zkcli/commands.h"
#include "zkcli/print.h"
#include "zkcli/tools.h"
#include "zkcli/znodes/walk.h"
#include "wire/code.h"

enum { WRITE_BYTES = 64 * 1024 };

typedef struct exporting {
    const char *name; /* of the file, or NULL for standard output */
    const char *part; /* its name until it is complete; NULL: it has its final name at once */
    apr_file_t *file;
    apr_status_t rv; /* of writing */
    zk_buffer_t lines;
    bool keeps_going;
    int64_t znodes;
    int64_t left_out;
    zk_buffer_t skipped; /* path of the last znode that was left out with all below it */
    bool is_refused;
} export_t;

/* ---- output file ---- */

/* Is NAME a device or a pipe, not a regular file? */
static bool is_special(zk_shell_t *shell, const char *name)
{
    apr_finfo_t info;
    apr_status_t rv = apr_stat(&info, name, APR_FINFO_TYPE, shell->scratch);

    return (rv == APR_SUCCESS || rv == APR_INCOMPLETE) && (info.valid & APR_FINFO_TYPE) != 0 &&
           info.filetype != APR_REG && info.filetype != APR_DIR;
}

static bool open_file(zk_shell_t *shell, export_t *export)
{
    if (export->name == NULL)
        return true;
    if (!is_special(shell, export->name))
        export->part = apr_pstrcat(shell->scratch, export->name, ".part", NULL);
    export->rv = export->part != NULL
                     ? plat_copy_create(&export->file, export->part, 0, NULL, shell->scratch)
                     : apr_file_open(&export->file, export->name, APR_FOPEN_WRITE | APR_FOPEN_BINARY,
                                     APR_FPROT_OS_DEFAULT, shell->scratch);
    return export->rv == APR_SUCCESS;
}

static void write_lines(zk_shell_t *shell, export_t *export, size_t keep)
{
    zk_buffer_t *lines = &export->lines;

    if (zk_buffer_size(lines) <= keep || export->rv != APR_SUCCESS)
        return;
    if (export->file == NULL)
        zk_buffer_append(&shell->out, zk_buffer_bytes(lines), zk_buffer_size(lines));
    else
        export->rv =
            apr_file_write_full(export->file, zk_buffer_bytes(lines), zk_buffer_size(lines), NULL);
    zk_buffer_clear(lines);
}

/* Rename the file to its final name if IS_WHOLE, else remove it. */
static void close_file(export_t *export, bool is_whole)
{
    apr_status_t closed;

    if (export->file == NULL)
        return;
    if (export->rv == APR_SUCCESS && is_whole && export->part != NULL)
        export->rv = plat_file_datasync(export->file);
    closed = apr_file_close(export->file);
    export->rv = export->rv != APR_SUCCESS ? export->rv : closed;
    if (export->part == NULL)
        return;
    if (export->rv == APR_SUCCESS && is_whole)
        export->rv = zk_file_replace_within(export->part, export->name, ZK_PATIENCE_COMMAND);
    if (export->rv != APR_SUCCESS || !is_whole)
        apr_file_remove(export->part, apr_file_pool_get(export->file));
}

static int complain_of_file(zk_shell_t *shell, const export_t *export)
{
    char why[128];

    apr_strerror(export->rv, why, sizeof(why));
    zk_buffer_printf(&shell->err, "export: cannot write '%s': %s\n", export->name, why);
    return ZK_CLI_FAILED;
}

/* ---- znodes ---- */

/* Does ACL have a digest whose hash the server hides? */
static bool is_masked_acl(const zk_acl_vector_t *acl)
{
    int32_t i;

    for (i = 0; i < acl->count; i++) {
        zk_str_t id = acl->items[i].id.id;

        if (zk_str_equal_c(acl->items[i].id.scheme, "digest") && id.length >= 2 &&
            memcmp(id.data + id.length - 2, ":x", 2) == 0)
            return true;
    }
    return false;
}

static void skip(export_t *export, const zk_cli_znode_t *znode)
{
    zk_buffer_clear(&export->skipped);
    zk_buffer_append(&export->skipped, znode->path.data, zk_str_size(znode->path));
}

/* ZNODE cannot be exported because of WHY: skip it with all below it, or end. */
static bool refuse(zk_shell_t *shell, export_t *export, const zk_cli_znode_t *znode,
                   const char *why)
{
    if (export->keeps_going) {
        zk_buffer_printf(&shell->err, "export: %s is left out, with all below it: %s\n",
                         znode->path.data, why);
        skip(export, znode);
        export->left_out++;
        return true;
    }
    zk_buffer_printf(&shell->err,
                     "export: %s: %s\nhint: addauth first, or use -k to leave out such znodes\n",
                     znode->path.data, why);
    export->is_refused = true;
    return false;
}

/* Did ZNODE get its number after the counter of its parent was exported?  A later page may have such a child; after
 * an import the counter would give its number again. */
static bool is_beyond_counter(const zk_cli_znode_t *znode)
{
    enum { DIGITS = 10 };
    const char *number;

    if (znode->parent == NULL || znode->stat.czxid <= znode->parent->pzxid || znode->path.length <= DIGITS)
        return false;
    number = znode->path.data + znode->path.length - DIGITS;
    return strspn(number, "0123456789") == DIGITS && apr_atoi64(number) >= zk_cli_next_sequence(znode->parent);
}

static bool export_znode(zk_shell_t *shell, const zk_cli_znode_t *znode, void *baton)
{
    export_t *export = baton;
    zk_export_line_t dump = {.type = ZK_CLI_LINE_ZNODE};
    zk_str_t skipped =
        zk_str_n((const char *)zk_buffer_bytes(&export->skipped), zk_buffer_size(&export->skipped));

    if (zk_cli_is_below(znode->path, skipped))
        return true;
    if (znode->code != ZK_CODE_OK)
        return refuse(shell, export, znode, "reading it is not permitted");
    if (is_beyond_counter(znode)) {
        skip(export, znode);
        return true;
    }
    if (is_masked_acl(&znode->acl))
        return refuse(shell, export, znode,
                      "its ACL is not shown in full to who may not administer it");
    dump.path = znode->path;
    dump.kind = znode->stat.ephemeral_owner != 0 ? ZK_CLI_KIND_EPHEMERAL : ZK_CLI_KIND_PERSISTENT;
    dump.owner = znode->stat.ephemeral_owner;
    dump.data = znode->data;
    dump.acl = znode->acl;
    dump.next_sequence = zk_cli_next_sequence(&znode->stat);
    zk_export_write(&export->lines, &dump);
    export->znodes++;
    write_lines(shell, export, WRITE_BYTES);
    return export->rv == APR_SUCCESS;
}

/* ---- the command ---- */

static void write_first(export_t *export, const char *root)
{
    zk_export_line_t dump = {.type = ZK_CLI_LINE_FIRST, .root = zk_str(root)};

    zk_export_write(&export->lines, &dump);
}

static void write_last(zk_shell_t *shell, export_t *export)
{
    zk_export_line_t dump = {.type = ZK_CLI_LINE_LAST, .znodes = export->znodes};

    zk_export_write(&export->lines, &dump);
    write_lines(shell, export, 0);
}

static int finish(zk_shell_t *shell, export_t *export, int32_t code, const char *path)
{
    bool is_whole = code == ZK_CODE_OK && !export->is_refused && export->rv == APR_SUCCESS &&
                    !plat_interrupt_seen();

    if (is_whole)
        write_last(shell, export);
    close_file(export, is_whole);
    if (code != ZK_CODE_OK)
        return zk_cli_finish(shell, code, path);
    if (export->rv != APR_SUCCESS)
        return complain_of_file(shell, export);
    if (!is_whole)
        return export->is_refused ? zk_cli_fail(shell, ZK_CLI_NO_RIGHTS) : ZK_CLI_FAILED;
    if (export->name != NULL && !shell->options.is_quiet)
        zk_buffer_printf(&shell->err, "Exported %" PRId64 " znodes to %s\n", export->znodes,
                         export->name);
    return export->left_out > 0 ? zk_cli_fail(shell, ZK_CLI_NO_RIGHTS) : ZK_CLI_OK;
}

int zk_cli_run_export(zk_shell_t *shell, const zk_arguments_t *arguments)
{
    zk_cli_walk_t options = {
        .wants_data = true, .wants_acl = true, .depth_max = -1, .title = "export"};
    export_t export = {.skipped = ZK_BUFFER_INIT};
    const char *where = "";
    const char *root;
    int exit_code;
    int32_t code;

    root = arguments->words[0];
    if (!zk_cli_path_is_valid(shell, root, false))
        return ZK_CLI_FAILED;
    if (arguments->count > 1 && strcmp(arguments->words[1], "-") != 0)
        export.name = arguments->words[1];
    export.keeps_going = zk_arguments_has(arguments, "k");
    if (strcmp(root, "/") == 0 && zk_client_chroot(shell->client)[0] == '\0')
        options.without = "/zookeeper";                        /* znodes of the server itself */
    zk_client_sync(shell->client, zk_str(root), shell->arena); /* see all earlier writes */
    if (!open_file(shell, &export))
        return complain_of_file(shell, &export);
    export.lines = ZK_BUFFER_INIT;
    write_first(&export, root);
    code = zk_cli_walk(shell, root, &options, export_znode, &export, &where);
    exit_code = finish(shell, &export, code, where);
    zk_buffer_free(&export.lines);
    zk_buffer_free(&export.skipped);
    return exit_code;
}
