package org.waggle.driver.run.evaluation;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.slf4j.LoggerFactory;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.RolloutsRecipe;
import org.waggle.common.spi.Evaluator;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.driver.dataset.Datasets;
import org.waggle.driver.dataset.TemporaryData;
import org.waggle.driver.dataset.snapshot.UnseenRows;
import org.waggle.driver.dataset.tables.TableSnapshots;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.run.input.StoredCode;
import org.waggle.driver.run.input.StoredPaths;
import org.waggle.driver.run.memory.PlacedRun;
import org.waggle.driver.run.memory.estimate.RunMemory;
import org.waggle.driver.run.memory.inference.InferencePlan;
import org.waggle.driver.run.memory.inference.ScoringRoom;
import org.waggle.driver.run.memory.inference.SharedGpu;
import org.waggle.driver.run.session.Handover;
import org.waggle.driver.run.session.RunPart;
import org.waggle.driver.run.session.Session;
import org.waggle.driver.spark.GpuSize;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.StateStorages;
import org.waggle.driver.spark.files.ClusterResources;
import org.waggle.driver.spark.files.DriverFiles;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.train.context.RunCode;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.driver.train.plan.Lengths;
import org.waggle.driver.train.stage.heldout.EvaluationStage;
import org.waggle.driver.train.stage.heldout.Measurement;
import org.waggle.executor.call.python.PythonCode;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.Models;
import org.waggle.executor.model.policy.ModelSpec;

/** Measures a model with the evaluators and the validation loss of a recipe, through the same stages as training. */
public final class Evaluation {
    private Evaluation() {}

    /** Returns where an evaluation shows its progress. It has no console, and its result may go to standard output. */
    public static Log progress() {
        Log logged = LoggerFactory.getLogger(Evaluation.class)::info;
        return logged.progressOnly();
    }

    /**
     * Returns a run's recipe with its rewards bound to the reward models and LLM judges that the run trained.
     * Evaluators that need a model not yet trained are omitted.
     *
     * @param store the run's checkpoints
     */
    public static Recipe ofRun(Recipe recipe, CheckpointStore store) {
        Recipe resolved = Lengths.of(store).resolve(recipe);
        List<RunPart> parts = RunPart.of(resolved, new Handover(resolved, store)::folder);
        return parts.get(parts.size() - 1).measured(resolved);
    }

    /**
     * A recipe to evaluate with, and what it reads.
     *
     * @param code its Python code, keyed by the file name in the recipe
     * @param data a run's dataset folder for the recipe's task; if it has no snapshot, the task's files are read
     * @param run a run whose stored tables are preferred
     * @param view changes the recipe's task once its data are open
     */
    public record Inputs(
            Recipe recipe,
            Map<String, PythonCode> code,
            Optional<Path> data,
            Optional<RunFolder> run,
            UnaryOperator<Task> view) {
        /** Creates inputs whose task is evaluated as it is. */
        public Inputs(Recipe recipe, Map<String, PythonCode> code, Optional<Path> data, Optional<RunFolder> run) {
            this(recipe, code, data, run, task -> task);
        }

        /** Returns these inputs with another view of the task. */
        public Inputs through(UnaryOperator<Task> other) {
            return new Inputs(recipe, code, data, run, other);
        }

        /** Returns the inputs of a recipe that reads the user's files. */
        public static Inputs of(Recipe recipe) {
            return new Inputs(recipe, StoredCode.originals(recipe), Optional.empty(), Optional.empty());
        }

        /** Returns the inputs of a recipe. If it is that of {@code run}, it uses the run's code and paths. */
        public static Inputs of(Recipe recipe, Storage storage, Optional<Path> data, Optional<RunFolder> run) {
            return run.map(folder -> new Inputs(
                            new StoredPaths(storage, folder).resolve(recipe),
                            new StoredCode(storage, folder).read(recipe),
                            data,
                            run))
                    .orElseGet(() -> new Inputs(recipe, StoredCode.originals(recipe), data, run));
        }
    }

    /**
     * The model to evaluate.
     *
     * @param step seeds the sampling; a checkpoint's step reproduces the run's evaluation at that step
     * @param loss the validation loss to compute in addition to the evaluators
     * @param rows chooses the rows of the recipe's task and of the loss's phase, unless a run's snapshot is used
     */
    public record Subject(Model model, int step, Optional<ModelLoss> loss, Optional<UnseenRows.Choice> rows) {
        /** Creates a subject that is evaluated on the task's held-out split. */
        public Subject(Model model, int step, Optional<ModelLoss> loss) {
            this(model, step, loss, Optional.empty());
        }
    }

