package org.waggle.driver.train.loop;

import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.train.plan.Experience;
import org.waggle.driver.train.plan.Lookahead;
import org.waggle.driver.train.plan.Step;

/**
 * The post-training loop: collect experience with the current policies, take gradient steps on it, and repeat. A
 * phase's {@code ExperienceSource} supplies the experience, from demonstrations or by rollout → shuffle by group →
 * score → advantage → select → shuffle to lanes. The loop is the same for any number of nodes.
 *
 * @param phases handles phase transitions and collects batches
 * @param learner performs optimizer updates
 * @param journal evaluates, reports and saves checkpoints
 */
public record TrainingLoop(Phases phases, Learner learner, Journal journal) {

    /** Runs steps one after the other, and returns the trained policies. */
    public Policies run(Policies initial, Iterable<Step> steps) {
        Policies policies = initial;
        for (Step step : steps) {
            journal.begin(step);
            policies = phases.enter(step, policies);
            try (Experience experience = phases.experience(step, policies);
                    Lookahead next = phases.sampleAhead(step, policies)) {
                for (int update = 0; update < experience.plan().updates(); update++) {
                    Learner.Learned learned = learner.update(phases.weighted(step), update, experience, policies);
                    policies = learned.policies();
                    journal.learned(learned);
                }
                next.await();
                policies = phases.leave(step, policies);
                journal.end(step, experience, policies);
            }
        }
        return policies;
    }
}
