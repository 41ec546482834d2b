/* play.c -- runs the scenarios, and tests them: without the fix each must fail. */
#include "sim/run.h"
#include "sim/scenarios/story.h"

#include <stdio.h>
#include <string.h>

static void play(const void *what, const sim_run_options_t *options, uint64_t variant,
                 sim_outcome_t *outcome)
{
    const story_t *story = what;
    sim_config_t config;
    sim_t *sim;

    story_usual(&config);
    story->setup(&config);
    sim = sim_create(&config, 1000 + variant);
    sim->trace = options->trace;
    story->play(sim, (int)variant);
    sim->config.chaos_us = sim->now_us;
    if (!sim->failed)
        sim_run(sim);
    sim_outcome_of(sim, outcome);
    sim_destroy(sim);
}

static const story_t *const lists[] = {sim_stories_restores, sim_stories_holding, sim_stories_draining,
                                       sim_stories_silence, sim_stories_leases, sim_stories_handovers,
                                       sim_stories_sync, sim_stories_disk, sim_stories_leading,
                                       sim_stories_histories, sim_stories_changes, sim_stories_lists,
                                       sim_stories_fairness, sim_stories_congestion, sim_stories_preferences};

typedef bool each_t(const sim_run_options_t *options, const story_t *story);

static bool play_all_variants(const sim_run_options_t *options, const story_t *story)
{
    int variant;

    for (variant = 0; variant < (options->is_brief ? 1 : story->variants); variant++) {
        sim_outcome_t outcome;

        sim_run_job_apart(play, story, options, (uint64_t)variant, &outcome);
        if (outcome.failed) {
            printf("FAILED: %s, %s: variant %d: %s\n", story->name, story->sentence, variant,
                   outcome.failure);
            printf("replay: sim --scenario '%s' --trace\n", story->name);
            return false;
        }
    }
    printf("%-12s %s\n", story->name, story->sentence);
    return true;
}

/* A scenario must fail in one of its variants without its fix.  Which variants fail depends on
 * timing, so their number is printed: a scenario in which few fail should be improved. */
static bool prove(const sim_run_options_t *options, const story_t *story)
{
    sim_run_options_t mutated = *options;
    sim_outcome_t noticed;
    int variant, count = 0, first = 0;

    if (story->mutation == NULL) {
        printf("%-12s has no mutation, its row says why\n", story->name);
        return true;
    }
    mutated.mutation = story->mutation;
    sim_mutate(story->mutation);
    for (variant = 0; variant < story->variants && !(options->is_brief && count > 0); variant++) {
        sim_outcome_t outcome;

        sim_run_job_apart(play, story, &mutated, (uint64_t)variant, &outcome);
        if (outcome.failed && count++ == 0) {
            noticed = outcome;
            first = variant;
        }
    }
    sim_mutate(NULL);
    if (count > 0) {
        sim_outcome_t unmutated;

        sim_run_job_apart(play, story, options, (uint64_t)first, &unmutated);
        if (unmutated.failed) {
            printf("FAILED: %s also fails with its fix: %s\n", story->name, unmutated.failure);
            return false;
        }
    }
    if (count > 0)
        printf("%-12s without %s, %d of %d variants: %s\n", story->name, story->mutation, count,
               variant, noticed.failure);
    else
        printf("FAILED: %s does not notice that '%s' was taken out\n", story->name,
               story->mutation);
    return count > 0;
}

static int for_each(const sim_run_options_t *options, const char *name, each_t *each,
                    const char *word)
{
    int passed = 0, failed = 0;
    size_t i;

    for (i = 0; i < sizeof(lists) / sizeof(lists[0]); i++) {
        const story_t *story;

        for (story = lists[i]; story->name != NULL; story++) {
            if (name != NULL && strcmp(name, story->name) != 0 &&
                (story->mutation == NULL || strcmp(name, story->mutation) != 0))
                continue;
            if (each(options, story))
                passed++;
            else
                failed++;
        }
    }
    printf("%d scenarios %s, %d failed\n", passed, word, failed);
    return failed == 0 && passed > 0 ? 0 : 1;
}

int sim_run_scenarios(const sim_run_options_t *options, const char *name)
{
    return for_each(options, name, play_all_variants, "passed");
}

int sim_prove_scenarios(const sim_run_options_t *options, const char *name)
{
    return for_each(options, name, prove, "proved or explained");
}
