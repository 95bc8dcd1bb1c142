package org.waggle.driver.cli.option;

import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.run.resolve.EnvironmentSpec;
import org.waggle.executor.model.RunFolders;
import org.waggle.executor.rollout.inference.InferenceModel;
import picocli.CommandLine.Option;

/**
 * The {@code --environment} option of commands that sample from a model. No environment is loaded unless the user names
 * one.
 */
public final class EnvironmentOption {
    @Option(
            names = "--environment",
            paramLabel = "SPEC",
            description = "Samples episodes. Inline YAML or a YAML file, with one environment or the keys environment"
                    + " and episodes; or a run folder, whose environment's code is then run; or none for single turns.")
    private @Nullable String spec;

    /** Returns whether {@code --environment} is set, even to {@code none}. */
    public boolean isSet() {
        return spec != null;
    }

    /** Returns whether {@code --environment} names an environment. */
    public boolean isGiven() {
        return spec != null && !spec.equals("none");
    }

    /**
     * Returns the environment that {@code --environment} names, if any.
     *
     * @throws RunException if the option is unset although the model was trained in an environment
     */
    public Optional<EnvironmentSpec> read(SparkOptions spark, String source, InferenceModel model) {
        if (spec == null) {
            RunFolders runs = new RunFolders(spark.storage());
            run(runs, source).ifPresent(run -> requireNone(runs, run));
            if (model.limitsOfEpisodes().isPresent()) {
                throw RunException.input(
                        "Missing value: --environment (the model was trained in an environment; add --environment with its run or recipe, or --environment none for single turns)");
            }
        }
        return Optional.ofNullable(spec)
                .filter(any -> isGiven())
                .map(named -> EnvironmentSpec.read(spark.resolutionContext(), "--environment", named, List.of()));
    }

    private static void requireNone(RunFolders runs, String run) {
        EnvironmentSpec.typeOfRun(runs, run).ifPresent(type -> {
            throw RunException.input(
                    "Missing value: --environment (the model was trained with the environment %s; add --environment %s to run its code, or --environment none for single turns)",
                    type, run);
        });
    }

    /**
     * Returns the run folder if the model path is a run, or one of a run's checkpoints
     * ({@code RUN/checkpoints/STEP/MODEL}).
     */
    private static Optional<String> run(RunFolders runs, String model) {
        return Optional.of(model)
                .filter(runs::isRun)
                .or(() -> Optional.ofNullable(runs.storage().qualified(model).getParent())
                        .map(Path::getParent)
                        .filter(folder ->
                                !folder.isRoot() && folder.equals(new RunFolder(folder.getParent()).checkpoints()))
                        .map(folder -> Storage.shown(folder.getParent()))
                        .filter(runs::isRun));
    }
}
