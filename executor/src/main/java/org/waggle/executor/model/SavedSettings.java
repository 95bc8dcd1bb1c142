package org.waggle.executor.model;

import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.StoredRun;
import org.waggle.common.data.Precision;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.recipe.resolve.StoredPrompts;
import org.waggle.common.storage.Storage;
import org.waggle.executor.engine.config.ClassifierConfig;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.storage.BaseFingerprint;
import org.waggle.executor.prompt.ChatTemplate;

/**
 * The inference settings that are stored with a model.
 *
 * @param storage Hadoop's file systems
 * @param folder the model's folder
 */
public record SavedSettings(Storage storage, Path folder) {
    /**
     * File name of the prompt settings. The file exists only if they differ from what the model's other files imply.
     */
    static final String PROMPTS_FILE = "waggle_prompts.yaml";

    /** File name of the length limit and the stop strings of training. */
    public static final String LIMITS_FILE = "waggle_limits.yaml";

    /** File name of the columns of training, and of its label's type. */
    public static final String COLUMNS_FILE = "waggle_columns.yaml";

    /** File name of the precision for inference. */
    public static final String PRECISION_FILE = "waggle_precision.txt";

    /**
     * Name of the file which records that an adapter was trained on a quantized base. It is separate because PEFT warns
     * of unknown keys in {@code adapter_config.json}.
     */
    static final String QUANTIZATION_FILE = "waggle_quantization.txt";

    static Optional<String> quantizationFile(ModelSpec spec) {
        return Optional.of(spec.quantization())
                .filter(Quantization.BITSANDBYTES::contains)
                .map(Quantization::key);
    }

    /** Returns the quantization of the base that an adapter was trained on; AUTO if none is recorded. */
    Quantization quantization() {
        Optional<String> name = text(QUANTIZATION_FILE).map(String::strip);
        if (name.isEmpty()) {
            return Quantization.AUTO;
        }
        return Quantization.BITSANDBYTES.stream()
                .filter(format -> format.key().equals(name.get()))
                .findFirst()
                .orElseThrow(() -> RunException.input(
                        "Cannot read %s: unknown quantization (must be nf4 or fp4)", shown(QUANTIZATION_FILE)));
    }

    static Optional<String> promptsFile(ModelSpec spec) {
        return Optional.of(spec.prompts())
                .filter(prompts -> !prompts.equals(implied(spec)))
                .map(StoredPrompts::write);
    }

    /** Returns the prompt settings that the model was trained with; for a published model, its chat template. */
    public PromptRecipe prompts(ModelSpec spec) {
        return storedPrompts()
                .or(() -> new ModelFolder(storage, folder)
                        .run()
                        .flatMap(run -> new StoredRun(storage, run).prompts(folder.getName(), spec.isClassifier())))
                .orElseGet(() -> implied(spec));
    }

    private Optional<PromptRecipe> storedPrompts() {
        return text(PROMPTS_FILE).map(yaml -> StoredPrompts.read(shown(PROMPTS_FILE), yaml));
    }

    private static PromptRecipe implied(ModelSpec spec) {
        return ChatTemplate.of(spec.files()).isEmpty()
                        || ClassifierConfig.of(spec.files()).hasPlainPrompts()
                ? new PromptRecipe.Plain()
                : new PromptRecipe.Chat("", Map.of());
    }

    /** Returns whether the folder has any of these settings or is in a run, and so was written by Waggle. */
    public boolean exist() {
        ModelFolder model = new ModelFolder(storage, folder);
        return Stream.of(
                                PROMPTS_FILE,
                                LIMITS_FILE,
                                COLUMNS_FILE,
                                PRECISION_FILE,
                                ExportEdits.FILE,
                                BaseFingerprint.FILE)
                        .anyMatch(model::has)
                || model.run().isPresent();
    }

    /** Returns the precision that was saved with the model. */
    public Optional<Precision> precision() {
        return text(PRECISION_FILE)
                .map(name -> Stream.of(Precision.values())
                        .filter(precision -> precision.name().equalsIgnoreCase(name.strip()))
                        .findFirst()
                        .orElseThrow(() -> RunException.input(
                                "Cannot read %s: unknown precision (must be float32 or bfloat16)",
                                shown(PRECISION_FILE))));
    }

    /**
     * Returns the column names of the model's training data, keyed by role, such as prompt or answer; empty if they are
     * unknown.
     */
    public Map<String, String> columns() {
        return ofTask(StoredPrompts::columns).orElse(Map.of());
    }

    /** Returns the expressions that extracted a part of those columns, by role. */
    public Map<String, String> extract() {
        return ofTask(StoredPrompts::extract).orElse(Map.of());
    }

    /** Returns the Spark type of the labels that the model has learned, as DDL; empty for none. */
    public String labelType() {
        return ofTask(StoredPrompts::labelType).orElse("");
    }

    /** Parses the saved part of the task, or else the run's recipe. The parser takes a file's name and its text. */
    private <T> Optional<T> ofTask(BiFunction<String, String, T> parser) {
        return text(COLUMNS_FILE)
                .map(yaml -> parser.apply(shown(COLUMNS_FILE), yaml))
                .or(() -> new ModelFolder(storage, folder)
                        .run()
                        .map(run -> parser.apply(Storage.shown(run.recipe()), run.readPublicRecipe(storage))));
    }

    private Optional<String> text(String name) {
        return Optional.of(name)
                .filter(file -> storage.exists(new Path(folder, file)))
                .map(new ModelFolder(storage, folder)::text);
    }

    private String shown(String name) {
        return Storage.shown(new Path(folder, name));
    }
}
