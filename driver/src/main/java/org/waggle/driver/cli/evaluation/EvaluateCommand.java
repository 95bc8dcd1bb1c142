package org.waggle.driver.cli.evaluation;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.WarningsRecipe;
import org.waggle.common.recipe.resolve.TrainedFormat;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.TextFiles;
import org.waggle.common.warning.Log;
import org.waggle.driver.cli.option.ModelOptions;
import org.waggle.driver.cli.option.PrecisionOption;
import org.waggle.driver.cli.option.RecipeOptions;
import org.waggle.driver.cli.option.RecipeText;
import org.waggle.driver.cli.option.SlotsOption;
import org.waggle.driver.cli.option.SparkOptions;
import org.waggle.driver.cli.option.TaskFiles;
import org.waggle.driver.dataset.snapshot.UnseenRows;
import org.waggle.driver.observe.progress.StrictWarnings;
import org.waggle.driver.run.evaluation.Evaluation;
import org.waggle.driver.run.evaluation.Measurements;
import org.waggle.driver.run.evaluation.ModelLoss;
import org.waggle.driver.run.resolve.LazySpark;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.run.resolve.ThinkingChoice;
import org.waggle.driver.table.Contender;
import org.waggle.driver.table.RowSampling;
import org.waggle.driver.table.TableModel;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.driver.train.stage.heldout.Measurement;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.RunFolders;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.rollout.inference.InferenceModel;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code waggle evaluate}: evaluates a model on held-out problems, or a reward function, reward model or LLM judge. */
@Command(
        name = "evaluate",
        description = {
            "Evaluates models, a reward function, a reward model or an LLM judge.",
            "By default, reports the evaluators and the validation loss of the run's",
            "recipe or of --recipe. --data reports by field, class and slice, and compares",
            "later models with the first. --task reports pass@k and maj@k with standard",
            "errors over problems. --ranked and --fool evaluate a reward."
        },
        footer = {
            "",
            "Examples:",
            "  waggle evaluate runs/arithmetic-grpo",
            "  waggle evaluate runs/arithmetic-grpo --checkpoint 240",
            "  waggle evaluate runs/sft runs/grpo --data test.jsonl --by channel",
            "  waggle evaluate runs/swarm-arithmetic --node ben",
            "  waggle evaluate path/to/model --recipe recipes/arithmetic-grpo.yaml",
            "  waggle evaluate --model path/to/model --task tasks/sums.yaml --k 1,4 --json",
            "  waggle evaluate DIR --task tasks.jsonl --environment env.yaml --reward math",
            "  waggle evaluate --ranked scores.jsonl --json",
            "  waggle evaluate --ranked answers.jsonl --reward math",
            "  waggle evaluate --fool --reward math --task tasks/sums.yaml"
        })
public final class EvaluateCommand implements Runnable {
    private static final Pattern LENGTH = Pattern.compile("^evaluators.*max-tokens");

    @Mixin
    private RecipeOptions recipes = new RecipeOptions();

    @Mixin
    private SparkOptions spark = new SparkOptions();

    @Parameters(
            arity = "0..*",
            paramLabel = "RUN|DIR",
            description = "A model folder, a Hub id, or a run folder (uses its final model). --data takes several.")
    private List<String> runs = List.of();

    @Option(
            names = "--model",
            paramLabel = "RUN|DIR",
            description = "Alternative to the positional argument. With --ranked or --fool, provides the tokenizer"
                    + " for rewards that count tokens.")
    private @Nullable String model;

    @Mixin
    private ModelOptions choice = new ModelOptions();

    @Option(
            names = "--recipe",
            paramLabel = "FILE",
            description = "Recipe whose task and evaluators are used, instead of the run's.")
    private @Nullable Path recipe;

    @Mixin
    private DataOptions data = new DataOptions();

    @Mixin
    private TaskOptions task = new TaskOptions();

    @Option(
            names = RewardEvaluation.RANKED,
            paramLabel = "FILE",
            description = "Measures how well scores rank correct completions above incorrect ones. Reads JSON"
                    + " lines {\"scores\": […], \"right\": [0]}, or with --reward {\"prompt\","
                    + " \"completions\": […], \"right\": [0]}.")
    private @Nullable Path ranked;

    @Mixin
    private PrecisionOption precision = new PrecisionOption();

    @Mixin
    private SlotsOption slots = new SlotsOption();

    @Option(
            names = "--allow-warnings",
            paramLabel = "NAMES",
            description = "Names of warnings that do not stop the evaluation, separated by commas.")
    private @Nullable String allowed;

    @Spec
    private CommandSpec command;

