package org.waggle.executor.learn.objective;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.spi.TokenArrays;
import org.waggle.executor.learn.objective.TokenObjective.TokenLoss;

/**
 * {@link ClippedRatio} with one importance ratio for a whole sequence, the geometric mean of its tokens' ratios:
 *
 * <pre>
 * s    = exp(Σ_t (logp - old logp) / T)
 * loss = -min(s A, clip(s, 1 - clip-low, 1 + clip-high) A) + kl-coefficient × KL    for each token
 * </pre>
 *
 * <p>Paper: GSPO (arXiv:2507.18071, equations 5 and 7), whose bounds are two orders of magnitude tighter than
 * token-level ones: clip-low 3e-4 and clip-high 4e-4. Advantages may differ within a sequence. Reports the fraction of
 * sequences clipped at each bound. Without length normalization T is 1, so the whole completion is one action, as in
 * TRL's RLOO.
 */
@Doc("The clipped surrogate loss with sequence-level importance ratios and an optional KL penalty (GSPO).")
public record ClippedSequenceRatio(
        @Default("sequence-mean") @Doc("Loss aggregation: token-mean, sequence-mean (GSPO) or fixed-length-mean.")
        Aggregation aggregation,

        @Default("3e-4") @Doc("Lower clip range (epsilon), in (0, 1): the importance ratio is clipped at 1 - clip-low.")
        double clipLow,

        @Default("4e-4") @Doc("Upper clip range, > 0: the importance ratio is clipped at 1 + clip-high.")
        double clipHigh,

        double klCoefficient,
        boolean klBiasCorrection,

        @Default("true")
        @Doc("Whether the ratio is the geometric mean of the tokens' ratios (GSPO) rather than their product (RLOO).")
        boolean lengthNormalized,

        KlEstimator klEstimator)
        implements SequenceObjective, AdvantageWeighted, KlPenalized {
    public ClippedSequenceRatio {
        new ClipBounds(clipLow, clipHigh);
        new KlPenalty(klCoefficient, klBiasCorrection, klEstimator);
    }

    @Override
    public SequenceLoss sequenceLoss(TokenArrays sequence) {
        double ratio = ratio(sequence);
        double loss = 0;
        double shared = 0;
        double[] slopes = new double[sequence.length()];
        for (int token = 0; token < slopes.length; token++) {
            if (sequence.trained()[token]) {
                TokenLoss clipped = bounds().loss(ratio, sequence.advantage()[token]);
                TokenLoss penalty = penalty().of(sequence, token);
                loss += clipped.loss() + penalty.loss();
                shared += clipped.slope();
                slopes[token] = penalty.slope();
            }
        }
        for (int token = 0; token < slopes.length; token++) {
            slopes[token] += sequence.trained()[token] ? shared / divisor(sequence) : 0;
        }
        return new SequenceLoss(loss, slopes);
    }

    @Override
    public void report(TokenArrays sequence, WeightedSums sums) {
        TokenMetrics.ofRatio(penalty()).report(sequence, sums);
        double ratio = ratio(sequence);
        double below = 0;
        double above = 0;
        for (int token = 0; token < sequence.length(); token++) {
            if (sequence.trained()[token]) {
                below += bounds().holdsBelow(ratio, sequence.advantage()[token]) ? 1 : 0;
                above += bounds().holdsAbove(ratio, sequence.advantage()[token]) ? 1 : 0;
            }
        }
        sums.add("clip_ratio/low_mean", below / sequence.trainedTokens(), 1);
        sums.add("clip_ratio/high_mean", above / sequence.trainedTokens(), 1);
    }

    private double ratio(TokenArrays sequence) {
        return Math.exp(ImportanceRatio.logOfSequence(sequence) / divisor(sequence));
    }

    private int divisor(TokenArrays sequence) {
        return lengthNormalized ? sequence.trainedTokens() : 1;
    }

    private ClipBounds bounds() {
        return new ClipBounds(clipLow, clipHigh);
    }
}
