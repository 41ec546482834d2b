/* refusals.c -- logs why connections between servers are refused, at most once a minute per peer and direction.
 *
 * Servers try again within a second, so every refusal would fill the log with the same line.  If more peers
 * than there is room for are refused within a minute, the rest is not logged.
 *
 * The directions are separate because only the side that rejects a login knows the reason: a rejection by the peer
 * must not suppress it. */
#include "peer/peer_internal.h"

#include <string.h>
#include <apr_strings.h>

#include "base/log.h"

void zk_peers_log_refusal(zk_peers_t *peers, const char *who, bool dialled, const char *where, bool is_kept,
                          const char *why)
{
    zk_peer_refusal_t *free_place = NULL;
    int i;

    for (i = 0; i < ZK_PEER_REFUSALS_MAX; i++) {
        zk_peer_refusal_t *one = &peers->refusals[i];

        if (one->until_ms <= peers->now_ms)
            free_place = one;
        else if (one->dialled == dialled && strcmp(one->who, who) == 0)
            return;
    }
    if (free_place == NULL)
        return;
    apr_cpystrn(free_place->who, who, sizeof(free_place->who));
    free_place->dialled = dialled;
    free_place->until_ms = peers->now_ms + ZK_PEER_REFUSAL_MS;
    if (is_kept)
        zk_warn("Connection with %s (%s) is accepted only because "
                "quorum.auth.serverRequireSasl is false: %s",
                who, where, why);
    else
        zk_error("Connection with %s (%s) refused: %s", who, where, why);
}
