package org.waggle.executor.rollout;

import java.util.List;
import org.waggle.common.data.Completion;
import org.waggle.common.data.GroupId;
import org.waggle.common.message.Term;
import org.waggle.common.spi.Sampler;
import org.waggle.executor.call.guard.Guarded;

/**
 * Validates a sampler's output.
 *
 * @param maxTokens maximum completion length
 */
record SamplerCheck(Guarded<Sampler> sampler, int maxTokens) {
    private static final String FINITE = "must be finite for every trained token; " + Term.DIVERGED.of();

    /** Throws unless the completions are those that were requested. */
    void validate(GroupId group, Sampler.Request request, List<Completion> completions) {
        String about = "group " + group;
        List<Integer> samples = completions.stream().map(Completion::sample).toList();
        int last = request.firstSample() + request.samples() - 1;
        sampler.check(
                samples.size() == request.samples()
                        && samples.stream().distinct().count() == samples.size()
                        && samples.stream().allMatch(each -> each >= request.firstSample() && each <= last),
                "samples " + samples,
                "must be each of %d to %d once".formatted(request.firstSample(), last),
                about);
        completions.forEach(completion -> check(completion, about + ", sample " + completion.sample()));
    }

    private void check(Completion completion, String about) {
        sampler.check(
                completion.length() >= 1 && completion.length() <= maxTokens,
                completion.length() + " tokens",
                "must be 1 to max-tokens " + maxTokens,
                about);
        for (int token = 0; token < completion.length(); token++) {
            float logp = completion.trace().logpPolicy()[token];
            // A denoising loss is first computed by the trainer.
            boolean hasNoLikelihood = Float.isNaN(logp) && completion.output().isPresent();
            sampler.check(
                    Float.isFinite(logp) || !completion.trace().trained()[token] || hasNoLikelihood,
                    "log-probability " + logp,
                    FINITE,
                    about);
        }
    }
}
