package org.waggle.executor.learn.objective;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.spi.TokenArrays;

/**
 * The log-likelihood of sampled tokens, weighted by the positive part of their advantage: loss = -max(A, 0) logp.
 *
 * <p>Papers: RAFT (arXiv:2304.06767), in the policy gradient form of "A Minimalist Approach to LLM Reasoning"
 * (arXiv:2504.11343). With the selector {@code best-of-group} and the advantage {@code none} it is SFT on each group's
 * best completion.
 */
@Doc("The RAFT loss: negative log-likelihood weighted by the advantage, for positive advantages only.")
public record Raft(
        @Default("token-mean") @Doc("Loss aggregation: token-mean, sequence-mean or fixed-length-mean.")
        Aggregation aggregation)
        implements TokenObjective {
    @Override
    public TokenLoss tokenLoss(TokenArrays sequence, int token) {
        double advantage = Math.max(sequence.advantage()[token], 0);
        return new TokenLoss(-advantage * sequence.logp()[token], -advantage);
    }

    @Override
    public TokenMetrics metrics() {
        return new TokenMetrics().with("ratio/mean", ImportanceRatio::of);
    }
}
