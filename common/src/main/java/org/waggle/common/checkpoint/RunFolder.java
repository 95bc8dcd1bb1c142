package org.waggle.common.checkpoint;

import java.nio.charset.StandardCharsets;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.migration.StoredFormat;
import org.waggle.common.recipe.yaml.RecipeSecrets;
import org.waggle.common.storage.LiteralPaths;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.Umask;

/**
 * The layout of a run folder.
 *
 * @param root the folder, as the user wrote it
 * @param owner the run whose data, code and initial evaluation this one shares: itself, or the tuned run that it is a
 *     trial of
 */
public record RunFolder(Path root, Path owner) {
    private static final String DATA = "data";

    /** Creates the layout of a run that has its own data and code. */
    public RunFolder(Path root) {
        this(root, root);
    }

    /**
     * Creates the folder of a new run. An existing folder may contain only hidden files, the lease, the logs and what
     * an interrupted start has left, which is deleted.
     *
     * @throws RunException of kind {@link FailureKind#INPUT} if it contains anything else or is not writable
     */
    public static RunFolder create(Storage storage, Path root) {
        RunFolder folder = new RunFolder(root);
        requireUnused(storage, root);
        try {
            new RunStart(storage, folder).begin();
        } catch (RunException e) {
            if (e.kind() == FailureKind.INPUT) {
                throw e;
            }
            throw unwritable(root, e);
        }
        return folder;
    }

    /** Undoes the creation of a run that has not begun to train, so that a new one can start in its folder. */
    public void withdraw(Storage storage) {
        RunStart start = new RunStart(storage, this);
        start.mark();
        // The recipe goes first, since it is what makes the folder a run.
        Stream.of(recipe(), redactedRecipe(), rawRecipe(), originalRecipe(), placement(), frozenModels())
                .forEach(storage::delete);
        start.discard();
    }

    static RunException unwritable(Path root, RunException cause) {
        String message =
                "Cannot start in %s: the folder cannot be written (%s)".formatted(Term.path(root), cause.getMessage());
        return new RunException(FailureKind.INPUT, message, cause);
    }

    /**
     * Checks that a folder contains no run, without modifying it.
     *
     * @throws RunException of kind {@link FailureKind#INPUT} if it contains one
     */
    public static void requireUnused(Storage storage, Path root) {
        if (storage.exists(new RunFolder(root).recipe())) {
            throw RunException.input(
                    "Cannot start in %s: it already contains a run (resume it with %s, or choose another %s)",
                    root,
                    Term.RESUME_RUN.of("--resume " + root, root.toString().replaceFirst("^file:", "")),
                    Term.RUN_FOLDER.of());
        }
    }

    /**
     * The folder of a run that was started before.
     *
     * @throws RunException if it holds no run
     */
    public static RunFolder open(Storage storage, Path root) {
        RunFolder folder = new RunFolder(root);
        if (!storage.exists(folder.recipe())) {
            storage.requireAccess(root);
            throw RunException.input("Cannot resume %s: it is not a run folder (recipe.yaml is missing)", root);
        }
        return folder;
    }

    /** Returns whether this is a trial of a tuned run. */
    public boolean isTrial() {
        return !root.equals(owner);
    }

    /** Returns the run's name, which is the folder's name. */
    public String name() {
        return root.getName();
    }

    /** The resolved recipe that the run was started with. */
    public Path recipe() {
        return new Path(root, "recipe.yaml");
    }

    /** Reads the text of {@link #recipe()}, and refuses a later format. */
    public String readRecipe(Storage storage) {
        return readRecipe(storage, recipe());
    }

    private static String readRecipe(Storage storage, Path file) {
        return StoredFormat.checked(Storage.shown(file), new String(storage.read(file), StandardCharsets.UTF_8));
    }

    /** Writes {@link #recipe()}. One that holds a secret is private, and other users get a redacted copy. */
    public void writeRecipe(Storage storage, String yaml) {
        if (RecipeSecrets.holdsSecret(yaml)) {
            storage.replace(
                    redactedRecipe(),
                    RecipeSecrets.redact(recipe().toString(), yaml).getBytes(StandardCharsets.UTF_8));
        } else {
            storage.delete(redactedRecipe());
        }
        RecipeSecrets.store(storage, recipe(), yaml);
        new RunStart(storage, this).end();
    }

    /** As {@link #readRecipe}, for readers that need no secrets. Any user who may read the run can call it. */
    public String readPublicRecipe(Storage storage) {
        return readRecipe(storage, publicRecipe(storage));
    }

    /** Returns {@link #recipe()}, or its redacted copy if this user may read only that. */
    private Path publicRecipe(Storage storage) {
        if (storage.exists(redactedRecipe())) {
            try {
                storage.read(recipe(), 1);
            } catch (RunException e) {
                return redactedRecipe();
            }
        }
        return recipe();
    }

    private Path redactedRecipe() {
        return new Path(root, ".redacted-recipe.yaml");
    }

    /** The user's recipe, before defaults were applied. */
    public Path rawRecipe() {
        return new Path(root, "given.yaml");
    }

    /** The recipe as it was before {@link StoredRun#migrate} rewrote it. */
    public Path originalRecipe() {
        return new Path(root, "recipe.original.yaml");
    }

