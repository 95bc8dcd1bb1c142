package org.waggle.driver.cli.option;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.recipe.resolve.CompletionLimits;
import org.waggle.driver.run.resolve.EnvironmentSpec;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.ReasoningHabit;
import org.waggle.executor.model.unread.GenerationSettings;
import org.waggle.executor.rollout.LimitKind;
import org.waggle.executor.rollout.inference.EpisodeRunner;
import org.waggle.executor.rollout.inference.InferenceModel;
import picocli.CommandLine.Option;

/** Sampling options of the commands that generate. Defaults come from training, else from the model's files. */
public final class GenerationOptions {
    @Option(
            names = "--temperature",
            paramLabel = "N",
            description = "Sampling temperature; 0 is greedy decoding (default: the model's, else 0 to"
                    + " generate, 1 to evaluate).")
    private @Nullable Double temperature;

    @Option(
            names = "--top-k",
            paramLabel = "N",
            description = "Top-k sampling: keeps the k most likely tokens; 0 keeps all (default: the model's, else 0).")
    private @Nullable Integer topK;

    @Option(
            names = "--top-p",
            paramLabel = "N",
            description = "Nucleus sampling: keeps the most likely tokens up to this cumulative probability"
                    + " (default: the model's).")
    private @Nullable Double topP;

    @Option(
            names = "--min-p",
            paramLabel = "N",
            description =
                    "Drops tokens whose probability is below this fraction of the top token's (default: the model's).")
    private @Nullable Double minP;

    @Option(
            names = "--max-tokens",
            paramLabel = "N",
            description =
                    "Maximum completion length in tokens (default: the model's, else 256 to generate and 1024 to evaluate, limited by the context"
                            + " length). In an episode, of all turns (default: 1024, at most half the context), and if"
                            + " stated, of the observations too unless episodes.max-context-tokens is set. A model that"
                            + " reasons gets 4096 by default. For a diffusion model, the denoising steps.")
    private @Nullable Integer maxTokens;

    @Option(
            names = "--stop",
            paramLabel = "TEXT",
            description = "Stop sequence, excluded from the completion; may be repeated, and '' is none (default: the"
                    + " model's).")
    private List<String> stop = List.of();

    /**
     * Resolves the sampling settings.
     *
     * @param trained the limits of the model's training, if they apply
     * @param usualTokens the length for a model that has none of its own, and does not reason
     * @param room the most tokens that a completion gets unless an option says otherwise
     * @param usual temperature if no option sets one and the model does not enable {@code do_sample}
     */
    public SamplingSettings settings(
            ModelSpec model, Optional<CompletionLimits> trained, int usualTokens, int room, double usual) {
        GenerationSettings generation = GenerationSettings.of(model.files());
        int length = trained.map(CompletionLimits::maxTokens)
                .orElseGet(() -> generation
                        .values()
                        .path("max_new_tokens")
                        .asInt(ReasoningHabit.defaultTokens(model, usualTokens)));
        return withLimits(generation, Math.max(1, Math.min(room, length)), trained, usual);
    }

    /**
     * Returns the sampling settings for multi-turn episodes, with {@code usual} as the fallback temperature. Ignores
     * the model's own completion limit, which is that of a single turn.
     */
    public SamplingSettings ofEpisodes(InferenceModel model, double usual) {
        Optional<CompletionLimits> trained = model.limitsOfEpisodes();
        int length = trained.map(CompletionLimits::maxTokens).orElse(EpisodeRunner.defaultMaxTokens(model.spec()));
        return withLimits(GenerationSettings.of(model.spec().files()), length, trained, usual);
    }

    /** Returns greedy decoding, with the limits of the model's training or else {@code usualTokens}. */
    public SamplingSettings greedy(InferenceModel model, int usualTokens) {
        Optional<CompletionLimits> trained = model.limitsOfTurns();
        int length = trained.map(CompletionLimits::maxTokens).orElse(usualTokens);
        SamplingSettings limits = withLimits(GenerationSettings.of(model.spec().files()), length, trained, 0);
        return new SamplingSettings(0, 0, 1, 0, 0, limits.maxTokens(), limits.stop());
    }

    /** Returns an environment with the limits that suit the settings from {@link #ofEpisodes}. */
    public EnvironmentSpec limited(EnvironmentSpec environment, SamplingSettings settings) {
        return environment.withLength(settings.maxTokens(), limitKind());
    }

    /**
     * Returns the sampling settings for a diffusion model. The token limit counts denoising steps, and defaults to
     * {@code usual}.
     */
    public SamplingSettings ofSteps(int usual) {
        return withLimits(GenerationSettings.of(Map.of()), usual, Optional.empty(), 1);
    }

    /** Returns whether the user has stated the length. */
    public boolean statesLength() {
        return maxTokens != null;
    }

    /** Returns whether the length yields to a long prompt. */
    public LimitKind limitKind() {
        return statesLength() ? LimitKind.STATED : LimitKind.DEFAULT;
    }

    /** Returns whether any sampling option is set. */
    public boolean areSet() {
        return Stream.of(temperature, topK, topP, minP, maxTokens).anyMatch(Objects::nonNull) || !stop.isEmpty();
    }

    private SamplingSettings withLimits(
            GenerationSettings generation, int length, Optional<CompletionLimits> trained, double usual) {
        List<String> usualStop = trained.map(CompletionLimits::stop)
                .filter(own -> !own.isEmpty())
                .orElse(generation.stopStrings());
        JsonNode values = generation.values();
        JsonNode model = values.path("do_sample").asBoolean() ? values : values.path("");
        return new SamplingSettings(
                temperature != null ? temperature : model.path("temperature").asDouble(model.isObject() ? 1 : usual),
                topK != null ? topK : model.path("top_k").asInt(0),
                topP != null ? topP : model.path("top_p").asDouble(1),
                minP != null ? minP : model.path("min_p").asDouble(0),
                0,
                maxTokens != null ? maxTokens : length,
                stop.isEmpty() ? usualStop : stop.equals(List.of("")) ? List.of() : stop);
    }
}