    @Override
    public void run() {
        data.requireFitting(command.commandLine().getParseResult());
        requireTaskForItsOptions();
        try (LazySpark lazy = spark.lazily("evaluate")) {
            if (data.isGiven()) {
                System.out.print(data.evaluate(contenders(), task, lazy, spark.storage()));
            } else if (measuresReward()) {
                measureReward(lazy);
            } else if (task.isGiven()) {
                measureOnTask(source(), lazy);
            } else {
                measureByRecipe(source(), lazy);
            }
        }
    }

    private List<Contender> contenders() {
        List<String> sources = runs.size() > 1 && model == null ? runs : List.of(source());
        return sources.stream().map(this::contender).toList();
    }

    private Contender contender(String source) {
        InferenceModel read = precision.applyTo(choice.read(spark.storage(), source));
        if (read.limitsOfEpisodes().isPresent()) {
            throw RunException.input(
                    "Cannot evaluate %s with --data: it was trained in an environment (use --task and --environment)",
                    source);
        }
        read.model().hints().forEach(ModelOptions::printHint);
        TableModel opened = new TableModel(UUID.randomUUID().toString(), read, 0, slots.validated());
        SamplingSettings settings = task.greedy(read, opened.replyTokens());
        RowSampling draws = RowSampling.one(0).with(task.limitKind());
        return new Contender(
                "",
                source,
                opened,
                source,
                "",
                (loaded, table, input, output) -> loaded.answered(table, input, output, settings, draws));
    }

    private void measureByRecipe(String source, LazySpark lazy) {
        RunFolders folders = new RunFolders(spark.storage());
        Recipe read = judged(source, folders, recipe(source, folders, lazy));
        Model model = choice.readFor(read, spark.storage(), source);

        Optional<RunFolder> own = Optional.of(source)
                .filter(name -> recipe == null && folders.isRun(name))
                .map(folders::open);
        Optional<ModelLoss> loss = own.isPresent() ? lossOfRun(source, folders, read) : ModelLoss.of(read, model);
        if (read.evaluators().isEmpty() && loss.isEmpty()) {
            throw RunException.input(
                    "Missing value: evaluators (the recipe defines none, and no validation loss for this model; see validation.loss and task.held-out)");
        }
        Evaluation.Subject subject = new Evaluation.Subject(
                model, choice.checkpoint(), loss, Optional.of(new UnseenRows(List.of(source))::writeAsRecipe));
        Evaluation.Inputs inputs = Evaluation.Inputs.of(read, spark.storage(), snapshot(source, folders, read), own);
        // A run has reported on its own data when it began.
        Log log = inputs.data().isPresent() ? Evaluation.progress() : dataLog(read);
        SortedMap<String, Measurement> measured =
                Evaluation.run(lazy.context(), inputs, subject, log, StopSignal.never());
        if (measured.isEmpty() && read.evaluators().isEmpty()) {
            throw RunException.input("Cannot evaluate %s: no row is held out (set task.held-out)", source);
        }
        print(measured);
    }

    /** What would stop a run stops an evaluation too, since its score would be that of other prompts or rows. */
    private static Log dataLog(Recipe recipe) {
        return StrictWarnings.enforcing(
                new WarningsRecipe(false, recipe.warnings().allow()), System.err::println);
    }

    private void print(SortedMap<String, Measurement> measured) {
        System.out.print(task.json() ? Measurements.json(measured) : Measurements.table(measured));
    }

    private Optional<ModelLoss> lossOfRun(String source, RunFolders folders, Recipe read) {
        return ModelLoss.of(
                        read,
                        folders.storage(),
                        folders.open(source),
                        folders.modelFolder(source, choice.choice()).folder())
                .map(loss -> isAsStored(
                                source,
                                folders,
                                read,
                                it -> it.phases().stream()
                                        .map(PhaseRecipe::task)
                                        .toList())
                        ? loss
                        : loss.withoutSnapshot());
    }

    private boolean measuresReward() {
        return ranked != null || pluginMeasurement().isPresent();
    }

    private Optional<RewardMeasurement> pluginMeasurement() {
        return command.mixins().values().stream()
                .map(CommandSpec::userObject)
                .filter(RewardMeasurement.class::isInstance)
                .map(RewardMeasurement.class::cast)
                .filter(RewardMeasurement::isGiven)
                .findFirst();
    }

    private void measureReward(LazySpark lazy) {
        RewardEvaluation evaluation = new RewardEvaluation(
                command.commandLine().getParseResult(),
                task,
                new Seed(recipes.seed().orElse(0)),
                () -> Optional.ofNullable(model)
                        .map(source -> choice.read(spark.storage(), source).spec()),
                new TaskFiles(lazy),
                spark.resolutionContext(lazy));
        System.out.print(pluginMeasurement()
                .map(measurement -> measurement.measure(evaluation))
                .orElseGet(() -> evaluation.ranked(Set.of(), List.of())));
    }