    /**
     * Evaluates a model and returns the measurements, keyed by {@code EVALUATOR/METRIC}. Adds validation metrics if the
     * subject has a loss.
     *
     * @param log receives the counts of the rows that were kept and dropped, and warnings about them
     */
    public static SortedMap<String, Measurement> run(
            JavaSparkContext spark, Inputs inputs, Subject subject, Log log, StopSignal stop) {
        Model model = subject.model();
        Storage storage = HadoopSettings.storage(spark);
        Optional<RunFolder> run = inputs.run();
        Recipe recipe =
                prepared(new ClusterResources(spark, inputs.code()), offloaded(spark, inputs.recipe(), storage), model);
        try (TemporaryData temporary = new TemporaryData(spark);
                Session session = Session.open(
                                spark,
                                withData(spark, recipe, inputs, subject, temporary.folder(), log),
                                List.of(model.named("policy")),
                                stop,
                                StateStorages.inMemory(
                                        spark,
                                        recipe.engine(),
                                        recipe.allNodes().size()),
                                new RunCode(spark, recipe, inputs.code()))
                        .forEvaluation(run.orElseGet(() -> new RunFolder(temporary.folder())))) {
            return measure(session, subject, new Path(temporary.folder(), "phase"));
        }
    }

    /** Returns the recipe with its tables and its task reading from snapshots. */
    private static Recipe withData(
            JavaSparkContext spark, Recipe recipe, Inputs inputs, Subject subject, Path scratch, Log log) {
        Recipe bound = new TableSnapshots(
                        spark, new Path(scratch, "tables"), inputs.run().map(RunFolder::tables), log)
                .bind(recipe);
        ModelSpec model = subject.model().spec();
        Path own = new Path(scratch, "task");
        Optional<Path> stored = inputs.data()
                .filter(data -> Datasets.areAt(HadoopSettings.storage(spark), data))
                .map(new DriverFiles(spark)::readable);
        if (stored.isEmpty()) {
            subject.rows()
                    .ifPresent(rows -> Datasets.snapshot(spark, bound.task(), model, RequiredColumns.of(bound))
                            .ifPresent(snapshot -> Datasets.unseen(snapshot, own, rows, log)));
        }
        Recipe opened = Datasets.opened(spark, bound, model, stored.orElse(own), log);
        return opened.withTask(inputs.view().apply(opened.task()));
    }

    private static SortedMap<String, Measurement> measure(Session session, Subject subject, Path scratch) {
        RunContext context = session.context();
        Supplier<List<Model>> initial =
                () -> List.of(initial(context.recipe(), subject.model().spec().name(), session.storage()));
        Policies policies =
                session.initial().forEvaluation(List.of(subject.model().weights()));
        try {
            InferencePlan plan = plan(context, subject.model().spec(), session.storage());
            EvaluationStage stage = new EvaluationStage(
                    context,
                    initial,
                    plan.slotsUpTo(context.engine().slots()),
                    context.recipe().validation().maxCutReasoning());
            SortedMap<String, Measurement> measured = ScoringRoom.inJobs(
                            context.spark(), plan.scoringBytes(), () -> stage.run(subject.step(), policies))
                    .get(0);
            subject.loss()
                    .ifPresent(
                            loss -> measured.putAll(loss.measure(session, policies, initial, subject.rows(), scratch)));
            return measured;
        } finally {
            session.update().release(policies);
        }
    }

    /** Plans for the executors' GPUs, which may be smaller than those that the recipe was resolved for. */
    private static InferencePlan plan(RunContext context, ModelSpec model, Storage storage) {
        Recipe recipe = context.recipe();
        boolean usesInitial = recipe.evaluators().values().stream().anyMatch(Evaluator::usesInitialModel);
        InferencePlan plan = InferencePlan.of(
                usesInitial ? List.of(model, model) : List.of(model),
                recipe.engine().precision(),
                SharedGpu.ofExecutors(context.spark(), recipe.engine().rolloutLanes()));
        Object rewards = recipe.evaluators().isEmpty() ? List.of() : recipe.rewards();
        return RunMemory.searchesWithRewards(recipe)
                ? plan.guidedBy(rewards, storage)
                : plan.scoredBy(rewards, storage);
    }

    /**
     * Resolves {@code engine.offload} for a vLLM recipe, so that a model whose base does not fit the GPU is evaluated
     * on the servers, as in training.
     */
    private static Recipe offloaded(JavaSparkContext spark, Recipe recipe, Storage storage) {
        return recipe.rollouts() instanceof RolloutsRecipe.Vllm && GpuSize.fromSettings(spark.getConf()) > 0
                ? PlacedRun.on(spark, RunMemory.of(recipe, storage)).recipe()
                : recipe;
    }

    private static Recipe prepared(ClusterResources resources, Recipe recipe, Model model) {
        resources.prepareWeights(model);
        return resources.prepare(
                recipe,
                declared ->
                        declared.key().matches("(task|environment|rewards|evaluators|phases\\..*\\.reference)\\..*"));
    }

    /** Returns the initial model of the node with that name, else of the first node. */
    private static Model initial(Recipe recipe, String node, Storage storage) {
        List<Model> models = Models.ofNodes(recipe, storage);
        return models.stream()
                .filter(model -> model.spec().name().equals(node))
                .findFirst()
                .orElse(models.get(0));
    }
}
