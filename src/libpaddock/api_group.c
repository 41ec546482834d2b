/* api_group.c -- joins and leaves groups for the calls of paddock/recipes.h.
 *
 * A member's name is known beforehand, so after a lost connection its znode's owner tells whose create was done. */
#include "libpaddock/build.h"

#include <paddock/recipes.h>

#include "base/text.h"

static bool is_name(const char *name)
{
    return name != NULL && name[0] != '\0' && strchr(name, '/') == NULL;
}

/* The library reconnects after a pause, so repeating at once is no busy loop. */
static bool may_repeat(int rc, int64_t until_ms)
{
    return (rc == ZCONNECTIONLOSS || rc == ZREQUESTTIMEOUT || rc == ZSESSIONMOVED) && plat_monotonic_ms() < until_ms;
}

static void begin_deadline(zhandle_t *zh, int timeout_ms)
{
    zk_api_lock(zh);
    zk_api_limit_calls(zk_api_response_deadline_ms(zh, timeout_ms));
    zk_api_unlock(zh);
}

/* Returns the result of a call whose last request ended with RC. */
static int end_deadline(int rc)
{
    zk_api_limit_calls(INT64_MAX);
    return rc == ZREQUESTTIMEOUT ? ZCONNECTIONLOSS : rc;
}

/* Create the lowest missing znode above PATH whose own parent exists. */
static int create_a_parent(zhandle_t *zh, const char *path, const struct ACL_vector *acl)
{
    char *parent = zk_text_copy(path);
    char *slash;
    int rc = ZNONODE;

    while (rc == ZNONODE && (slash = strrchr(parent, '/')) != parent) {
        *slash = '\0';
        rc = zoo_create(zh, parent, "", 0, acl, ZOO_CONTAINER, NULL, 0);
    }
    zk_free(parent);
    return rc == ZNODEEXISTS ? ZOK : rc;
}

/* ZOK if MEMBER is this session's, ZNODEEXISTS if another's. */
static int check_owner(zhandle_t *zh, const char *member)
{
    struct Stat stat;
    int rc = zoo_exists(zh, member, 0, &stat);

    zk_api_lock(zh);
    if (rc == ZOK && stat.ephemeralOwner != zh->client_id.client_id)
        rc = ZNODEEXISTS;
    zk_api_unlock(zh);
    return rc;
}

static int join(zhandle_t *zh, const char *member, const char *data, int data_length, const struct ACL_vector *acl)
{
    for (;;) {
        int rc = zoo_create(zh, member, data, data_length, acl, ZOO_EPHEMERAL, NULL, 0);

        if (rc == ZNODEEXISTS) {
            rc = check_owner(zh, member);
            if (rc == ZOK)
                rc = zoo_set(zh, member, data, data_length, -1);
            if (rc != ZNONODE)
                return rc;
        } else if (rc != ZNONODE || (rc = create_a_parent(zh, member, acl)) != ZOK) {
            return rc;
        }
    }
}

/* The check is a write, which an earlier create of this session cannot follow; a read could miss that. */
static int leave(zhandle_t *zh, const char *member)
{
    zoo_op_result_t result;
    zoo_op_t check;
    int rc;

    zoo_check_op_init(&check, member, -1);
    rc = zoo_multi(zh, 1, &check, &result);
    if (rc == ZOK)
        rc = check_owner(zh, member);
    if (rc == ZOK)
        rc = zoo_delete(zh, member, -1);
    return rc == ZNONODE || rc == ZNODEEXISTS ? ZOK : rc;
}

int paddock_group_join(zhandle_t *zh, const char *path, const char *name, const char *data, int data_length,
                       const struct ACL_vector *acl, int timeout_ms)
{
    int64_t until_ms = zk_api_deadline_ms(timeout_ms);
    int rc = is_name(name) ? zk_api_request_check(zh, path, 0) : ZBADARGUMENTS;
    char *member;

    if (rc != ZOK)
        return rc;
    member = zk_own_child_path(path, name);
    begin_deadline(zh, timeout_ms);
    do
        rc = join(zh, member, data, data_length, acl != NULL ? acl : &ZOO_OPEN_ACL_UNSAFE);
    while (may_repeat(rc, until_ms));
    zk_free(member);
    return end_deadline(rc);
}

int paddock_group_leave(zhandle_t *zh, const char *path, const char *name, int timeout_ms)
{
    int64_t until_ms = zk_api_deadline_ms(timeout_ms);
    int rc = is_name(name) ? zk_api_request_check(zh, path, 0) : ZBADARGUMENTS;
    char *member;

    if (rc != ZOK)
        return rc;
    member = zk_own_child_path(path, name);
    begin_deadline(zh, timeout_ms);
    do
        rc = leave(zh, member);
    while (may_repeat(rc, until_ms));
    zk_free(member);
    return end_deadline(rc);
}
