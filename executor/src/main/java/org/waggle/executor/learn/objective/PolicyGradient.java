package org.waggle.executor.learn.objective;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.spi.TokenArrays;

/**
 * The plain policy gradient: loss = -A logp, without an importance ratio or clipping. Paper: REINFORCE (Williams 1992).
 * Use few updates per step, because tokens that have become unlikely keep their full weight.
 */
@Doc("The REINFORCE loss: negative log-likelihood weighted by the advantage, which may be negative.")
public record PolicyGradient(
        @Default("token-mean") @Doc("Loss aggregation: token-mean, sequence-mean or fixed-length-mean.")
        Aggregation aggregation)
        implements TokenObjective, AdvantageWeighted {
    @Override
    public TokenLoss tokenLoss(TokenArrays sequence, int token) {
        double advantage = sequence.advantage()[token];
        return new TokenLoss(-advantage * sequence.logp()[token], -advantage);
    }

    @Override
    public TokenMetrics metrics() {
        return new TokenMetrics().with("ratio/mean", ImportanceRatio::of);
    }
}
