package org.waggle.executor.learn.objective;

import org.waggle.common.spi.ItemLoss.Derivatives;
import org.waggle.common.spi.TokenArrays;

/**
 * Totals over the trained tokens of one sequence in a preference pair.
 *
 * @param logp sum of log-probabilities under the policy being trained
 * @param refLogp sum of log-probabilities under the reference policy
 * @param tokens number of tokens, at least 1
 */
public record PairSide(double logp, double refLogp, int tokens) {
    /** Sums over the trained tokens of a sequence. */
    public static PairSide of(TokenArrays sequence) {
        double logp = 0;
        double refLogp = 0;
        for (int token = 0; token < sequence.length(); token++) {
            logp += sequence.trained()[token] ? sequence.logp()[token] : 0;
            refLogp += sequence.trained()[token] ? sequence.refLogp()[token] : 0;
        }
        return new PairSide(logp, refLogp, Math.max(1, sequence.trainedTokens()));
    }

    /** Returns the per-token derivatives of a loss, given its derivative with respect to {@link #logp}. */
    public static Derivatives derivatives(TokenArrays sequence, double slope) {
        Derivatives derivatives = Derivatives.zeros(sequence.length());
        for (int token = 0; token < sequence.length(); token++) {
            derivatives.logp()[token] = sequence.trained()[token] ? (float) slope : 0;
        }
        return derivatives;
    }

    /** Mean log-probability of a token. */
    public double meanLogp() {
        return logp / tokens;
    }

    /** Returns the policy-to-reference log-ratio. */
    double gain() {
        return logp - refLogp;
    }

    /** Returns the mean log-ratio per token. */
    double meanGain() {
        return gain() / tokens;
    }
}