    /** Returns this folder if it holds no run, else the first unused one of NAME-2, NAME-3, …. */
    public RunFolder free(Storage storage) {
        return free(storage, any -> false);
    }

    /** As {@link #free(Storage)}, but also skips the folders that are reserved for runs yet to start. */
    public RunFolder free(Storage storage, Predicate<Path> isReserved) {
        RunFolder free = this;
        for (int number = 2; isReserved.test(free.root()) || storage.exists(free.recipe()); number++) {
            free = new RunFolder(LiteralPaths.withSuffix(root, "-" + number));
        }
        return free;
    }

    /** The metrics log, with one JSON object per step and node. */
    public Path metrics() {
        return new Path(root, "metrics.jsonl");
    }

    /** The run's warnings, with one JSON object each. */
    public Path warnings() {
        return new Path(root, "warnings.jsonl");
    }

    /** The evaluation before the first update, as one line like those of {@link #metrics}. */
    public Path initialMetrics() {
        return new Path(owner, "initial-metrics.jsonl");
    }

    /** The length limit and the stop strings of the model that the run started from, if it had any. */
    public Path initialLimits() {
        return new Path(owner, "initial-limits.yaml");
    }

    /** The snapshot of the recipe's dataset. */
    public Path data() {
        return new Path(owner, DATA);
    }

    /** Returns the folder of the dataset snapshot for a swarm node that has its own task. */
    public Path data(String node) {
        return new Path(owner, DATA + "-" + node);
    }

    /** Returns the folder of the dataset snapshot for a phase that has its own task. */
    public Path dataOfPhase(String phase) {
        return new Path(dataOfPhases(), phase);
    }

    /** Returns the folder that holds each {@link #dataOfPhase}. */
    public Path dataOfPhases() {
        return new Path(root, DATA + "-phases");
    }

    /** Snapshots of the tables that the environment and the rewards read. */
    public Path tables() {
        return new Path(owner, DATA + "-tables");
    }

    /** The Python code of the run's reward functions. */
    public Path code() {
        return new Path(owner, "reward-code");
    }

    /** Writes a file in or below {@link #code()}. It is private, since code often captures keys. */
    public void writeCode(Storage storage, Path file, byte[] bytes) {
        storage.makeFolder(code(), Umask.PRIVATE);
        storage.makeFolder(file.getParent(), Umask.PRIVATE);
        storage.replace(file, bytes, Umask.PRIVATE);
    }

    /** The versions of the Python code that trained the run, each with its first step. */
    public Path codeHistory() {
        return new Path(code(), "history.json");
    }

    /** The record of how the recipe's relative paths resolved when the run started. */
    public Path paths() {
        return new Path(owner, "paths.json");
    }

    /** The fingerprints of the local models that the run uses without training them, such as a reward model. */
    public Path frozenModels() {
        return new Path(root, "frozen-models.json");
    }

    /** Every sample, as a Parquet table partitioned by step. */
    public Path rollouts() {
        return new Path(root, "rollouts");
    }

    /** Every held-out completion, or every evaluation of a job, as a Parquet table partitioned by step. */
    public Path evaluations() {
        return new Path(root, "evaluations");
    }

    /** Completions of a few held-out prompts before and after training, for the report. */
    public Path previews() {
        return new Path(root, "previews");
    }

    /** The folder of the {@link CheckpointStore}. */
    public Path checkpoints() {
        return new Path(root, "checkpoints");
    }

    /** The folder of the {@link Ledger}. */
    public Path ledger() {
        return new Path(root, "ledger");
    }

    /** The folder of the {@link Lease}. */
    public Path lease() {
        return new Path(root, "lease");
    }

    /** The record of the peers' rollouts that the run used or rejected. */
    public Path exchange() {
        return new Path(root, "exchange");
    }

    /** Returns the one-line file that describes which executors run which stages, as of the run's latest start. */
    public Path placement() {
        return new Path(root, "placement.txt");
    }

    /** The marker file of a run that trains reward models to score at the conversation's last token. */
    public Path scoredToken() {
        return new Path(owner, "scored-token.txt");
    }

    /** The builds of Waggle that trained the run, each with its first step. */
    public Path versions() {
        return new Path(root, "versions.json");
    }

    /** What the run has printed. Only submitted runs and those of a server have it. */
    public Path log() {
        return new Path(root, "console.log");
    }

    /** The parent of the folders of a tuned run's trials. */
    public Path trials() {
        return new Path(root, "trials");
    }

    /** The settings and scores of a tuned run's trials. */
    public Path tuning() {
        return new Path(root, "tuning.json");
    }

    /** A tuned run's recipe as it was before the chosen trial's replaced it. */
    public Path untunedRecipe() {
        return new Path(trials(), "untuned.yaml");
    }

    /** The HTML report. */
    public Path report() {
        return new Path(root, "report.html");
    }

    /** Returns the default folder for the weights that inference servers load. */
    public Path published() {
        return new Path(root, "published");
    }

    /** The weights that a training script last asked for. */
    public Path currentWeights() {
        return new Path(root, "current-weights");
    }
}
