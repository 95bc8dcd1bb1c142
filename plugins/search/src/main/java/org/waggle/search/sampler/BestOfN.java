package org.waggle.search.sampler;

import java.util.List;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Softmax;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Sampler.Rollout;

/** Best-of-N sampling (arXiv:2112.09332, section 3.2): of n independent candidates, the one with the highest reward. */
@Doc("Samples n candidates for each completion, and returns the one with the highest reward. Also for diffusion"
        + " models.")
public record BestOfN(
        @Default("8") @Doc(N) int n,
        String channel,
        @Default("{}") @Doc(SETTINGS) SamplingSettings settings) implements ChoosingSampler, RewardGuidedSampler {
    public BestOfN {
        Check.that(n >= 1, "n", n, "must be >= 1");
    }

    @Override
    public int choose(Rollout rollout, int request, List<Completion> candidates) {
        return Softmax.argmax(rollout.score(request, candidates));
    }

    @Override
    public boolean supports(String mediaType) {
        return true;
    }

    /**
     * Rejects temperature 0 for several text candidates. A diffusion model's candidates differ by their initial noise
     * at any temperature.
     */
    @Override
    public String objection(String mediaType) {
        return mediaType.equals(Attachment.TEXT) && n > 1 && settings.temperature() == 0
                ? "temperature 0 (must be > 0, or all candidates are the same)"
                : "";
    }
}
