/* pod_restore.c -- takes the first data of an ensemble from the chart's restore Job, which shares the volume of pod 0.
 *
 *   restore-job, beside the settings    has the name of the Job while restore.from is set
 *   DATA_DIR/restore-job/JOB            created by pod 0 when no volume has data; the Job writes nowhere else
 *   DATA_DIR/restore-job/JOB/version-2  renamed into place by the Job when it is complete
 *
 * Kubernetes does not run a completed Job again, so a later loss of all volumes restores nothing by itself. */
#include "zkserver/pod/pod.h"

#include <apr_strings.h>

#include "base/file.h"
#include "base/plat.h"
#include "base/value.h"
#include "zkserver/files.h"

enum { JOB_NAME_MAX = 256 };

static const char *path_in(const char *dir, const char *name, apr_pool_t *pool)
{
    return apr_pstrcat(pool, dir, "/", name, NULL);
}

apr_status_t zk_pod_restore_take(const zk_pod_t *pod, const char *data_dir, bool *has_data, apr_pool_t *scratch,
                                 zk_note_t *note)
{
    const char *name_file = path_in(zk_verb_directory_of(pod->settings, scratch), "restore-job", scratch);
    const char *job, *dir, *restored;
    char *text = NULL;
    apr_status_t rv = zk_file_read(&text, NULL, name_file, JOB_NAME_MAX, scratch, note);

    if (rv != APR_SUCCESS)
        return APR_STATUS_IS_ENOENT(rv) ? APR_SUCCESS : rv;
    job = zk_value_trim(text, scratch);
    dir = path_in(path_in(data_dir, "restore-job", scratch), job, scratch);
    restored = path_in(dir, "version-2", scratch);
    rv = zk_verb_make_directory(dir, scratch, note);
    if (rv != APR_SUCCESS)
        return rv;
    if (!zk_file_exists(restored, scratch))
        return zk_note(note, ZK_E_NOT_FOUND,
                       "no volume has data, and the Job %s has not restored a backup to this one. If the Job has "
                       "finished, delete it and run helm upgrade to restore, or unset restore.from to start empty",
                       job);
    rv = apr_file_rename(restored, path_in(data_dir, "version-2", scratch), scratch);
    if (rv != APR_SUCCESS)
        return zk_note(note, rv, "cannot move '%s' to '%s'", restored, data_dir);
    *has_data = true;
    rv = plat_dir_sync(data_dir);
    return rv == APR_SUCCESS ? rv : zk_note(note, rv, "cannot sync '%s'", data_dir);
}

void zk_pod_restore_clean(const char *data_dir, apr_pool_t *scratch)
{
    zk_note_t ignored = {""};

    (void)zk_verb_remove_tree(path_in(data_dir, "restore-job", scratch), scratch, &ignored);
}
