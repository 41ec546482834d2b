/* mutants.c -- tests the checkers: with a fault in the state machine, one of a limited number of
 * seeds must fail. */
#include "sim/run.h"

#include <stdio.h>
#include <string.h>

typedef struct mutant {
    const char *name, *sentence;
    bool alone;
    uint64_t seeds;
} mutant_t;

static const mutant_t mutants[] = {
    {"read_overtakes_write", "a read that does not wait for the writes before it", true, 40},
    {"missed_event_not_told", "a client that reconnects gets no event for a change it missed", true,
     40},
    {"kept_list_keeps_deleted", "a deleted child that stays in the kept list of its parent", true, 40},
    {"ack_before_sync", "an ACK that is sent before the sync", false, 60},
    {"ackepoch_before_saved", "an accepted epoch that is not saved", false, 60},
    {"committed_by_leader_alone", "commits without a quorum", false, 60},
    {"diff_instead_of_trunc", "a learner that keeps uncommitted transactions", false, 200},
    {"writes_overtake_changes", "a write that is applied before an earlier request for changes",
     false, 200},
    {"changes_before_durable", "changes read from a log that may lose them", false, 200},
    {"output_ignores_lease", "a response that is sent without a lease", false, 200},
    {"pings_touch_nothing", "pings that do not reach the leader", false, 60},
    {NULL, NULL, false, 0}};

/* These need ensembles whose list changes. */
static const mutant_t mutants_of_changes[] = {
    {"new_members_not_believed", "a member that slept through changes and keeps its old list", false, 400},
    {NULL, NULL, false, 0}};

/* These make the defaults worse than ZooKeeper's behaviour, which paired runs must notice. */
static const mutant_t mutants_of_service[] = {
    {"one_lease_for_all", "a short stall that disconnects clients with long timeouts", false, 100},
    {"backoff_ends_leases", "a backoff during which no server responds", false, 100},
    {"stall_restarts_timeouts", "stalls that keep the session of a dead client", false, 100},
    {"observer_leaves_silent_follower", "an observer that moves after a short stall of its follower", false, 100},
    {"deserted_leader_applies_proposals", "a replaced leader that disconnects its writers", false, 100},
    {NULL, NULL, false, 0}};

static bool is_noticed(const sim_run_options_t *options, const mutant_t *mutant)
{
    sim_run_options_t mutated = *options;
    uint64_t seed;

    mutated.mutation = mutant->name;
    mutated.only_alone = mutant->alone;
    sim_mutate(mutant->name);
    for (seed = 1; seed <= mutant->seeds; seed++) {
        sim_outcome_t outcome;

        sim_run_apart(&mutated, seed, &outcome);
        if (!outcome.failed)
            continue;
        printf("%-28s seed %" PRIu64 ": %s\n", mutant->name, seed, outcome.failure);
        sim_mutate(NULL);
        return true;
    }
    sim_mutate(NULL);
    printf("FAILED: no seed up to %" PRIu64 " notices %s, %s\n", mutant->seeds, mutant->name,
           mutant->sentence);
    return false;
}

static void prove_all(const sim_run_options_t *options, const mutant_t *mutant, const char *name,
                      int *noticed, int *failed)
{
    for (; mutant->name != NULL; mutant++)
        if (name == NULL || strcmp(name, mutant->name) == 0)
            ++*(is_noticed(options, mutant) ? noticed : failed);
}

int sim_prove_seeds(const sim_run_options_t *options, const char *name)
{
    sim_run_options_t changing = *options, paired = *options;
    int noticed = 0, failed = 0;

    changing.changes_servers = true;
    prove_all(options, mutants, name, &noticed, &failed);
    prove_all(&changing, mutants_of_changes, name, &noticed, &failed);
    paired.is_paired = true;
    prove_all(&paired, mutants_of_service, name, &noticed, &failed);
    printf("%d mutants noticed, %d not\n", noticed, failed);
    return failed == 0 ? 0 : 1;
}
