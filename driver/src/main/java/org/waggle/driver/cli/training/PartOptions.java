package org.waggle.driver.cli.training;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.option.RecipeText;
import org.waggle.executor.host.hub.HubDatasets;
import org.waggle.executor.host.hub.HubEnvironment;
import org.waggle.executor.model.RunFolders;
import org.waggle.executor.prompt.task.DataFormat;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** Options for a run's model, data, reward and method, which replace a recipe or override its values. */
final class PartOptions {
    @Option(
            names = "--model",
            paramLabel = "DIR",
            description = "Model to train: a Hugging Face Hub id, a model folder or a run folder.")
    private @Nullable String model;

    @Option(
            names = "--data",
            paramLabel = "PATH",
            description = "Training dataset: a file, a folder, a glob pattern or a Hugging Face Hub id.")
    private @Nullable String data;

    @Option(
            names = "--reward",
            paramLabel = "SPEC",
            description =
                    "Reward function: a built-in name such as math, a Python file, or inline YAML in braces, with a type or with several rewards by name."
                            + " With train --resume RUN, the corrected Python file.")
    private @Nullable String reward;

    @Option(
            names = "--method",
            paramLabel = "NAME",
            description = "Training method (default: grpo); replaces the recipe's phases.")
    private @Nullable String method;

    private @Nullable SettingOptions settings;

    @CommandLine.Spec
    void addSettings(CommandSpec mixin) {
        settings = new SettingOptions(mixin);
        settings.register();
    }

    /** Returns what these options change in a resumed run, where braces hold keys of the reward to correct. */
    List<String> changes() {
        return settings(spec -> true);
    }

    /**
     * Returns the recipe overrides for {@code --reward}, {@code --method} and setting flags such as {@code --steps}.
     *
     * @param isOneReward tells braces with one reward's keys from those with several rewards by name
     */
    private List<String> settings(Predicate<String> isOneReward) {
        List<String> overrides = new ArrayList<>();
        if (reward != null) {
            boolean needsName = reward.startsWith("{") && isOneReward.test(reward);
            overrides.add("--reward rewards=" + (needsName ? "{reward: %s}".formatted(reward) : reward));
        }
        overrides.addAll(settings == null ? List.of() : settings.overrides());
        if (method != null) {
            overrides.add("--method phases=" + method);
        }
        return overrides;
    }

    private static boolean hasType(String spec) {
        return YamlPath.child(RecipeReader.parsed("--reward", spec), "type").isPresent();
    }

    /** Returns whether the options describe a new run. A reward alone may correct that of a resumed one. */
    boolean areGiven() {
        return model != null || data != null;
    }

    /** Reads a recipe file. Without one, returns an empty recipe named after the model. */
    RecipeText recipe(@Nullable String file, Storage storage) {
        if (file != null) {
            return RecipeText.of(file, storage);
        }
        Path name = Path.of(model == null ? "run" : model).getFileName();
        return new RecipeText(name == null ? "run" : name.toString(), "{}");
    }

    /** Returns these options as recipe overrides, followed by {@code others}. Downloads a Hub dataset if necessary. */
    List<String> with(List<String> others, Storage storage) {
        return with(others, UnaryOperator.identity(), name -> located(name, storage));
    }

    /** As {@link #with}, but leaves a client's files as they were typed. */
    List<String> forServer(List<String> others, Storage storage, Set<String> local) {
        return with(others, UnaryOperator.identity(), name -> local.contains(name) ? name : located(name, storage));
    }

    /**
     * As {@link #with}, but with the dataset as it was typed and a run's model by its checkpoint, so that a run is
     * recognized without its source data.
     */
    List<String> asGiven(List<String> others, Storage storage) {
        return with(others, new RunFolders(storage)::forRecipe, UnaryOperator.identity());
    }

    private List<String> with(List<String> others, UnaryOperator<String> modelPath, UnaryOperator<String> dataPath) {
        List<String> overrides = new ArrayList<>();
        if (model != null) {
            overrides.add("--model models.policy.path=" + quoted(modelPath.apply(model)));
        }
        if (data != null) {
            overrides.add("--data task.path=" + quoted(dataPath.apply(data)));
        }
        overrides.addAll(settings(PartOptions::hasType));
        overrides.addAll(others);
        return overrides;
    }

    /**
     * Returns the folder of a Hub dataset, and any path as it is. A name that starts with an existing folder or ends
     * like a data file is a path even if it is missing.
     */
    private static String located(String data, Storage storage) {
        boolean isPath = !HubDatasets.isId(data)
                || Stream.of(DataFormat.values()).anyMatch(format -> format.fits(data))
                || storage.exists(storage.qualified(data.split("/", 2)[0]));
        // With its scheme, because the default file system may be HDFS.
        return isPath ? data : "file:" + new HubDatasets(HubEnvironment.current()).folder(data);
    }

    /**
     * Returns {@code overrides} unchanged for a job recipe. Throws if a training option such as {@code --model} is set,
     * because jobs take none.
     */
    List<String> forJob(List<String> overrides) {
        if (areGiven() || !changes().isEmpty()) {
            throw RunException.input(
                    "Invalid command: a recipe with a job takes no --model, --data, --reward, --method or settings"
                            + " such as --steps (use --set job.KEY=VALUE)");
        }
        return overrides;
    }

    private static String quoted(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
