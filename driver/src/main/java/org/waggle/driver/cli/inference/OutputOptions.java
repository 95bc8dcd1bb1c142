package org.waggle.driver.cli.inference;

import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.option.Storages;
import org.waggle.executor.model.policy.MediaShape;
import org.waggle.executor.rollout.inference.InferenceModel;
import org.waggle.executor.score.SamplerRunner;
import picocli.CommandLine.Option;

/** The options of {@code generate} for a model whose outputs are files, such as images. */
final class OutputOptions {
    private static final String INDEX = "metadata.jsonl";

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Diffusion models: new or empty folder for the images and their metadata.jsonl.")
    private @Nullable String out;

    @Option(
            names = "--guidance-scale",
            paramLabel = "N",
            description = "Diffusion models: classifier-free guidance scale (default: the model's).")
    private @Nullable Double guidance;

    /** Refuses these options for a language model. */
    void requireNone() {
        if (out != null || guidance != null) {
            throw RunException.input("Invalid options: --out and --guidance-scale apply only to diffusion models");
        }
    }

    /** Returns the model with {@code --guidance-scale} applied, if that option is set. */
    InferenceModel formatted(InferenceModel saved) {
        String negative = saved.spec().prompts() instanceof PromptRecipe.Guided guided ? guided.negativePrompt() : "";
        return guidance == null ? saved : saved.with(new PromptRecipe.Guided(guidance, negative));
    }

    /** Validates the {@code --out} folder, and returns a writer that generates the outputs into it. */
    OutputFiles files(MediaShape shape, SamplerRunner runner) {
        if (out == null) {
            throw RunException.input("Missing value: --out (the model generates %s files)", shape.mediaType());
        }
        Storage storage = Storages.open();
        Path folder = storage.qualified(out);
        if (!storage.list(folder).isEmpty()) {
            throw RunException.input("Cannot write %s: it is not empty (choose another --out)", Storage.shown(folder));
        }
        return new OutputFiles(storage, new Path(folder, INDEX), runner);
    }
}
