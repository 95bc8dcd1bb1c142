package org.waggle.executor.rollout;

import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Generator;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.Task;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.engine.LogitRules;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.prompt.image.ProblemImages;
import org.waggle.executor.rollout.sampler.RewardText;

/**
 * Samples the groups of one lane, in a fixed order.
 *
 * @param task source of the problems
 * @param runSeed seed of the run, for the task
 * @param drawSeed sampling seed; a token's seed is derived from it by (step, node, problem's index in the batch,
 *     sample, token)
 * @param slots chooses the number of sequences decoded at once
 * @param vocabulary ids from this one on are never sampled; see {@link LogitRules#vocabulary}
 * @param scorer scores candidates; null unless the sampler uses rewards
 */
public record RolloutWorker(
        Guarded<Task> task,
        Split split,
        GroupSampler sampler,
        Seed runSeed,
        Seed drawSeed,
        SlotPlanner slots,
        int vocabulary,
        @Nullable CandidateScorer scorer)
        implements Serializable {
    /** The {@link #vocabulary} that leaves out no id. */
    public static final int ALL_TOKENS = Integer.MAX_VALUE;

    /** Samples the groups from a loaded policy, and returns them in request order. */
    public List<Group> run(OpenPolicy policy, long version, List<RolloutRequest> wanted) {
        List<Sampler.Request> requests = requests(policy.spec(), policy.prompts(), wanted);
        return forRewards(
                policy.spec(),
                sampling().run(policy.with(LogitRules.within(vocabulary)), version, ids(wanted), requests));
    }

    /** Samples the groups from a generator, without loading the model's weights. */
    public List<Group> run(ModelSpec model, Generator generator, long version, List<RolloutRequest> wanted) {
        List<Sampler.Request> requests = requests(model, TokenizerCache.prompts(model), wanted);
        if (requests.stream().map(Sampler.Request::problem).anyMatch(ProblemImages::any)) {
            throw RunException.input("Cannot send images to vLLM servers (set rollouts: local)");
        }
        return forRewards(model, sampling().run(model, generator, version, ids(wanted), requests));
    }

    private static List<Group> forRewards(ModelSpec model, List<Group> groups) {
        return groups.stream().map(group -> RewardText.of(model, group)).toList();
    }

    private GroupSampling sampling() {
        return new GroupSampling(sampler, slots, Optional.ofNullable(scorer));
    }

    private static List<GroupId> ids(List<RolloutRequest> wanted) {
        return wanted.stream().map(RolloutRequest::group).toList();
    }

    private List<Sampler.Request> requests(ModelSpec model, Prompts prompts, List<RolloutRequest> wanted) {
        List<Problem> problems = problems(wanted);
        return IntStream.range(0, wanted.size())
                .mapToObj(i -> request(model, prompts, problems.get(i), wanted.get(i)))
                .toList();
    }

    private List<Problem> problems(List<RolloutRequest> wanted) {
        return task.callEach(
                wanted,
                each -> "problem %d of split %s".formatted(each.problem(), split),
                (it, each) -> it.problem(runSeed, split, each.problem()));
    }

    private Sampler.Request request(ModelSpec model, Prompts prompts, Problem problem, RolloutRequest wanted) {
        return new Sampler.Request(
                problem,
                new ContextLengthCheck(model, sampler.settings()).tokens(prompts, problem),
                wanted.firstSample(),
                wanted.samples(),
                wanted.group().under(drawSeed),
                wanted.round());
    }
}
