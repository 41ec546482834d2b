/* import_source.h -- reads all znodes of a running server of any kind, in the form in which a snapshot stores them. */
#ifndef ZK_ZKTOOL_RESTORE_IMPORT_SOURCE_H
#define ZK_ZKTOOL_RESTORE_IMPORT_SOURCE_H

#include "client/client.h"

typedef struct zk_source_znode {
    zk_str_t path; /* "/" for the root */
    zk_str_t data;
    zk_acl_vector_t acl; /* never empty */
    zk_stat_persisted_t stat;
    bool has_overflowed; /* the source's cversion has; the next sequence number is an estimate */
} zk_source_znode_t;

/* Each callback gets `baton`, and arguments that are valid during the call. */
typedef struct zk_source_visitor {
    void *baton;
    /* Is PATH to be read, and what is below it? */
    bool (*wants)(void *baton, zk_str_t path);
    /* Parents come first.  False ends the reading: the source has changed at this znode. */
    bool (*znode)(void *baton, const zk_source_znode_t *znode);
    void (*ephemeral)(void *baton, zk_str_t path);
    /* PATH cannot be imported because of WHY; nothing below it is read. */
    void (*obstacle)(void *baton, zk_str_t path, const char *why);
} zk_source_visitor_t;

typedef struct zk_import_source {
    zk_client_t *client;
    bool has_keeper_znodes; /* /keeper describes a server, and is not a client's */
    bool counts_as_keeper;  /* its cversion may be Keeper's */
} zk_import_source_t;

/* Find out what kind of server CLIENT is connected to. */
apr_status_t zk_source_open(zk_import_source_t *source, zk_client_t *client, zk_note_t *note);

/* Let the server catch up with its leader; *ZXID is the highest that it has shown. */
apr_status_t zk_source_sync(const zk_import_source_t *source, int64_t *zxid, zk_note_t *note);

/* Visit the whole tree.  Fails if the connection is lost, or a znode that was listed is gone. */
apr_status_t zk_source_read(const zk_import_source_t *source, const zk_source_visitor_t *visitor, zk_note_t *note);

/* Write into NOTE that the source has changed at PATH; returns the status for that. */
apr_status_t zk_source_note_change(zk_note_t *note, zk_str_t path);

#endif
