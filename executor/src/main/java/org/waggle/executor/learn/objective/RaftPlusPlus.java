package org.waggle.executor.learn.objective;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.spi.TokenArrays;

/**
 * RAFT with a clipped importance ratio ρ = exp(logp - old logp): loss = -min(ρ, 1 + clip-high) max(A, 0).
 *
 * <p>Paper: RAFT++ in "A Minimalist Approach to LLM Reasoning" (arXiv:2504.11343). There the ratio is clipped on both
 * sides; since the weight is never negative, the lower bound never acts and isn't a key here.
 */
@Doc("RAFT with a clipped importance ratio (RAFT++).")
public record RaftPlusPlus(
        @Default("token-mean") @Doc("Loss aggregation: token-mean, sequence-mean or fixed-length-mean.")
        Aggregation aggregation,

        @Default("0.2") @Doc("Upper clip range, > 0: the importance ratio is clipped at 1 + clip-high.")
        double clipHigh)
        implements TokenObjective {
    public RaftPlusPlus {
        ClipBounds.checkHigh(clipHigh);
    }

    @Override
    public TokenLoss tokenLoss(TokenArrays sequence, int token) {
        double advantage = Math.max(sequence.advantage()[token], 0);
        double ratio = ImportanceRatio.of(sequence, token);
        double weight = Math.min(ratio, 1 + clipHigh) * advantage;
        return new TokenLoss(-weight, ratio <= 1 + clipHigh ? -weight : 0);
    }

    @Override
    public TokenMetrics metrics() {
        return new TokenMetrics()
                .with("ratio/mean", ImportanceRatio::of)
                .withShare("clip_ratio/high_mean", this::isAbove);
    }

    private boolean isAbove(TokenArrays sequence, int token) {
        return sequence.advantage()[token] > 0 && ImportanceRatio.of(sequence, token) > 1 + clipHigh;
    }
}
