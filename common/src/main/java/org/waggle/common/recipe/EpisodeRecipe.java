package org.waggle.common.recipe;

import java.io.Serializable;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

@Doc("Limits of multi-turn episodes. The sampler's max-tokens bounds all turns together.")
public record EpisodeRecipe(
        @Default("10") @Doc("Maximum number of assistant turns, >= 1.")
        int maxTurns,

        @Default("0") @Doc("Maximum number of tokens sampled in one turn; 0 leaves only max-tokens.")
        int maxTurnTokens,

        @Default("0")
        @Doc("Observations are cut to this many tokens and marked as truncated. With 0, the policy sees them whole, and"
                + " one that does not fit ends the episode.")
        int maxObservationTokens,

        @Default("2048")
        @Doc("Maximum prompt length with tool schemas and the first observation, >= 1. A longer one fails its episode.")
        int maxPromptTokens,

        @Default("0")
        @Doc("Maximum length of an episode with its prompt, turns and observations, within the model's context. With 0,"
                + " observations count toward max-tokens instead. Unless max-tokens is stated, the default is 8192, as"
                + " far as memory allows.")
        int maxContextTokens,

        @Default("observe")
        @Doc("After a tool call that cannot be parsed, the policy observes an error (observe), or its turn counts as"
                + " the final answer, as in TRL (end).")
        MalformedCalls malformedCalls)
        implements Serializable {
    /** The default limits as YAML. */
    static final String DEFAULT_KEYS =
            "{max-turns: 10, max-turn-tokens: 0, max-observation-tokens: 0, max-prompt-tokens: 2048}";

    /** The key of {@link #maxContextTokens}. */
    public static final String CONTEXT = "max-context-tokens";

    /** A GPU's usual micro-batch holds this many tokens. Planning for a whole long context would leave few slots. */
    private static final int USUAL_CONTEXT_TOKENS = 8192;

    public EpisodeRecipe {
        Check.that(maxTurns >= 1, "max-turns", maxTurns, "must be >= 1");
        Check.that(maxTurnTokens >= 0, "max-turn-tokens", maxTurnTokens, "must be >= 0");
        Check.that(maxObservationTokens >= 0, "max-observation-tokens", maxObservationTokens, "must be >= 0");
        Check.that(maxPromptTokens >= 1, "max-prompt-tokens", maxPromptTokens, "must be >= 1");
        Check.that(maxContextTokens >= 0, CONTEXT, maxContextTokens, "must be >= 0");
    }

    /** Returns the most tokens that a prompt may have, given a model's context length and the sampler's max-tokens. */
    public int longestPrompt(int maxPositions, int maxTokens) {
        int longest = Math.min(maxPromptTokens, maxPositions - maxTokens);
        return maxContextTokens == 0 ? longest : Math.min(longest, maxContextTokens - 1);
    }

    /** Returns the most tokens that an episode may have with its prompt, given the same. */
    public int longestEpisode(int maxPositions, int maxTokens) {
        return Math.min(maxPositions, maxContextTokens == 0 ? leastContext(maxTokens) : maxContextTokens);
    }

    /** Returns the context that holds the longest prompt and the sampler's max-tokens. */
    public int leastContext(int maxTokens) {
        return (int) Math.min(Integer.MAX_VALUE, (long) maxPromptTokens + maxTokens);
    }

    /** Returns the default context, which leaves observations at least as much room as all else. */
    public int usualContext(int maxTokens) {
        return (int) Math.min(Integer.MAX_VALUE, Math.max(USUAL_CONTEXT_TOKENS, 2L * leastContext(maxTokens)));
    }

    /** Returns these limits with another {@link #maxContextTokens}. */
    public EpisodeRecipe withContext(int tokens) {
        return new EpisodeRecipe(
                maxTurns, maxTurnTokens, maxObservationTokens, maxPromptTokens, tokens, malformedCalls);
    }
}
