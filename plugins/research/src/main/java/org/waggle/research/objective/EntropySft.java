package org.waggle.research.objective;

import java.util.Comparator;
import java.util.stream.IntStream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.TokenArrays;
import org.waggle.executor.learn.objective.Aggregation;
import org.waggle.executor.learn.objective.SequenceObjective;

/**
 * SFT on the tokens whose negative log-likelihood is highest relative to their entropy. Averages -logp over the top
 * {@code share} of a sequence's tokens (at least one), ranked by {@code -logp - entropy-weight · H}, and then over
 * sequences. Skipping the tokens where the policy is uncertain preserves its entropy.
 *
 * <p>Paper: Entropy-SFT of Light-IF (arXiv:2508.03178).
 */
@Doc("The SFT loss on the tokens whose negative log-likelihood is highest relative to their entropy" + " (Light-IF).")
public record EntropySft(
        @Default("0.2") @Doc("Fraction of each completion's tokens to train on, in (0, 1].")
        double share,

        @Default("1")
        @Doc("Weight of the entropy (in nats) subtracted from the negative log-likelihood to rank tokens, >= 0.")
        double entropyWeight)
        implements SequenceObjective {
    public EntropySft {
        Check.that(share > 0 && share <= 1, "share", share, "must be in (0, 1]");
        Check.nonNegative("entropy-weight", entropyWeight);
    }

    @Override
    public Aggregation aggregation() {
        return Aggregation.SEQUENCE_MEAN;
    }

    @Override
    public SequenceLoss sequenceLoss(TokenArrays sequence) {
        int[] taken = selectedTokens(sequence);
        // Rescale the mean over all trained tokens to a mean over the selected ones.
        double weight = (double) sequence.trainedTokens() / taken.length;
        double[] slopes = new double[sequence.length()];
        double loss = 0;
        for (int token : taken) {
            loss -= weight * sequence.logp()[token];
            slopes[token] = -weight;
        }
        return new SequenceLoss(loss, slopes);
    }

    private int[] selectedTokens(TokenArrays sequence) {
        return IntStream.range(0, sequence.length())
                .filter(token -> sequence.trained()[token])
                .boxed()
                .sorted(Comparator.comparingDouble(
                        token -> sequence.logp()[token] + entropyWeight * sequence.entropy()[token]))
                .limit(Math.max(1, (long) (share * sequence.trainedTokens())))
                .mapToInt(Integer::intValue)
                .toArray();
    }
}
