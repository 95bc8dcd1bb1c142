package org.waggle.driver.cli;

import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.RewardRecipe;
import org.waggle.common.spi.Component;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.StepContext;
import org.waggle.common.storage.Storage;
import org.waggle.driver.phase.MediaCheck;
import org.waggle.executor.guard.Guarded;
import org.waggle.executor.inference.InferenceModel;
import org.waggle.executor.model.ModelReader;
import org.waggle.executor.policy.MediaShape;
import org.waggle.executor.rollout.CandidateScorer;
import org.waggle.executor.sampler.PlainSampler;
import org.waggle.executor.score.ChannelWorker;
import org.waggle.executor.score.ScoreWorker;
import picocli.CommandLine.Option;

/** The options of {@code generate} for a model whose outputs are files, such as images. */
final class OutputOptions {
    private static final int REWARD_SECONDS = 600;
    private static final String INDEX = "metadata.jsonl";

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Diffusion models: new or empty folder for the images and their metadata.jsonl.")
    private @Nullable String out;

    @Option(
            names = "--sampler",
            paramLabel = "SPEC",
            description = "Diffusion models: a sampler as in a recipe, such as fk-steering (default: plain).")
    private @Nullable String sampler;

    @Option(
            names = "--reward",
            paramLabel = "SPEC",
            description = "Diffusion models: the reward that the sampler optimizes and metadata.jsonl reports.")
    private @Nullable String reward;

    @Option(
            names = "--guidance-scale",
            paramLabel = "N",
            description = "Diffusion models: classifier-free guidance scale (default: the model's).")
    private @Nullable Double guidance;

    /** Refuses these options for a language model. */
    void requireNone() {
        if (out != null || sampler != null || reward != null || guidance != null) {
            throw RunException.input(
                    "Invalid options: --out, --sampler, --reward and --guidance-scale apply only to diffusion models");
        }
    }

    /** Returns the model with the guidance scale of the option. */
    InferenceModel formatted(InferenceModel saved) {
        String negative = saved.spec().prompts() instanceof PromptRecipe.Guided guided ? guided.negativePrompt() : "";
        return guidance == null ? saved : saved.with(new PromptRecipe.Guided(guidance, negative));
    }

    /**
     * Validates the options, and returns what generates and writes the outputs.
     *
     * @param plain the settings of the plain sampler
     * @param isSet whether options have set them
     */
    OutputFiles files(MediaShape shape, SamplingSettings plain, boolean isSet, Seed seed) {
        if (out == null) {
            throw RunException.input("Missing value: --out (the model generates %s files)", shape.mediaType());
        }
        Storage storage = Storages.open();
        Path folder = storage.qualified(out);
        if (!storage.list(folder).isEmpty()) {
            throw RunException.input("Cannot write %s: it is not empty (choose another --out)", Storage.shown(folder));
        }
        if (sampler != null && isSet) {
            throw RunException.input(
                    "Invalid --sampler: cannot be combined with sampling options (set its keys, such as '{type: sde,"
                            + " steps: 10}')");
        }
        Sampler chosen = sampler == null
                ? new PlainSampler(plain)
                : new Spec(sampler).read("--sampler", RecipeOptions.parts()::sampler);
        requireSupport("--sampler", chosen, shape);
        shape.validate(chosen.settings());
        return new OutputFiles(storage, new Path(folder, INDEX), chosen, scorer(chosen, shape, seed));
    }

    private Optional<CandidateScorer> scorer(Sampler chosen, MediaShape shape, Seed seed) {
        if (reward == null) {
            if (chosen.usesRewards()) {
                throw RunException.input("Missing value: --reward (the sampler needs one)");
            }
            return Optional.empty();
        }
        RewardRecipe recipe = new Spec(reward).read("--reward", RecipeOptions.parts()::rewards);
        recipe.rewards().values().forEach(each -> requireSupport("--reward", each, shape));
        Components.find(recipe.rewards(), ModelReader.class).forEach(reader -> reader.validateModel(Storages.open()));
        return Optional.of(new ScoreWorker(
                new ChannelWorker(recipe.channels(), REWARD_SECONDS, StepContext.single(seed)),
                new Guarded<>("composer", recipe.composer(), REWARD_SECONDS)));
    }

    private static void requireSupport(String option, Component component, MediaShape shape) {
        if (!component.supports(shape.mediaType())) {
            throw RunException.input("%s", MediaCheck.unsupported(option, shape.mediaType()));
        }
    }
}
