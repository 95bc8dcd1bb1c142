package org.waggle.driver.cli.hardware;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.Recipe;
import org.waggle.driver.bench.BenchRow;
import org.waggle.driver.bench.BenchWork;
import org.waggle.driver.bench.GenerationBench;
import org.waggle.driver.bench.ReduceBench;
import org.waggle.driver.bench.StageBench;
import org.waggle.driver.cli.option.ModelOptions;
import org.waggle.driver.cli.option.RecipeOptions;
import org.waggle.driver.cli.option.RecipeText;
import org.waggle.driver.cli.option.SparkOptions;
import org.waggle.driver.cli.option.Storages;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.stage.RunContext;
import org.waggle.driver.stage.StopSignal;
import org.waggle.driver.state.NodeModels;
import org.waggle.driver.state.Replication;
import org.waggle.driver.state.StateStorage;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.config.PlainLlama;
import org.waggle.executor.engine.runtime.Libtorch;
import org.waggle.executor.inference.InferenceModel;
import org.waggle.executor.inference.ModelLoader;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.ModelChoice;
import org.waggle.executor.natives.CudaDriver;
import org.waggle.executor.policy.DummyModel;
import org.waggle.executor.policy.OpenPolicy;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code waggle bench}: benchmarks the training stages against this machine's peak throughput. */
@Command(
        name = "bench",
        description = {
            "Benchmarks the training stages against this machine's peak throughput.",
            "The 'products' rows time only the matrix multiplications of a forward pass;",
            "'decoding' includes token sampling. Uses the lanes, shards and optimizer of",
            "recipes/bench-against-trl.yaml. Takes several minutes."
        },
        footer = {"", "Example: waggle bench --model path/to/SmolLM2-135M-Instruct"})
public final class BenchCommand implements Callable<Integer> {
    private static final String RECIPE = "bench-against-trl.yaml";

    /**
     * A recipe override that substitutes a randomly initialized model, so that the recipe's model folder need not
     * exist. The benchmark only reads the recipe's settings.
     */
    private static final String NO_FILES = "models={policy: {type: random-llama, alphabet: \"0123456789\"}}";

    private static final String NAME = "bench";
    private static final int EXECUTOR_MEBIBYTES = 8_192;

    @Mixin
    private SparkOptions spark = new SparkOptions();

    @Option(
            names = "--model",
            paramLabel = "DIR",
            description = "Model folder or Hub id (default: random weights in the shape of SmolLM2-135M).")
    private @Nullable String source;

    @Option(
            names = "--generation",
            description = "Only time generation for 32 prompts, from prefill to text, in float32.")
    private boolean generation;

    @Option(
            names = "--aggregation",
            description =
                    "Only time gradient aggregation: reduce and update with two state replicas and with the default, and the all-gather.")
    private boolean aggregation;

    @Override
    public Integer call() throws IOException {
        Recipe recipe = recipe(NO_FILES);
        Model model = source == null
                ? Model.of(DummyModel.of(PlainLlama.SMOL_LM2))
                : new ModelLoader(Storages.open())
                        .read(source, ModelChoice.NEWEST)
                        .plain()
                        .model()
                        .named("policy");
        new InferenceModel(model, Precision.FLOAT32, Map.of()).requireLanguageModel();
        model.hints().forEach(ModelOptions::printHint);
        if (generation) {
            generate(recipe, model, spark.gpu());
        } else if (!aggregation) {
            compute(recipe, model, spark.gpu());
        }
        if (aggregation || !generation) {
            reduce(recipe, model);
        }
        return 0;
    }

    private static void generate(Recipe recipe, Model model, OptionalInt gpu) {
        int threads = gpu.isPresent() ? 1 : Runtime.getRuntime().availableProcessors();
        try (OpenPolicy open =
                model.open(ComputeSettings.of(recipe.engine(), gpu).with(threads, Precision.FLOAT32))) {
            new GenerationBench(open).run().forEach(BenchCommand::print);
        }
    }

