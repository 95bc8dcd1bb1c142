package org.waggle.common.data;

import java.io.Serializable;
import java.util.List;
import org.waggle.common.failure.Check;

/** Sampling parameters, applied in the order of Hugging Face transformers: temperature, top-k, top-p, min-p. */
@Doc("Sampling parameters, applied in this order: temperature, top-k, top-p, min-p.")
public record SamplingSettings(
        @Default("1") @Doc("Sampling temperature, >= 0; 0 is greedy decoding.")
        double temperature,

        @Default("0") @Doc("Top-k sampling: keeps the k most likely tokens; 0 disables it.")
        int topK,

        @Default("1")
        @Doc("Nucleus sampling: keeps the most likely tokens up to this cumulative probability, in (0, 1]; 1"
                + " disables it.")
        double topP,

        @Default("0") @Doc("Drops tokens below this fraction of the top token's probability, in [0, 1]; 0 disables it.")
        double minP,

        @Default("0") @Doc("Minimum number of tokens generated before EOS is allowed, >= 0.")
        int minTokens,

        @Default("512")
        @Doc("Maximum completion length in tokens, including EOS, >= 1. For the policy, the default rises to the length"
                + " that it was trained with, or to 4096 if it reasons, and is capped at half its context length.")
        int maxTokens,

        @Default("[]")
        @Doc("Stop strings. The completion is cut before the first match; [] for none. For the policy, the default is"
                + " those that it was trained with, or else its stop_strings.")
        List<String> stop)
        implements Serializable {
    /** Settings without a minimum length or stop strings. */
    public SamplingSettings(double temperature, int topK, double topP, double minP, int maxTokens) {
        this(temperature, topK, topP, minP, 0, maxTokens, List.of());
    }

    /** Returns the temperature for computing log-probabilities: the sampling temperature, or 1 for greedy decoding. */
    public double scoringTemperature() {
        return temperature == 0 ? 1 : temperature;
    }

    public SamplingSettings {
        Check.that(temperature >= 0, "temperature", temperature, "must be >= 0; 0 is greedy");
        Check.that(topK >= 0, "top-k", topK, "must be >= 0; 0 keeps all tokens");
        Check.that(topP > 0 && topP <= 1, "top-p", topP, "must be in (0, 1]; 1 keeps all tokens");
        Check.that(minP >= 0 && minP <= 1, "min-p", minP, "must be in [0, 1]; 0 drops no token");
        Check.that(maxTokens >= 1, "max-tokens", maxTokens, "must be >= 1");
        Check.that(
                minTokens >= 0 && minTokens <= maxTokens,
                "min-tokens",
                minTokens,
                "must be from 0 to max-tokens " + maxTokens);
        Check.that(!stop.contains(""), "stop", stop, "must not contain an empty string");
        stop = List.copyOf(stop);
    }

    /** Returns these settings with a limit of at most some tokens, >= 1. */
    public SamplingSettings within(int tokens) {
        return new SamplingSettings(
                temperature, topK, topP, minP, Math.min(minTokens, tokens), Math.min(maxTokens, tokens), stop);
    }

    /** Returns whether some tokens are excluded from sampling: by a filter, a minimum length or greedy decoding. */
    public boolean excludesTokens() {
        return temperature == 0 || topK > 0 || topP < 1 || minP > 0 || minTokens > 0;
    }
}
