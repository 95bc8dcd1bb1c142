package org.waggle.executor.rollout;

import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.spi.Sampler;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.rollout.sampler.PlainSampler;

/** Samples completions of one turn with a recipe's sampler, and validates them. */
public record SingleTurns(Guarded<Sampler> sampler) implements GroupSampler {
    @Override
    public SamplingSettings settings() {
        return sampler.component().settings();
    }

    @Override
    public int longestPrompt(ModelSpec model, List<Sampler.Request> requests) {
        int longest = requests.stream()
                .mapToInt(request -> request.prompt().length)
                .max()
                .orElse(0);
        int room = model.text().maxPositions() - settings().maxTokens();
        return Math.max(longest, Math.min(room, longest + sampler.component().reservedTokens()));
    }

    /**
     * Returns an upper bound on the number of sequences open at once. Only the plain sampler has a finite bound,
     * because a search can use any number of sequences for one completion.
     */
    @Override
    public int maxSequences(List<Sampler.Request> requests) {
        return sampler.component() instanceof PlainSampler
                ? GroupSampler.super.maxSequences(requests)
                : Integer.MAX_VALUE;
    }

    @Override
    public List<Group> sample(ModelSpec model, CollectedRollout rollout, List<Group> groups) {
        SamplerCheck check = new SamplerCheck(
                sampler, settings().maxTokens() + sampler.component().reservedTokens());
        Prompts prompts = TokenizerCache.prompts(model);
        String about = "%d groups starting at %s"
                .formatted(groups.size(), groups.get(0).id());
        List<List<Completion>> completions = sampler.callWithoutTimeout(about, it -> {
            it.sample(rollout);
            List<List<Completion>> sampled = rollout.completions();
            IntStream.range(0, groups.size())
                    .forEach(i -> check.validate(
                            groups.get(i).id(), rollout.requests().get(i), sampled.get(i)));
            return sampled;
        });
        return IntStream.range(0, groups.size())
                .mapToObj(i -> groups.get(i)
                        .with(OpenedTags.noted(prompts.text(groups.get(i).problem()), completions.get(i))))
                .toList();
    }
}
