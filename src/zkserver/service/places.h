/* places.h -- lists the files and folders of an installation and of a server, with the rights that each is to have.
 *
 * The table of rights in docs/windows.md describes this list. */
#ifndef ZK_ZKSERVER_SERVICE_PLACES_H
#define ZK_ZKSERVER_SERVICE_PLACES_H

#include <apr_tables.h>

#include "base/plat_rights.h"
#include "config/config.h"

typedef struct zk_place {
    const char *path; /* absolute */
    plat_rights_kind_t kind;
    plat_access_t access; /* of the server's service */
    bool is_own;          /* no other program has files there, so it may be closed */
    bool is_covered;      /* it lies in an earlier place that is closed, whose accounts it may inherit */
    bool is_deep;         /* the service needs all below it */
    bool is_needed;       /* it is created if it is missing */
    bool is_data;         /* unless datadir.autocreate is false */
    bool is_file;
    bool is_build;    /* it belongs to the directory in which this program was built */
    bool is_unlisted; /* a shared folder that cannot be listed: the places lack the server's files in it */
    bool is_withheld; /* the service gets no `access`, by which it could change programs or the system */
} zk_place_t;

/* The folder of this installation, the one above `bin`, in POOL; NULL if unknown. */
const char *zk_places_home(apr_pool_t *pool);

/* The places (zk_place_t) of the installation in HOME, which may be NULL, in POOL; a folder comes before what is in it.
 * The setup closes a HOME that is new or empty before it writes anything there. */
apr_array_header_t *zk_places_of_home(const char *home, apr_pool_t *pool);

/* Those of this installation, and of the server of CONFIG (loaded or surveyed), whose log goes to LOG_FILE; NULL: to no
 * file. */
apr_array_header_t *zk_places_of_server(const zk_config_t *config, const char *log_file, apr_pool_t *pool);

/* A sentence in POOL on a file in HOME that an ordinary user may have put there for an administrator to run; NULL if
 * there is none.  A setup must not adopt it. */
const char *zk_places_find_planted(const char *home, apr_pool_t *pool);

/* Is the absolute PATH in a directory for temporary files, which the system may empty? */
bool zk_places_is_temporary(const char *path, apr_pool_t *pool);

/* The folder that holds the absolute PATH; NULL for a root. */
const char *zk_places_parent(const char *path, apr_pool_t *pool);

#endif
