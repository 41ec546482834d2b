/* remotes.c -- keeps the state of the election port for each other server, also for those that are in no list.
 *
 * There is a limit for the latter, since anybody may claim any id. */
#include "peer/election_internal.h"

zk_remote_t *zk_remote_find(const zk_peers_t *peers, int64_t sid)
{
    zk_remote_t *remote;

    for (remote = peers->remotes; remote != NULL && remote->sid != sid; remote = remote->next)
        ;
    return remote;
}

zk_remote_t *zk_remote_get(zk_peers_t *peers, int64_t sid)
{
    zk_remote_t *remote = zk_remote_find(peers, sid);
    const zk_member_t *member = zk_peers_find(peers, sid);

    if (remote != NULL)
        return remote;
    if (member == NULL && peers->strangers >= ZK_PEER_STRANGERS_MAX)
        return NULL;
    peers->strangers += member == NULL;
    remote = zk_calloc(1, sizeof(*remote));
    remote->peers = peers;
    remote->sid = sid;
    remote->member = member;
    remote->next = peers->remotes;
    peers->remotes = remote;
    return remote;
}

void zk_remote_free(zk_remote_t *remote)
{
    if (remote->dial != NULL)
        zk_dial_drop(remote->dial);
    zk_buffer_free(&remote->queued);
    zk_buffer_free(&remote->last);
    zk_free(remote);
}

/* Is REMOTE an unknown server without any link? */
static bool is_gone_stranger(const zk_remote_t *remote)
{
    const zk_election_link_t *link = remote->peers->election_links;

    while (link != NULL && link->remote != remote)
        link = link->next;
    return remote->member == NULL && remote->dial == NULL && !remote->wanted && link == NULL;
}

void zk_remotes_make_room(zk_peers_t *peers)
{
    zk_remote_t **at = &peers->remotes;
    zk_remote_t *remote;

    if (peers->strangers < ZK_PEER_STRANGERS_MAX)
        return;
    while (*at != NULL && !is_gone_stranger(*at))
        at = &(*at)->next;
    remote = *at;
    if (remote == NULL)
        return;
    *at = remote->next;
    peers->strangers--;
    zk_remote_free(remote);
}
