package org.waggle.driver.cli.inference;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.ProblemsRecipe;
import org.waggle.common.spi.Task;
import org.waggle.driver.cli.option.TaskFiles;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.executor.prompt.task.RowTask;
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

    @Option(
            names = "--column",
            paramLabel = "NAME=TEXT",
            description = "With --prompt, a value of its row, such as answer=42 or db_id=concerts; may be repeated.")
    private Map<String, String> columns = new LinkedHashMap<>();

    /** A problem, the seed that its episode is opened with, and the columns that problems of its task may lack. */
    record Chosen(Problem problem, Seed seed, Set<String> optionalColumns) {}

    /**
     * Returns the problem to play, from {@code --prompt} or from the task of a recipe or run. For a run, it reads the
     * stored dataset snapshot unless the task is overridden.
     */
    Chosen chosen(PlayedRecipe played, PlayedRewards rewards, TaskFiles files) {
        if (prompt != null) {
            if (index != null || heldOut) {
                throw RunException.input("Invalid --prompt: cannot be combined with --problem or --held-out");
            }
            Map<String, String> extra = new TreeMap<>(columns);
            String answer = Objects.toString(extra.remove(RowTask.ANSWER), "");
            Seed seed = new Seed(played.options().seed().orElse(1)).at("play");
            return new Chosen(new Problem(prompt, prompt, answer, extra), seed, Set.of());
        }
        if (!columns.isEmpty()) {
            throw RunException.input("Invalid --column: needs --prompt (a task's problems have their own columns)");
        }
        if (played.isInline()) {
            throw RunException.input("Missing value: --prompt (an inline environment has no task)");
        }
        ProblemsRecipe recipe = played.part(ProblemsRecipe.class);
        Optional<Path> snapshot = played.environment()
                .run()
                .filter(run -> played.options().overrides().stream().noneMatch(set -> set.startsWith("task")))
                .map(RunFolder::data);
        RequiredColumns required = RequiredColumns.NONE
                .with(rewards.readingColumns())
                .with(played.environment().recipe().environment());
        return of(files.read(recipe.task(), null, required, snapshot), new Seed(recipe.seed()));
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
        return new Chosen(task.problem(seed, split, place), seed.at("play").at(place), task.optionalColumns());
    }
}
