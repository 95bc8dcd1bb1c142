package org.waggle.driver.cli.option;

import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.run.resolve.EnvironmentSpec;
import org.waggle.executor.model.RunFolders;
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
                    + " and episodes; or a run folder, whose environment's code is then run.")
    private @Nullable String spec;

    /** Returns whether {@code --environment} is set. */
    public boolean isGiven() {
        return spec != null;
    }

    /**
     * Returns the environment that {@code --environment} names. If the option is unset, returns empty, and prints a
     * hint if the model's run used an environment.
     */
    public Optional<EnvironmentSpec> read(SparkOptions spark, String model) {
        if (spec != null) {
            return Optional.of(EnvironmentSpec.read(spark.resolutionContext(), "--environment", spec, List.of()));
        }
        RunFolders runs = new RunFolders(spark.storage());
        run(runs, model)
                .flatMap(run -> EnvironmentSpec.typeOfRun(runs, run).map(type -> hint(type, run)))
                .ifPresent(ModelOptions::printHint);
        return Optional.empty();
    }

    private static Warning hint(String type, String run) {
        return WarningKind.ENVIRONMENT_NOT_USED.of(
                "this model was trained with the environment %s, but samples a single turn here; to run that environment's code, add --environment %s"
                        .formatted(type, run));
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
