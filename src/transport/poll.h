/* poll.h -- waits for sockets, with the same results on every system.
 *
 * With kqueue (macOS, the BSDs) APR reports input and output of a socket as two entries, and a peer that has only
 * stopped sending as a hang-up.  Our loops may free a connection at its first entry, and answer such a peer.
 * Windows reports such a peer as a hang-up too, in every poll, whichever events were requested.
 *
 * Remaining differences:
 *   - kqueue reports nothing about a socket that is polled for no event, not even an error.
 *   - Windows reports an orderly close of both sides only if the socket is polled for input.
 *   - On Windows, while a half-closed socket is not polled for input, a poll returns after one timer tick at the
 *     latest, and a wake-up can be delayed by as much. */
#ifndef ZK_TRANSPORT_POLL_H
#define ZK_TRANSPORT_POLL_H

#include <apr_poll.h>

/* As apr_pollset_poll, with one entry for each socket.  APR_POLLHUP means that it cannot be written either. */
apr_status_t zk_poll(apr_pollset_t *pollset, apr_interval_time_t timeout_us, apr_int32_t *count,
                     const apr_pollfd_t **found);

/* Change the COUNT entries that kqueue has FOUND to that form; returns how many there are then. */
apr_int32_t zk_poll_merge(apr_pollfd_t *found, apr_int32_t count);

#endif
