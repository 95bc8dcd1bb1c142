package org.waggle.driver.train.stage;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.broadcast.Broadcast;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.arrow.ScoredGroupCodec;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Seed;
import org.waggle.common.recipe.Components;
import org.waggle.common.spi.LearnedReward;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.plan.ComponentStates;
import org.waggle.driver.train.plan.Step;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.model.policy.PolicyCache;

/**
 * Gives one step's {@link LearnedReward}s their broadcast states, and computes their next states from the step's
 * groups. Broadcasts nothing and runs no job if there is no such reward.
 */
public final class LearnStage {
    private final RunContext context;
    private final Step step;
    private final List<Bound> learners = new ArrayList<>();
    private final List<SortedMap<String, Reward>> rewards;

    /** Broadcasts the learned rewards' states from the previous step. */
    public LearnStage(RunContext context, Step step, ComponentStates states) {
        this.context = context;
        this.step = step;
        this.rewards = context.each(node -> bind(node, states));
    }

    private SortedMap<String, Reward> bind(int node, ComponentStates states) {
        SortedMap<String, Reward> bound =
                new TreeMap<>(context.code().training(context.nodeRecipes().get(node), step));
        bound.replaceAll((name, reward) -> {
            int first = learners.size();
            return (Reward) Components.replace(reward, LearnedReward.class, learned -> {
                String key = ComponentStates.key("rewards/%s/%d".formatted(name, learners.size() - first), node);
                Bound learner = new Bound(
                        key,
                        node,
                        new Guarded<>(
                                "reward " + name, learned, context.engine().componentTimeoutSeconds()),
                        context.spark().broadcast(states.learned().getOrDefault(key, new byte[0])));
                learners.add(learner);
                return learner;
            });
        });
        return bound;
    }

    /** Returns a node's rewards for this step. */
    public SortedMap<String, Reward> rewards(int node) {
        return rewards.get(node);
    }

    /**
     * Returns the learned rewards' updated states, computed from the Arrow batches of the step's sampled and scored
     * groups.
     */
    public SortedMap<String, byte[]> run(JavaRDD<ArrowBatch> scored) {
        String run = context.run();
        SortedMap<String, byte[]> next = new TreeMap<>();
        for (Bound learner : learners) {
            context.describe(step.stage("learn rewards"));
            Seed seed = context.seed().at("learn").at(learner.key());
            StepContext when = new StepContext(step.inPhase(), step.phase().steps(), seed);
            SortedMap<GroupId, byte[]> observations = new TreeMap<>();
            Transfers.collect(context.placement().scoring(scored.map(batch -> {
                        // Observing may open a model, as scoring does.
                        PolicyCache.shared().enter(run);
                        return learner.observe(batch, when);
                    })))
                    .forEach(part -> observations.putAll(part));
            next.put(
                    learner.key(),
                    learner.after(
                            step.number(),
                            observations,
                            when.with(seed.at("after").at(step.number()))));
        }
        return next;
    }

    /** Frees the executors' copies of the learned rewards' broadcast states. */
    public void release() {
        learners.forEach(learner -> learner.state().unpersist(false));
    }

    private record Bound(String key, int node, Guarded<LearnedReward> reward, Broadcast<byte[]> state)
            implements Reward {
        TreeMap<GroupId, byte[]> observe(ArrowBatch batch, StepContext when) {
            TreeMap<GroupId, byte[]> observations = new TreeMap<>();
            for (ScoredGroup group : ScoredGroupCodec.decode(batch)) {
                GroupId id = group.group().id();
                if (id.node() == node) {
                    StepContext own = when.with(id.under(when.seed()));
                    observations.put(
                            id,
                            reward.callWithoutTimeout(
                                    "group " + id, it -> it.observe(group.at(group.places()), state.value(), own)));
                }
            }
            return observations;
        }

        byte[] after(int step, SortedMap<GroupId, byte[]> observations, StepContext when) {
            return reward.callWithoutTimeout(
                    "step %d, node %d".formatted(step, node),
                    it -> it.after(state.value(), List.copyOf(observations.values()), when));
        }

        @Override
        public Scores score(Group group, StepContext context) {
            return reward.component().score(group, state.value(), context);
        }

        @Override
        public boolean hasTimeLimit() {
            return reward.component().hasTimeLimit();
        }

        @Override
        public int concurrentGroups() {
            return reward.component().concurrentGroups();
        }

        @Override
        public boolean judgesAlone() {
            return reward.component().judgesAlone();
        }
    }
}
