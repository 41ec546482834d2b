/* story.h -- declares scripted runs, which reproduce the situation of an old fault.
 *
 * A scenario (story) sets the parameters and then causes faults on certain servers.  It asserts
 * little itself: the checkers run after every step, and at the end all faults end and the ensemble
 * must make progress, as after a random run.  Each scenario names the mutation that removes the
 * fix; `sim_mutants --mutants` tests that the scenario then fails. */
#ifndef SIM_STORY_H
#define SIM_STORY_H

#include "sim/sim.h"

typedef struct story {
    const char *name, *sentence;
    const char *mutation; /* NULL: has its own assertions */
    void (*setup)(sim_config_t *config);
    void (*play)(sim_t *sim, int variant);
    int variants; /* played for 0 <= variant < variants, each from another seed */
} story_t;

extern const story_t sim_stories_restores[], sim_stories_holding[], sim_stories_draining[];
extern const story_t sim_stories_silence[], sim_stories_leases[], sim_stories_handovers[];
extern const story_t sim_stories_fairness[], sim_stories_congestion[], sim_stories_preferences[];
extern const story_t sim_stories_sync[], sim_stories_disk[], sim_stories_leading[],
    sim_stories_histories[], sim_stories_changes[], sim_stories_lists[]; /* NULL name ends */

/* A quiet, quick ensemble of three under load. */
void story_usual(sim_config_t *config);
/* The times of the tutorials, the shortest sessions that they allow, and heartbeats. */
void story_with_heartbeats(sim_config_t *config);

/* Run until there is a leader and WANTED servers serve; fails the run when that takes too long. */
sim_server_t *story_leader(sim_t *sim, int wanted);
/* Return voter number NUMBER of those that do not lead. */
sim_server_t *story_follower(sim_t *sim, int number);
void story_pass(sim_t *sim, int64_t ms);
/* Run until COUNT more transactions are committed. */
void story_commits(sim_t *sim, int64_t count);
/* Ask for the server list in which the servers that the digits of VOTERS and OBSERVERS name have
 * these roles, until a leader proposes it.  Returns that leader at the moment when nobody else knows of
 * the proposal. */
sim_server_t *story_propose(sim_t *sim, const char *voters, const char *observers);
/* The same, until it is in force. */
void story_change(sim_t *sim, const char *voters, const char *observers);
/* Such a list as an operator writes it, without a version; the caller owns it. */
zk_server_list_t *story_list(const char *voters, const char *observers);
/* Does CLIENT have its session at SERVER? */
bool story_is_at(const sim_client_t *client, const sim_server_t *server);
/* Run until SERVER serves. */
void story_serves(sim_t *sim, sim_server_t *server);
/* Disconnect SERVER from all other servers, but not from its clients. */
void story_cut(sim_t *sim, const sim_server_t *server, bool on);
/* LEARNER sees its quorum link close. */
void story_end_link(sim_t *sim, sim_server_t *learner);
/* Stop all requests of clients except those for their sessions; start them again. */
void story_hush(sim_t *sim, bool on);
/* Switch the power off; switch it on again. */
void story_off(sim_t *sim, sim_server_t *server);
void story_on(sim_t *sim, sim_server_t *server);
void story_all_off(sim_t *sim);
void story_all_on(sim_t *sim);
/* No server runs.  Writes acknowledged so far no longer count: the next served state is the
 * committed history. */
void story_new_history(sim_t *sim);
void story_slow_disk(sim_t *sim, sim_server_t *server, int factor);
/* Stop the load, let all syncs take SYNC_MS from now on, and send COUNT writes with PAUSE_MS after each. */
void story_slow_writes(sim_t *sim, int count, int64_t sync_ms, int64_t pause_ms);
/* SERVER loses power at the NUMBERth action or disk operation from now on. */
void story_crash_at(sim_server_t *server, int number);

#endif
