package org.waggle.executor.rollout.episode;

import java.io.Serializable;
import org.waggle.common.recipe.EpisodeRecipe;
import org.waggle.executor.rollout.LimitKind;

/**
 * Which limits of an episode yield to a long prompt.
 *
 * @param turns the kind of the sampler's {@code max-tokens}
 * @param prompt the kind of {@link EpisodeRecipe#maxPromptTokens}
 * @param context the kind of {@link EpisodeRecipe#maxContextTokens}
 */
public record EpisodeRoom(LimitKind turns, LimitKind prompt, LimitKind context) implements Serializable {
    /** No limit yields, as in training, whose memory is planned for them. */
    public static final EpisodeRoom FIXED = new EpisodeRoom(LimitKind.STATED, LimitKind.STATED, LimitKind.STATED);

    /** Returns a copy with another kind of {@code max-tokens}. */
    public EpisodeRoom with(LimitKind kind) {
        return new EpisodeRoom(kind, prompt, context);
    }

    /** Returns the limits for a prompt that exceeds the usual bound by some tokens. */
    EpisodeRecipe widened(EpisodeRecipe limits, int tokens) {
        if (prompt == LimitKind.STATED || tokens <= 0) {
            return limits;
        }
        int own = limits.maxContextTokens();
        return new EpisodeRecipe(
                limits.maxTurns(),
                limits.maxTurnTokens(),
                limits.maxObservationTokens(),
                sum(limits.maxPromptTokens(), tokens),
                own == 0 || context == LimitKind.STATED ? own : sum(own, tokens),
                limits.malformedCalls());
    }

    private static int sum(int limit, int tokens) {
        return (int) Math.min(Integer.MAX_VALUE, (long) limit + tokens);
    }
}
