package org.waggle.executor.score;

import java.io.Serializable;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Problem;
import org.waggle.common.recipe.Components;
import org.waggle.common.spi.ConstrainedSampler;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Sampler;
import org.waggle.executor.guard.Guarded;
import org.waggle.executor.policy.OpenPolicy;
import org.waggle.executor.reward.external.TrlReward;
import org.waggle.executor.rollout.GroupSampling;
import org.waggle.executor.rollout.SingleTurns;

/**
 * Runs a sampler that the user names for use outside a training run.
 *
 * @param scorer has the rewards that the user has named for it; null if there are none
 */
public record SamplerRunner(Sampler sampler, @Nullable ScoreWorker scorer) implements Serializable {
    /** The widest sampler that runs without a recipe, which could plan its memory. */
    public static final int MAX_SLOTS = 256;

    /** Returns what scores with its rewards. */
    public Optional<ScoreWorker> rewards() {
        return Optional.ofNullable(scorer);
    }

    /** Returns the sampler, with {@code max-tokens} lowered if it is a {@link ConstrainedSampler}. */
    public Sampler samplerFor(Sampler.TextFormat text, Problem problem) {
        return sampler instanceof ConstrainedSampler constrained ? constrained.fittedTo(text, problem) : sampler;
    }

    /** Returns the rewards by name. */
    public Map<String, Reward> channels() {
        return rewards()
                .<Map<String, Reward>>map(worker -> worker.channels().rewards())
                .orElse(Map.of());
    }

    /** Returns it with the code of its TRL rewards read now, so that executors need not read their files. */
    public SamplerRunner withCode() {
        SortedMap<String, Reward> bound = new TreeMap<>(channels());
        bound.replaceAll((name, reward) -> (Reward) Components.replace(reward, TrlReward.class, TrlReward::withCode));
        return with(new Parts(sampler, bound));
    }

    /** A runner's components, under the keys that the user knows them by. */
    public record Parts(Sampler sampler, Map<String, Reward> rewards) {}

    /** Returns its components. */
    public Parts parts() {
        return new Parts(sampler, channels());
    }

    /** Returns it with other components, whose rewards have the same names. */
    public SamplerRunner with(Parts parts) {
        return new SamplerRunner(
                parts.sampler(),
                rewards()
                        .map(worker -> new ScoreWorker(
                                new ChannelWorker(
                                        new TreeMap<>(parts.rewards()),
                                        worker.channels().timeoutSeconds(),
                                        worker.step()),
                                worker.composer()))
                        .orElse(null));
    }

    /** Returns how groups are sampled in so many slots, or in more if the sampler needs them. */
    public GroupSampling sampling(int slots) {
        return new GroupSampling(
                new SingleTurns(new Guarded<>("sampler", sampler, Integer.MAX_VALUE)),
                Math.max(slots, sampler.slotsNeeded()),
                rewards().flatMap(worker -> worker.guiding(sampler)));
    }

    /** Returns a group for each request. All have one id, so that no reward's seed depends on a request's index. */
    public List<Group> run(OpenPolicy policy, List<Sampler.Request> requests, int slots) {
        List<GroupId> ids = Collections.nCopies(requests.size(), new GroupId(1, 0, 0));
        return requests.isEmpty() ? List.of() : sampling(slots).run(policy, 0, ids, requests);
    }
}
