package org.waggle.executor.rollout;

import java.io.Serializable;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.spi.DecodingSession;
import org.waggle.common.spi.Generator;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.Task;
import org.waggle.executor.guard.Guarded;
import org.waggle.executor.policy.ModelSpec;
import org.waggle.executor.policy.OpenPolicy;
import org.waggle.executor.policy.TokenizerCache;
import org.waggle.executor.tokenizer.Prompts;

/**
 * Samples the groups of one lane, in a fixed order.
 *
 * @param task where problems come from
 * @param split which of its problems
 * @param sampler how completions are made
 * @param runSeed seed of the run, for the task
 * @param drawSeed seed of the draws; a token's draw is keyed by (step, node, place of the problem, sample, token)
 * @param slots sequences decoded at once
 */
public record RolloutWorker(
        Guarded<Task> task, Split split, GroupSampler sampler, Seed runSeed, Seed drawSeed, int slots)
        implements Serializable {

    /** The groups that were asked for, in the order of the requests. */
    public List<Group> run(OpenPolicy policy, long version, List<RolloutRequest> wanted) {
        List<Sampler.Request> requests = requests(policy.spec(), policy.prompts(), wanted);
        int longest = sampler.longestPrompt(policy.spec(), requests);
        try (DecodingSession session =
                policy.decoding(slots, longest + sampler.settings().maxTokens())) {
            return sample(policy.spec(), new CollectedRollout(requests, session), version, wanted);
        }
    }

    /** Samples the groups from a generator, without loading the model's weights. */
    public List<Group> run(ModelSpec model, Generator generator, long version, List<RolloutRequest> wanted) {
        List<Sampler.Request> requests = requests(model, TokenizerCache.prompts(model), wanted);
        return sample(model, new CollectedRollout(requests, Optional.empty(), generator), version, wanted);
    }

    private List<Group> sample(ModelSpec model, CollectedRollout rollout, long version, List<RolloutRequest> wanted) {
        List<Sampler.Request> requests = rollout.requests();
        List<Group> empty = IntStream.range(0, wanted.size())
                .mapToObj(i -> new Group(
                        wanted.get(i).group(),
                        requests.get(i).problem(),
                        requests.get(i).prompt(),
                        version,
                        sampler.settings(),
                        List.of()))
                .toList();
        return sampler.sample(model, rollout, empty);
    }

    private List<Sampler.Request> requests(ModelSpec model, Prompts prompts, List<RolloutRequest> wanted) {
        List<Problem> problems = problems(wanted);
        return IntStream.range(0, wanted.size())
                .mapToObj(i -> request(model, prompts, problems.get(i), wanted.get(i)))
                .toList();
    }

    private List<Problem> problems(List<RolloutRequest> wanted) {
        return task.askEach(
                wanted,
                each -> "problem %d of split %s".formatted(each.problem(), split),
                (it, each) -> it.problem(runSeed, split, each.problem()));
    }

    private Sampler.Request request(ModelSpec model, Prompts prompts, Problem problem, RolloutRequest wanted) {
        return new Sampler.Request(
                problem,
                new PromptRoom(model, sampler.settings()).tokens(prompts, problem),
                wanted.firstSample(),
                wanted.samples(),
                wanted.group().under(drawSeed),
                wanted.round());
    }
}
