package org.waggle.driver.cli.training;

import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.RunException;
import org.waggle.driver.cli.dryrun.DataCheck;
import org.waggle.driver.cli.option.RecipeOptions;
import org.waggle.driver.cli.option.RecipeText;
import org.waggle.driver.cli.option.SparkOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code waggle check}: validates a recipe and its dataset, and prints the training plan. */
@Command(
        name = "check",
        description = {
            "Validates a recipe and its dataset without training.",
            "Prints the data, one example per phase, the warnings and whether the run fits",
            "in memory. Then prints the recipe with all defaults and with secrets masked,",
            "how each auto value was resolved, and the training plan."
        })
public final class CheckCommand implements Runnable {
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
            description = "Plays N episodes on this machine's CPU to find failing tools."
                    + " This runs the tools; 0 plays none. Default: a few short ones, unless the model is large or the"
                    + " environment is a server.")
    private @Nullable Integer episodes;

    @Option(
            names = "--all-rows",
            description = "Validates every row, as train does. Default: a random sample of a dataset with more than"
                    + " 20,000 rows, unless --examples is given.")
    private boolean allRows;

    @Override
    public void run() {
        if (recipe == null && !parts.areGiven()) {
            throw RunException.input("Invalid command: check takes a RECIPE, or --model, --data and --reward");
        }
        if (exampleCount < 1) {
            throw RunException.input("Invalid --example-count: %d (must be >= 1)", exampleCount);
        }
        if (episodes != null && episodes < 0) {
            throw RunException.input("Invalid --episodes: %d (must be >= 0)", episodes);
        }
        RecipeText text = parts.recipe(recipe, spark.storage());
        Launcher.of(List.of(text), recipes, spark)
                .check(
                        text,
                        parts,
                        new Launcher.CheckOptions(
                                examplesFile,
                                exampleCount,
                                episodes == null ? OptionalInt.empty() : OptionalInt.of(episodes),
                                // Which examples come first depends on all rows.
                                allRows || examplesFile != null ? DataCheck.Extent.ALL_ROWS : DataCheck.Extent.SAMPLE));
    }
}