    /**
     * Benchmarks every precision, on the GPU if there is one. On the CPU it runs one lane with all cores, and then the
     * recipe's lanes sharing them.
     */
    private static void compute(Recipe recipe, Model model, OptionalInt gpu) {
        if (gpu.isPresent()) {
            System.out.println(CudaDriver.gpus().get(gpu.getAsInt()).describe());
            for (Precision precision : Precision.values()) {
                compute(
                        recipe,
                        model,
                        1,
                        ComputeSettings.of(recipe.engine(), gpu).with(1, precision));
            }
            return;
        }
        int processors = Runtime.getRuntime().availableProcessors();
        int lanes = recipe.engine().lanes();
        ComputeSettings settings = ComputeSettings.of(recipe.engine(), OptionalInt.empty());
        for (Precision precision : Precision.values()) {
            if (precision == Precision.BFLOAT16 && !Libtorch.loaded().bfloat16()) {
                System.out.println("bfloat16: not supported by this CPU, which falls back to float32");
                continue;
            }
            compute(recipe, model, 1, settings.with(processors, precision));
            compute(recipe, model, lanes, settings.with(Math.max(1, processors / lanes), precision));
        }
    }

    private static void compute(Recipe recipe, Model model, int lanes, ComputeSettings settings) {
        try (OpenPolicy open = model.open(settings)) {
            new StageBench(open, settings, lanes, BenchWork.of(recipe)).run(BenchCommand::print);
        }
    }

    /** Benchmarks aggregation on the user's Spark master, or else in this JVM and then with one executor per lane. */
    private void reduce(Recipe recipe, Model model) throws IOException {
        if (spark.isChosen()) {
            reduce(recipe, model, () -> spark.open(NAME));
            return;
        }
        int lanes = recipe.engine().lanes();
        reduce(recipe, model, () -> spark.open(NAME, "local[%d]".formatted(lanes), Map.of()));
        String executors = "local-cluster[%d,1,%d]".formatted(lanes, EXECUTOR_MEBIBYTES);
        Map<String, String> memory = Map.of("spark.executor.memory", EXECUTOR_MEBIBYTES + "m");
        reduce(recipe, model, () -> spark.open(NAME, executors, memory));
    }

    private void reduce(Recipe recipe, Model model, Supplier<JavaSparkContext> session) throws IOException {
        boolean isBorrowed = SparkSessions.running().isPresent();
        try (JavaSparkContext context = session.get()) {
            String where = "%d lanes, %s".formatted(recipe.engine().lanes(), context.master());
            if (!context.isLocal()) {
                print(bench(context, recipe(NO_FILES, "engine.state-replicas=2"), model)
                        .reduceAndUpdate()
                        .row("reduce + update, " + where + ", state-replicas: 2"));
            }
            print(bench(context, recipe, model).reduceAndUpdate().row("reduce + update, " + where));
            print(bench(context, recipe, model).allGather().row("all-gather, " + where));
            if (!isBorrowed) {
                LocalCluster.closeQuietly(context);
            }
        }
    }

    private static ReduceBench bench(JavaSparkContext context, Recipe recipe, Model model) {
        RunContext run = new RunContext(
                context,
                recipe,
                UUID.randomUUID().toString(),
                Transfers.broadcast(context, new NodeModels(List.of(model.spec()), List.of(model.base()))),
                StopSignal.never(),
                StateStorage.inMemory(context, recipe.engine().gradientTransport()));
        run.replication().choose(Replication.ASSUMED_UPDATE_SECONDS, context.defaultParallelism());
        return new ReduceBench(run, recipe.phases().get(0).optimizer());
    }

    private Recipe recipe(String... overrides) throws IOException {
        return RecipeOptions.read(new RecipeText(RECIPE, resource()), List.of(overrides), spark.resolutionContext());
    }

    private static String resource() throws IOException {
        try (InputStream in = BenchRow.class.getResourceAsStream(RECIPE)) {
            return new String(Objects.requireNonNull(in, RECIPE).readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private static void print(BenchRow row) {
        System.out.println(row.text());
    }
}
