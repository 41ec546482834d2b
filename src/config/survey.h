/* survey.h -- reads a configuration for a tool: as the server does, but past its mistakes.
 *
 * A server has to be found and stopped, and its data read, although its file has become invalid or its certificates are
 * out of the user's reach. */
#ifndef ZK_CONFIG_SURVEY_H
#define ZK_CONFIG_SURVEY_H

#include "config/config.h"

typedef struct zk_config_survey {
    /* For zk_config_text.  Of its fields these are as in a server, as far as the files allow: entries, the data
     * directories (NULL: not set), servers, next_servers, server_id, and the ports and addresses for clients. */
    zk_config_t *config;
    const char *own_line;     /* the value of this server's key server.N; NULL: none */
    zk_note_t unread_dynamic; /* why the dynamic file cannot be read; "" if it can, or there is none */
} zk_config_survey_t;

/* Read the properties of the environment, file PATH, its dynamic file and myid.  Fails only if PATH cannot be read as
 * properties, and fills NOTE; SURVEY is that of an empty file then. */
apr_status_t zk_config_survey(zk_config_survey_t *survey, const char *path, apr_pool_t *pool,
                              zk_note_t *note);

/* The entries (zk_property_t) of properties file PATH, each key once, and in *WHOLE, if that is not NULL, its bytes.
 * On failure there are no entries, and NOTE says why. */
apr_status_t zk_config_read_entries(apr_array_header_t **entries, zk_str_t *whole, const char *path,
                                    apr_pool_t *pool, zk_note_t *note);

/* The SASL mechanism of SECTION in the JAAS file of CONFIG, which comes from a survey.  NULL if there is no such
 * section, or the file is unreadable. */
const char *zk_config_survey_mechanism(const zk_config_t *config, const char *section);

/* The settings (zk_property_t) of zoo.cfg, followed by those that only a -D option sets, which have line 0.  Keys are
 * spelled as in zoo.cfg.  The JVM's own security properties are included. */
apr_array_header_t *zk_config_survey_settings(const zk_config_t *config);

/* Fails, and fills NOTE, if a server would reject the value of a single setting of CONFIG. */
apr_status_t zk_config_survey_values(const zk_config_t *config, zk_note_t *note);

typedef struct zk_config_unread {
    const char *file;
    const char *key; /* NULL: the file is unreadable */
    const char *value;
    bool is_security;
} zk_config_unread_t;

/* The settings (zk_config_unread_t) of java.env and similar scripts next to zoo.cfg that this process has not
 * received.  The scripts are not run. */
apr_array_header_t *zk_config_survey_scripts(const zk_config_t *config);

#endif
