package org.waggle.executor.learn.objective;

import org.waggle.common.data.Doc;
import org.waggle.common.spi.TokenArrays;

/** The SFT loss: the mean of -logp over all trained tokens. Ignores advantages. */
@Doc("The SFT loss: mean negative log-likelihood of the completion tokens.")
public record CrossEntropy() implements TokenObjective {
    @Override
    public Aggregation aggregation() {
        return Aggregation.TOKEN_MEAN;
    }

    @Override
    public TokenLoss tokenLoss(TokenArrays sequence, int token) {
        return new TokenLoss(-sequence.logp()[token], -1);
    }

    @Override
    public TokenMetrics metrics() {
        return new TokenMetrics();
    }
}
