package org.waggle.executor.rollout;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.spi.Generator;
import org.waggle.common.spi.Sampler;
import org.waggle.executor.model.policy.GeneratorSpec;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.image.ImageGrid;
import org.waggle.executor.prompt.image.ImageProcessor;

/**
 * Samples groups for prompts that are tokenized already.
 *
 * @param slots chooses the number of sequences generated at once
 * @param scorer scores candidates for a sampler that {@link Sampler#usesRewards}
 */
public record GroupSampling(GroupSampler sampler, SlotPlanner slots, Optional<CandidateScorer> scorer) {
    /** Returns a group for each request, with the id at the same index. */
    public List<Group> run(OpenPolicy policy, long version, List<GroupId> ids, List<Sampler.Request> requests) {
        return policy.spec()
                .modality()
                .select(
                        text -> decode(policy, version, ids, requests),
                        media -> generate(policy, version, ids, requests));
    }

    private List<Group> decode(OpenPolicy policy, long version, List<GroupId> ids, List<Sampler.Request> requests) {
        return slots.decode(
                policy,
                requests,
                sampler.demand(policy.spec(), requests),
                session -> sample(policy.spec(), new CollectedRollout(requests, session), version, ids));
    }

    private List<Group> generate(OpenPolicy policy, long version, List<GroupId> ids, List<Sampler.Request> requests) {
        // A media model caches no tokens, and one of its outputs can use several slots.
        return slots.withSlots(
                policy.spec().shape(),
                new SlotPlanner.Demand(Integer.MAX_VALUE, 0, 0),
                count -> run(policy.spec(), policy.policy().session(new GeneratorSpec(count)), version, ids, requests));
    }

    /** Samples a group for each request from a generator instead of a loaded policy. */
    List<Group> run(
            ModelSpec model, Generator generator, long version, List<GroupId> ids, List<Sampler.Request> requests) {
        return sample(model, new CollectedRollout(requests, Optional.empty(), generator), version, ids);
    }

    private List<Group> sample(ModelSpec model, CollectedRollout rollout, long version, List<GroupId> ids) {
        List<Sampler.Request> requests = rollout.requests();
        Supplier<ImageProcessor> processor = () -> TokenizerCache.prompts(model).processor();
        List<Group> empty = IntStream.range(0, ids.size())
                .mapToObj(i -> new Group(
                        ids.get(i),
                        ImageGrid.noted(processor, requests.get(i).problem()),
                        requests.get(i).prompt(),
                        version,
                        sampler.settings(),
                        List.of()))
                .toList();
        rollout.encodeFor(model);
        scorer.ifPresent(worker -> rollout.scoreWith(worker, empty));
        return sampler.sample(model, rollout, empty).stream()
                .map(group -> ReasoningTokens.noted(model, group))
                .toList();
    }
}
