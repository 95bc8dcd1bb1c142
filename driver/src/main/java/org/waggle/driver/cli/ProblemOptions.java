package org.waggle.driver.cli;

import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.ProblemsRecipe;
import org.waggle.common.recipe.RecipeReader;
import org.waggle.common.spi.Task;
import org.waggle.driver.dataset.validation.Needs;
import org.waggle.driver.run.EnvironmentSpec;
import org.waggle.driver.run.RunSurroundings;
import org.waggle.executor.model.RunFolders;
import picocli.CommandLine.Option;

/** Chooses the problem of {@code waggle play}. */
final class ProblemOptions {
    @Option(names = "--problem", paramLabel = "N", description = "Index of the task's problem (default: 0).")
    private @Nullable Long index;

    @Option(names = "--held-out", description = "Takes the problem from the held-out split.")
    private boolean heldOut;

    @Option(
            names = "--prompt",
            paramLabel = "TEXT",
            description = "Plays this prompt instead of a problem of the task.")
    private @Nullable String prompt;

    /** A problem, and the seed that its episode is opened with. */
    record Chosen(Problem problem, Seed seed) {}

    /** Returns the problem of a recipe or run. A run's own snapshot is read, unless its task is overridden. */
    Chosen chosen(
            String source, EnvironmentSpec named, RecipeOptions recipes, RunSurroundings around, TaskFiles files) {
        if (prompt != null) {
            if (index != null || heldOut) {
                throw RunException.input("Invalid --prompt: cannot be combined with --problem or --held-out");
            }
            return new Chosen(
                    new Problem(prompt, prompt, "", Map.of()),
                    new Seed(recipes.seed().orElse(1)).at("play"));
        }
        RunFolders runs = new RunFolders(around.storage());
        boolean isRun = named.run().isPresent();
        if (!isRun && !EnvironmentSpec.isFile(source)) {
            throw RunException.input("Missing value: --prompt (an inline environment has no task)");
        }
        RecipeText text = isRun
                ? new RecipeText(source + "/recipe.yaml", runs.recipe(source))
                : RecipeText.of(source, around.storage());
        RecipeReader reader = isRun
                ? new RecipeReader(RecipeOptions.components())
                : new RecipeReader(RecipeOptions.components(), around);
        ProblemsRecipe recipe = reader.part(ProblemsRecipe.class, text.name(), text.text(), recipes.overrides());
        Optional<Path> snapshot = named.run()
                .filter(run -> recipes.overrides().stream().noneMatch(set -> set.startsWith("task")))
                .map(RunFolder::data);
        Needs needs = Needs.NONE.with(named.recipe().environment());
        return of(files.read(recipe.task(), null, needs, snapshot), new Seed(recipe.seed()));
    }

    private Chosen of(Task task, Seed seed) {
        Split split = heldOut ? Split.HELD_OUT : Split.TRAIN;
        long place = index == null ? 0 : index;
        long size = task.size(split);
        Check.that(
                place >= 0 && place < size,
                "--problem",
                place,
                "must be >= 0 and less than %d, the size of the split".formatted(size));
        return new Chosen(task.problem(seed, split, place), seed.at("play").at(place));
    }
}
