package org.waggle.driver.cli.training;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.option.RecipeOptions;
import org.waggle.driver.cli.option.RecipeText;
import org.waggle.driver.cli.option.SparkOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code waggle train}: starts or resumes a run. */
@Command(
        name = "train",
        description = {
            "Trains a model and writes checkpoints, metrics and rollouts to a run folder.",
            "--resume RUN resumes a stopped or killed run with bitwise identical results.",
            "--resume auto resumes from the latest checkpoint, or starts the run if there is",
            "none; use it for jobs that restart automatically."
        },
        footer = {
            "",
            "Examples:",
            "  waggle train recipes/arithmetic-grpo.yaml",
            "  waggle train --model SmolLM2-135M-Instruct --data sums.jsonl --reward math",
            "  waggle train --model DIR --data sums.jsonl --reward math --method dapo --lora",
            "  waggle train recipes/arithmetic-grpo.yaml --seed 2 --run runs/second",
            "  waggle train recipes/arithmetic-grpo.yaml --set phases.grpo.steps=10",
            "  waggle train --resume runs/second",
            "  waggle train --resume runs/second --reward fixed.py",
            "  waggle train my.yaml --remote sc://localhost:15002",
            "  waggle train recipes/arithmetic-grpo.yaml --resume auto"
        })
public final class TrainCommand implements Runnable {
    private static final String AUTO = "auto";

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
            description = "Recipe to run: a local file or a Hadoop URI.")
    private @Nullable String recipe;

    @Option(
            names = "--resume",
            paramLabel = "RUN|auto",
            description = "Resumes the run in this folder. With auto, resumes RECIPE's run if it exists and"
                    + " starts it otherwise.")
    private @Nullable String resume;

    @Option(
            names = {"--run", "--output-dir"},
            paramLabel = "DIR",
            description = "Run folder (default: runs/NAME, with the recipe's name).")
    private @Nullable String run;

    @Mixin
    private GraceOption grace = new GraceOption();

    @Override
    public void run() {
        resumed().ifPresentOrElse(this::resume, () -> start(recipe));
    }

    /**
     * Returns what the command asks of a server, which calls this in place of running it.
     *
     * @param local the arguments that name files of the client
     */
    public TrainRequest request(Storage storage, Set<String> local) {
        if (resumed().isPresent()) {
            return new TrainRequest(null, "", changes(), resume, true);
        }
        if (resume != null) {
            throw RunException.input(
                    "Invalid --resume: auto (a server resumes its runs by itself; omit it, or name a run)");
        }
        String name = recipe == null ? parts.recipe(null, storage).name() : recipe;
        return new TrainRequest(recipe, name, parts.forServer(recipes.overrides(), storage, local), run, false);
    }

    /** Returns the run of {@code --resume RUN}; empty if the command describes a new run. */
    private Optional<String> resumed() {
        Optional<String> folder = Optional.ofNullable(resume).filter(given -> !given.equals(AUTO));
        if (folder.isPresent() == (recipe != null || parts.areGiven())) {
            throw RunException.input(
                    "Invalid command: train takes a RECIPE, or --model, --data and --reward, or --resume RUN"
                            + " (exactly one); --resume auto can be combined with a RECIPE");
        }
        return folder;
    }

    private void start(@Nullable String file) {
        RecipeText text = parts.recipe(file, spark.storage());
        if (resume == null) {
            lifecycle(text).start(text, parts, run);
        } else {
            lifecycle(text).startOrResume(text, parts, run);
        }
    }

    private List<String> changes() {
        List<String> changes = Stream.concat(recipes.overrides().stream(), parts.changes().stream())
                .toList();
        if (run != null || !changes.stream().allMatch(RecipeReader::appliesOnResume)) {
            throw RunException.input(
                    "Invalid command: --resume uses the run's stored recipe (omit --run, --seed and settings other than --steps, --num-train-epochs, --reward, --strict and --allow-warnings; --set may change only its Python rewards and environment, length, checkpoints, evaluation interval, warnings, servers and memory use, as in --set engine.slots=8)");
        }
        return changes;
    }

    private void resume(String root) {
        List<String> changes = changes();
        Storage storage = spark.storage();
        RunFolder folder = RunFolder.open(storage, storage.qualified(root));
        lifecycle(RecipeText.of(folder, storage)).resume(folder, changes);
    }

    private RunLifecycle<?> lifecycle(RecipeText text) {
        return new RunLifecycle<>(Launcher.of(List.of(text), recipes, spark), spark, grace.period());
    }
}
