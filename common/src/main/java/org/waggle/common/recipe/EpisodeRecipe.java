package org.waggle.common.recipe;

import java.io.Serializable;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

@Doc("Limits of multi-turn episodes. The sampler's max-tokens bounds all turns and observations together.")
public record EpisodeRecipe(
        @Default("10") @Doc("Maximum number of assistant turns, >= 1.")
        int maxTurns,

        @Default("0") @Doc("Maximum number of tokens sampled in one turn; 0 leaves only max-tokens.")
        int maxTurnTokens,

        @Default("0")
        @Doc("Observations are cut to this many tokens and marked as truncated. With 0, the policy sees them whole, and"
                + " one that does not fit into max-tokens ends the episode.")
        int maxObservationTokens,

        @Default("2048")
        @Doc("Maximum prompt length with tool schemas and the first observation, >= 1. A longer one fails its episode.")
        int maxPromptTokens,

        @Default("observe")
        @Doc("After a tool call that cannot be parsed, the policy observes an error (observe), or its turn counts as"
                + " the final answer, as in TRL (end).")
        MalformedCalls malformedCalls)
        implements Serializable {
    /** The default limits as YAML. */
    static final String DEFAULT_KEYS =
            "{max-turns: 10, max-turn-tokens: 0, max-observation-tokens: 0, max-prompt-tokens: 2048}";

    public EpisodeRecipe {
        Check.that(maxTurns >= 1, "max-turns", maxTurns, "must be >= 1");
        Check.that(maxTurnTokens >= 0, "max-turn-tokens", maxTurnTokens, "must be >= 0");
        Check.that(maxObservationTokens >= 0, "max-observation-tokens", maxObservationTokens, "must be >= 0");
        Check.that(maxPromptTokens >= 1, "max-prompt-tokens", maxPromptTokens, "must be >= 1");
    }

    /** Returns the most tokens that a prompt may have, given a model's context length and the sampler's max-tokens. */
    public int longestPrompt(int maxPositions, int maxTokens) {
        return Math.min(maxPromptTokens, maxPositions - maxTokens);
    }
}
