package org.waggle.driver.cli.training;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.Secrets;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.yaml.RecipeSecrets;
import org.waggle.common.storage.Storage;
import org.waggle.driver.check.DataCheck;
import org.waggle.driver.check.RunPlan;
import org.waggle.driver.check.TrialEpisodes;
import org.waggle.driver.cli.option.RecipeOptions;
import org.waggle.driver.cli.option.RecipeText;
import org.waggle.driver.cli.option.SparkOptions;
import org.waggle.driver.memory.MemoryCheck;
import org.waggle.driver.memory.PlacedRun;
import org.waggle.driver.memory.RunMemory;
import org.waggle.driver.phase.PhaseExamples;
import org.waggle.driver.resolve.RunResolutionContext;
import org.waggle.driver.spark.GpuSize;

/** Validates a training recipe and its data for {@code waggle check}, and prints the training plan. */
record TrainingCheck(RecipeOptions recipes, SparkOptions spark, Launcher.CheckOptions options) {
    private static final String SOURCE = "the resolved recipe";

    void run(RecipeText text, List<String> overrides) {
        RunResolutionContext resolution = spark.resolutionContext();
        Storage storage = resolution.storage();
        Recipe read = RecipeOptions.tried(text, overrides, resolution);
        printRedacted(read);
        PlacedRun placed = PlacedRun.fromSettings(RunMemory.of(read, storage), spark.conf());
        System.out.print(Secrets.redact(resolution.decisions() + RunPlan.of(placed, storage)));
        System.out.print(RunPlan.hardwareChecks(read, storage, spark.conf()));
        System.out.print(RunPlan.servers(read));
        tryData(read, storage);
        // Last, so that a cluster's recipe and data can be validated on any machine.
        requireMemory(new MemoryCheck(placed));
    }

    private void requireMemory(MemoryCheck memory) {
        if (!GpuSize.isAssumed(spark.conf())) {
            memory.requireGpu();
        }
        // A configured GPU size may describe another machine.
        if (spark.isLocal() && !spark.conf().contains(GpuSize.SETTING)) {
            memory.requireMachine();
        }
    }

    private void tryData(Recipe read, Storage storage) {
        try (DataCheck data = new DataCheck(() -> spark.open("check"), storage, TrainingCheck::comment)) {
            List<PhaseExamples> phases = data.read(read);
            write(phases);
            new TrialEpisodes(options.episodes(), storage, line -> comment(Secrets.redact(line))).play(read, phases);
        }
    }

    /** Prints the recipe with its secrets masked, because the output ends up in CI logs and bug reports. */
    private void printRedacted(Recipe resolved) {
        String yaml = recipes.write(resolved);
        System.out.println(RecipeSecrets.redact(SOURCE, yaml));
        if (RecipeSecrets.containsSecrets(SOURCE, yaml)) {
            comment("Secrets and URL queries are redacted above; restore them before you train from this output.");
        }
    }

    /** Prints text as YAML comments, so the output stays a valid recipe. */
    private static void comment(String text) {
        text.lines().forEach(line -> System.out.println("# " + line));
    }

    private void write(List<PhaseExamples> phases) {
        Path examplesFile = options.examplesFile();
        if (examplesFile == null) {
            return;
        }
        try {
            Files.write(
                    examplesFile,
                    phases.stream()
                            .flatMap(examples -> examples.json(options.exampleCount()))
                            .map(Object::toString)
                            .toList());
        } catch (IOException e) {
            throw RunException.input(
                    "Cannot write --examples %s (must be a writable file in an existing folder)", examplesFile);
        }
    }
}