    private Recipe judged(String source, RunFolders folders, Recipe read) {
        return recipe == null && folders.isRun(source)
                ? Evaluation.ofRun(
                        read,
                        new CheckpointStore(
                                folders.storage(), folders.open(source).checkpoints()))
                : read;
    }

    private void requireTaskForItsOptions() {
        if (task.environment().isSet() && (measuresReward() || !task.isGiven())) {
            throw RunException.input(
                    "Invalid --environment: it needs a model and --task (a run or a recipe is evaluated with its own"
                            + " environment; change that with --set environment=SPEC)");
        }
        if (task.hasSampler()
                && (measuresReward() || !task.isGiven() || task.environment().isGiven())) {
            throw RunException.input(
                    "Invalid --sampler: it needs a model and --task, without --environment (in a recipe, use an"
                            + " evaluator of type search)");
        }
    }

    private String source() {
        if (runs.size() > 1 && model == null) {
            throw RunException.input(
                    "Missing value: --data (several models are compared on rows that none has trained on; pass a file"
                            + " of such rows, as in --data test.jsonl)");
        }
        String source = runs.isEmpty() ? model : runs.get(0);
        if (source == null || (!runs.isEmpty() && model != null)) {
            throw RunException.input("Invalid command: evaluate takes a RUN|DIR or --model RUN|DIR (exactly one)");
        }
        return source;
    }

    private void measureOnTask(String source, LazySpark lazy) {
        if (recipe != null) {
            throw RunException.input("Invalid command: evaluate takes --recipe or --task (exactly one)");
        }
        InferenceModel opened = task.formatted(choice.read(spark.storage(), source));
        opened.requireLanguageModel();
        opened.model().hints().forEach(ModelOptions::printHint);
        RunFolders folders = new RunFolders(spark.storage());
        String path = folders.isRun(source)
                ? Storage.shown(folders.modelFolder(source, choice.choice()).folder())
                : source;
        RunResolutionContext context = spark.resolutionContext(lazy);
        Evaluation.Inputs inputs = new FlagRecipe(
                        task, path, opened, task.environment().read(spark, source, opened), context)
                .inputs(overrides());
        Model model = choice.readFor(inputs.recipe(), spark.storage(), source);
        Optional<UnseenRows.Choice> rows = context.hasDecided(".held-out")
                ? Optional.of(new UnseenRows(List.of(path))::writeToEvaluate)
                : Optional.empty();
        Evaluation.Subject subject = new Evaluation.Subject(model, 0, Optional.empty(), rows);
        SortedMap<String, Measurement> measured = new TreeMap<>();
        Evaluation.run(lazy.context(), inputs, subject, dataLog(inputs.recipe()), StopSignal.never())
                .forEach((name, value) -> measured.put(name.substring(FlagRecipe.EVALUATOR.length() + 1), value));
        print(measured);
    }

    /** Returns the run's dataset snapshot, if the recipe's task is the same as the run's. */
    private static Optional<org.apache.hadoop.fs.Path> snapshot(String source, RunFolders folders, Recipe recipe) {
        return Optional.of(source)
                .filter(run -> DerivedTask.source(recipe.task()) instanceof RowTask && folders.isRun(run))
                .filter(run -> isAsStored(run, folders, recipe, Recipe::task))
                .map(folders::data);
    }

    private static boolean isAsStored(String run, RunFolders folders, Recipe recipe, Function<Recipe, Object> part) {
        try {
            return part.apply(RecipeOptions.complete(run + "/recipe.yaml", folders.recipe(run), List.of()))
                    .equals(part.apply(recipe));
        } catch (RunException e) {
            // The stored recipe may name a class from a missing jar that this evaluation doesn't need.
            return false;
        }
    }

    private List<String> overrides() {
        List<String> overrides = new ArrayList<>(slots.after(precision.after(recipes.overrides())));
        // A run's recipe is not resolved again, so it would not notice that a length is now stated.
        if (task.statesLength() || overrides.stream().anyMatch(LENGTH.asPredicate())) {
            overrides.add(0, "validation.max-cut-reasoning=1");
        }
        if (allowed != null) {
            overrides.add(0, "warnings.allow=[%s]".formatted(allowed));
        }
        return overrides;
    }

    private Recipe recipe(String source, RunFolders folders, LazySpark lazy) {
        List<String> overrides = overrides();
        if (recipe == null) {
            return RecipeOptions.complete(source + "/recipe.yaml", folders.recipe(source), overrides);
        }
        TrainedFormat trained = choice.read(spark.storage(), source).format();
        RecipeText text = new RecipeText(recipe.toString(), TextFiles.read(recipe));
        Recipe read = RecipeOptions.read(
                text, overrides, spark.resolutionContext(lazy).evaluating(trained));
        return ThinkingChoice.keptIn(read, trained.prompts());
    }
}
