/* connect.h -- connects a program to an ensemble and logs it in: by TLS, by SASL, with the credentials of --auth.
 *
 * What an option does not say comes from the properties of ZooKeeper's client (config/client.h); a password that
 * neither has is asked for at the terminal.  A protection that is asked for and cannot be applied is a failure. */
#ifndef ZK_CLI_CONNECT_H
#define ZK_CLI_CONNECT_H

#include "cli/options.h"
#include "client/client.h"
#include "config/client.h"

enum { ZK_CONNECT_SESSION_MS = 30000, ZK_CONNECT_WAIT_MS = 10000 };

/* What a command line says; NULL and false where it says nothing. */
typedef struct zk_connect_options {
    const char *configuration;     /* a file with properties */
    bool tls;                      /* each of the next five implies it */
    bool any_host;                 /* the server's certificate may be for another name */
    const char *ca, *cert, *key;   /* files */
    const char *key_password_file; /* with the password of KEY or CERT */
    const char *user;              /* to log in as, by DIGEST-MD5 */
    const char *password_file;     /* with the user's password */
    const char *auth_file;         /* auth_file.h */
} zk_connect_options_t;

/* The list of these options for the table of a command, and what ARGUMENTS say by it. */
extern const zk_option_t zk_connect_option_list[];
zk_connect_options_t zk_connect_options_of(const zk_arguments_t *arguments);

bool zk_connect_options_demand_tls(const zk_connect_options_t *options);

/* What all connections of a program share.  It begins zeroed.  Its parts live as long as the pool in which they were
 * made, which must outlive the clients. */
typedef struct zk_connector {
    zk_client_config_t properties;
    const zk_layer_t *layer;               /* of TLS; NULL: plain connections */
    zk_sasl_initiator_t *initiator;        /* NULL: no login by SASL */
    const apr_array_header_t *credentials; /* of zk_auth_line_t; NULL: none */
} zk_connector_t;

/* Read files and ask for passwords, as OPTIONS and the environment say.  False with a sentence in NOTE if something is
 * missing or cannot be used; COMPLAINTS tells what is only ignored. */
bool zk_connector_prepare(zk_connector_t *connector, const zk_connect_options_t *options, zk_buffer_t *complaints,
                          apr_pool_t *pool, zk_note_t *note);

/* Create a client for the connect string SERVERS; it sends nothing before its first step.  The seed, the layer and the
 * login of OPTIONS are filled in here.  ZK_E_USAGE for a bad connect string. */
apr_status_t zk_connector_create_client(zk_client_t **client, const zk_connector_t *connector, const char *servers,
                                        zk_client_options_t options, apr_pool_t *pool, zk_note_t *note);

/* The same, and wait ZK_CONNECT_WAIT_MS at most for a session, and then for the answers to all credentials.  After a
 * failure *CLIENT is NULL. */
apr_status_t zk_connector_open(zk_client_t **client, const zk_connector_t *connector, const char *servers,
                               apr_pool_t *pool, zk_note_t *note);

/* ---- the steps of zk_connector_prepare, for zkserver, which can fall back on a server's certificate and login ---- */

/* Read and check the properties.  *USES_TLS: they or OPTIONS demand TLS. */
bool zk_connector_read_properties(zk_connector_t *connector, bool *uses_tls, const zk_connect_options_t *options,
                                  zk_buffer_t *complaints, apr_pool_t *pool, zk_note_t *note);

/* Let later clients use TLS as OPTIONS say, and otherwise as SETTINGS do.  Without a trust store: the system's. */
apr_status_t zk_connector_use_tls(zk_connector_t *connector, zk_tls_settings_t settings,
                                  const zk_connect_options_t *options, zk_buffer_t *complaints, apr_pool_t *pool,
                                  zk_note_t *note);

/* Make *LAYER, which lives as long as POOL. */
apr_status_t zk_connect_make_layer(const zk_layer_t **layer, const zk_tls_settings_t *settings, apr_pool_t *pool,
                                   zk_note_t *note);

/* Let later clients log in as the user of OPTIONS, or else as the JAAS file of the properties says, if there is one. */
bool zk_connector_log_in(zk_connector_t *connector, const zk_connect_options_t *options, zk_buffer_t *complaints,
                         apr_pool_t *pool, zk_note_t *note);

/* Let them log in as USER, by DIGEST-MD5. */
bool zk_connector_log_in_as(zk_connector_t *connector, const char *user, const char *password, apr_pool_t *pool,
                            zk_note_t *note);

#endif
