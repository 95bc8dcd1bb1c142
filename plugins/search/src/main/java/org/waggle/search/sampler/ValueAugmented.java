package org.waggle.search.sampler;

import java.util.stream.IntStream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Moments;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.DecodingSession.Bias;
import org.waggle.common.spi.Sampler.Rollout;
import org.waggle.search.branch.Branch;
import org.waggle.search.branch.Branches;
import org.waggle.search.branch.Search;
import org.waggle.search.branch.SearchBatch;

/**
 * Value-augmented sampling (arXiv:2405.06639): π(a | s) ∝ π₀(a | s) exp(β V(s ⊕ a)). V is evaluated for the k most
 * likely tokens, and all others count as having the mean of those values.
 */
@Doc("Shifts the logits of the most likely tokens by the reward that a value model predicts after each (VAS).")
public record ValueAugmented(
        @Default("30")
        @Doc("Weight of the value; 0 is plain sampling. The default suits values in [0, 1], as a value model gives.")
        double beta,

        @Default("20") @Doc("Number of the most likely tokens that are scored at each position, >= 2.")
        int candidates,

        String channel,
        @Default("{}") @Doc(SETTINGS) SamplingSettings settings)
        implements RewardGuidedSampler {
    public ValueAugmented {
        Check.that(Double.isFinite(beta), "beta", beta, "must be finite");
        Check.that(candidates >= 2, "candidates", candidates, "must be >= 2");
    }

    @Override
    public void sample(Rollout rollout) {
        new SearchBatch(rollout, settings).runForEachSample(1, Steps::new);
    }

    /** Alternates between a peek and one biased token. */
    private final class Steps implements Search {
        private final Branches branches;
        private final int sample;
        private boolean hasPeeked;

        Steps(Branches branches, int sample) {
            this.branches = branches;
            this.sample = sample;
        }

        @Override
        public void resume() {
            Branch branch = branches.get(0);
            if (branch.isFinished()) {
                branches.finish(sample, branch.completion());
            } else if (hasPeeked) {
                Bias bias = bias(branch);
                branch.sample(settings, branches.seed(sample, 0), () -> bias, any -> true);
            } else {
                branch.peek(candidates, new int[0], settings.temperature());
            }
            hasPeeked = !hasPeeked;
        }

        private Bias bias(Branch branch) {
            int[] tokens = branch.candidates().tokens();
            double[] values = branches.scoreAll(
                    IntStream.of(tokens).mapToObj(branch::followedBy).toList());
            double mean = Moments.of(values).mean();
            float[] shifts = new float[tokens.length];
            IntStream.range(0, shifts.length).forEach(i -> shifts[i] = (float) (beta * (values[i] - mean)));
            return new Bias(tokens, shifts, false);
        }
    }
}
