/* java_job.h -- defines the state and the helpers that java.c and java_config.c share during one rollback check. */
#ifndef ZK_ZKTOOL_CHECK_JAVA_JOB_H
#define ZK_ZKTOOL_CHECK_JAVA_JOB_H

#include <stdarg.h>
#include <stdio.h>
#include <apr_cstr.h>

#include "config/config.h"
#include "zktool/configured.h"
#include "zktool/tool.h"

typedef struct java_job {
    zk_tool_t *tool;
    int release;
    const zk_tool_config_t *config;
    const apr_array_header_t *settings; /* of zk_property_t, from every source */
    int code;
    bool ignores_settings;
    bool needs_fips_off; /* a finding has asked for fips-mode=false */
    bool may_lack_logs; /* none were found, and their directory was not specified */
} java_job_t;

/* Print the findings about the configuration of JOB, which must have one. */
void zk_java_check_config(java_job_t *job);

enum { UNVERIFIED = ZK_TOOL_INVALID + 1 };

/* Print one line; the exit code is at least CODE, where UNVERIFIED counts as ZK_TOOL_FAILED. */
static inline void say(java_job_t *job, int code, const char *format, ...) ZK_PRINTF(3, 4);
static inline void say(java_job_t *job, int code, const char *format, ...)
{
    static const char *const words[] = {"note", "LOSS", "REFUSAL", "UNVERIFIED"};
    int exit_code = code == UNVERIFIED ? ZK_TOOL_FAILED : code;
    va_list arguments;

    if (exit_code > job->code)
        job->code = exit_code;
    fprintf(job->tool->out, "  %s: ", words[code]);
    va_start(arguments, format);
    vfprintf(job->tool->out, format, arguments);
    va_end(arguments);
    putc('\n', job->tool->out);
}

static inline bool is_set(const java_job_t *job, const char *key)
{
    const char *value = job->config == NULL ? NULL : zk_tool_config_value(job->config, key);

    return value != NULL && apr_cstr_casecmp(value, "true") == 0;
}

/* For a setting that is true by default. */
static inline bool is_disabled(const java_job_t *job, const char *key)
{
    return job->config != NULL && zk_tool_config_value(job->config, key) != NULL && !is_set(job, key);
}

static inline bool names_ensemble(const java_job_t *job)
{
    const zk_server_list_t *servers = job->config->server->servers;

    return servers != NULL && servers->count > (is_disabled(job, "standaloneEnabled") ? 0 : 1);
}

#endif
