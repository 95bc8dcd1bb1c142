package org.waggle.driver.cli.training;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.Secrets;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.RecipeSecrets;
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
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code waggle check}: validates a recipe and its dataset, and prints the training plan. */
@Command(
        name = "check",
        description = {
            "Validates a recipe and its dataset without training.",
            "Prints the recipe with all defaults and with secrets masked, how each auto",
            "value was resolved, the training plan, a memory estimate, and one formatted",
            "example per phase."
        })
public final class CheckCommand implements Callable<Integer> {
    private static final String SOURCE = "the resolved recipe";

    @Mixin
    private RecipeOptions recipes = new RecipeOptions();

    @Mixin
    private SparkOptions spark = new SparkOptions();

    @Mixin
    private PartOptions parts = new PartOptions();

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "RECIPE",
            description = "Recipe to validate: a local file or a Hadoop URI.")
    private @Nullable String recipe;

    @Option(
            names = "--examples",
            paramLabel = "FILE",
            description = "Writes the token ids and loss masks of each phase's first examples as JSON lines.")
    private @Nullable Path examplesFile;

    @Option(
            names = "--example-count",
            paramLabel = "N",
            defaultValue = "8",
            description = "Examples per phase for --examples (default: ${DEFAULT-VALUE}).")
    private int exampleCount;

    @Option(
            names = "--episodes",
            paramLabel = "N",
            description = "Plays N episodes on this machine's CPU to find failing tools and truncated observations."
                    + " This runs the tools; 0 plays none. Default: a few short ones, unless the model is large or the"
                    + " environment is a server.")
    private @Nullable Integer episodes;

    @Override
    public Integer call() {
        if (recipe == null && !parts.areGiven()) {
            throw RunException.input("Invalid command: check takes a RECIPE, or --model, --data and --reward");
        }
        if (exampleCount < 1) {
            throw RunException.input("Invalid --example-count: %d (must be >= 1)", exampleCount);
        }
        if (episodes != null && episodes < 0) {
            throw RunException.input("Invalid --episodes: %d (must be >= 0)", episodes);
        }
        RunResolutionContext around = spark.surroundings();
        Storage storage = around.storage();
        RecipeText text = parts.recipe(recipe, storage);
        if (text.isJob()) {
            System.out.print(new JobLauncher(spark).check(text, parts.forJob(recipes.overrides())));
            return 0;
        }
        Recipe read = RecipeOptions.tried(text, parts.with(recipes.overrides(), storage), around);
        printRedacted(read);
        PlacedRun placed = PlacedRun.promised(RunMemory.of(read, storage), spark.conf());
        System.out.print(Secrets.redact(around.decisions() + RunPlan.of(placed, storage)));
        System.out.print(RunPlan.processor(read, storage));
        System.out.print(RunPlan.servers(read));
        tryData(read, storage);
        // Last, so that a cluster's recipe and data can be validated on any machine.
        requireMemory(new MemoryCheck(placed));
        return 0;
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
        try (DataCheck data = new DataCheck(() -> spark.open("check"), storage, CheckCommand::comment)) {
            List<PhaseExamples> phases = data.read(read);
            write(phases);
            OptionalInt count = episodes == null ? OptionalInt.empty() : OptionalInt.of(episodes);
            new TrialEpisodes(count, storage, line -> comment(Secrets.redact(line))).play(read, phases);
        }
    }

    /** The output ends up in CI logs and bug reports, so it must not contain credentials. */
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
        if (examplesFile == null) {
            return;
        }
        try {
            Files.write(
                    examplesFile,
                    phases.stream()
                            .flatMap(examples -> examples.json(exampleCount))
                            .map(Object::toString)
                            .toList());
        } catch (IOException e) {
            throw RunException.input(
                    "Cannot write --examples %s (must be a writable file in an existing folder)", examplesFile);
        }
    }
}
