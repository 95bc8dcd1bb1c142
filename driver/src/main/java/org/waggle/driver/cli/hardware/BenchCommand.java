package org.waggle.driver.cli.hardware;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.spark.api.java.JavaSparkContext;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Precision;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Names;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.JarText;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.bench.BenchRow;
import org.waggle.driver.cli.bench.BenchWork;
import org.waggle.driver.cli.bench.DecodingBench;
import org.waggle.driver.cli.bench.DeviceReport;
import org.waggle.driver.cli.bench.GenerationBench;
import org.waggle.driver.cli.bench.ReduceBench;
import org.waggle.driver.cli.bench.StageBench;
import org.waggle.driver.cli.option.ModelOptions;
import org.waggle.driver.cli.option.RecipeOptions;
import org.waggle.driver.cli.option.RecipeText;
import org.waggle.driver.cli.option.SparkOptions;
import org.waggle.driver.cli.option.Storages;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.StateStorages;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.state.NodeModels;
import org.waggle.driver.spark.state.Replication;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.runtime.CudaErrors;
import org.waggle.executor.engine.runtime.Libtorch;
import org.waggle.executor.host.natives.CudaDriver;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.ModelChoice;
import org.waggle.executor.model.architecture.PlainLlama;
import org.waggle.executor.model.policy.DummyModel;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.selftest.ModelOutcome;
import org.waggle.executor.model.selftest.SelfTest;
import org.waggle.executor.rollout.inference.InferenceModel;
import org.waggle.executor.rollout.inference.ModelLoader;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code waggle bench}: benchmarks the training stages against this machine's peak throughput. */
@Command(
        name = "bench",
        description = {
            "Benchmarks the training stages against this machine's peak throughput.",
            "The 'products' rows time only the matrix multiplications of a forward pass;",
            "'decoding' includes token sampling. Uses the lanes, shards and optimizer of",
            "recipes/bench-against-trl.yaml. Takes several minutes."
        },
        footer = {
            "",
            "Examples:",
            "  waggle bench --model path/to/SmolLM2-135M-Instruct",
            "  waggle bench --report gpu-report.json"
        })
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
            names = "--decoding",
            description = "Only time decoding steps for batches of 1 to 32 sequences, with bfloat16 weights.")
    private boolean decoding;

    @Option(
            names = "--aggregation",
            description =
                    "Only time gradient aggregation: the all-gather, and reduce and update, with the default and with two state replicas.")
    private boolean aggregation;

    @Option(
            names = "--report",
            paramLabel = "FILE",
            description = "Also runs the self-test, skips aggregation, and writes the results as JSON to send with a"
                    + " bug report. Exits with 4 if anything fails.")
    private @Nullable String report;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        boolean isWhole = !generation && !decoding && !aggregation;
        if (report != null && (!isWhole || !spark.isLocal())) {
            throw RunException.input("Invalid --report: it measures this machine's device"
                    + " (omit --generation, --decoding, --aggregation and --master)");
        }
        Recipe recipe = recipe(NO_FILES);
        Model model = source == null
                ? Model.of(DummyModel.of(PlainLlama.SMOL_LM2))
                : new ModelLoader(Storages.open())
                        .read(source, ModelChoice.NEWEST)
                        .plain()
                        .model()
                        .named("policy");
        new InferenceModel(model, Precision.FLOAT32, Map.of(), Map.of(), "", null, false, "").requireLanguageModel();
        model.hints().forEach(ModelOptions::printHint);
        if (report != null) {
            return report(recipe, model, report);
        }
        if (generation) {
            onOneLane(
                    recipe,
                    model,
                    Precision.FLOAT32,
                    open -> new GenerationBench(open).run().forEach(BenchCommand::print));
        }
        if (decoding) {
            onOneLane(recipe, model, Precision.BFLOAT16, open -> new DecodingBench(open).run(BenchCommand::print));
        }
        if (isWhole) {
            compute(recipe, model, spark.gpu());
        }
        if (isWhole || aggregation) {
            reduce(recipe, model);
        }
        return 0;
    }

    /** Runs a benchmark on the GPU if there is one, or else on all cores. */
    private void onOneLane(Recipe recipe, Model model, Precision precision, Consumer<OpenPolicy> benchmark) {
        OptionalInt gpu = spark.gpu();
        int threads = gpu.isPresent() ? 1 : Runtime.getRuntime().availableProcessors();
        try (OpenPolicy open =
                model.open(ComputeSettings.of(recipe.engine(), gpu).with(threads, precision))) {
            benchmark.accept(open);
        }
    }

    /** Tests and times the device. The file is rewritten after each part, so a crash in native code leaves a report. */
    private int report(Recipe recipe, Model model, String file) {
        OptionalInt gpu = spark.gpu();
        DeviceReport results =
                new DeviceReport(spec.root().version()[0], gpu, model.spec().parameters());
        Storage storage = spark.storage();
        Runnable save = () -> storage.replace(storage.qualified(file), results.json());
        save.run();
        printDevice(gpu);
        for (Precision precision : Precision.values()) {
            SelfTest test = SelfTest.on(gpu, precision);
            System.out.printf(
                    "%s self-test: %s%s%n",
                    Names.of(precision), test.summary(), test.passed() ? "" : " (" + test.remedy() + ")");
            results.add(precision, test, ModelOutcome.on(gpu, precision));
            save.run();
        }
        for (Precision precision : Precision.values()) {
            try {
                compute(recipe, model, gpu, precision, row -> {
                    print(row);
                    results.add(row);
                });
            } catch (RuntimeException e) {
                String failure = "%s timings: %s".formatted(Names.of(precision), CudaErrors.reason(e));
                System.out.println(failure);
                results.fail(failure);
            }
            save.run();
        }
        System.out.println("Wrote " + file);
        return results.passed() ? 0 : FailureKind.RESOURCE.exitCode();
    }

    private static void printDevice(OptionalInt gpu) {
        gpu.ifPresent(index -> System.out.println(CudaDriver.gpus().get(index).describe()));
    }

    private static void compute(Recipe recipe, Model model, OptionalInt gpu) {
        printDevice(gpu);
        for (Precision precision : Precision.values()) {
            compute(recipe, model, gpu, precision, BenchCommand::print);
        }
    }

    /**
     * Benchmarks one precision, on the GPU if there is one. On the CPU it runs one lane with all cores, and then the
     * recipe's lanes sharing them.
     */
    private static void compute(
            Recipe recipe, Model model, OptionalInt gpu, Precision precision, Consumer<BenchRow> rows) {
        ComputeSettings settings = ComputeSettings.of(recipe.engine(), gpu);
        if (gpu.isPresent()) {
            compute(recipe, model, 1, settings.with(1, precision), rows);
            return;
        }
        if (precision == Precision.BFLOAT16 && !Libtorch.loaded().bfloat16()) {
            System.out.println("bfloat16: not supported by this CPU, which falls back to float32");
            return;
        }
        int processors = Runtime.getRuntime().availableProcessors();
        int lanes = recipe.engine().lanes();
        compute(recipe, model, 1, settings.with(processors, precision), rows);
        compute(recipe, model, lanes, settings.with(Math.max(1, processors / lanes), precision), rows);
    }

    private static void compute(
            Recipe recipe, Model model, int lanes, ComputeSettings settings, Consumer<BenchRow> rows) {
        try (OpenPolicy open = model.open(settings)) {
            new StageBench(open, settings, lanes, BenchWork.of(recipe)).run(rows);
        }
    }

    /** Benchmarks aggregation on the user's Spark master, or else in this JVM and then with one executor per lane. */
    private void reduce(Recipe recipe, Model model) {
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

    private void reduce(Recipe recipe, Model model, Supplier<JavaSparkContext> session) {
        boolean isBorrowed = SparkSessions.running().isPresent();
        try (JavaSparkContext context = session.get()) {
            String where = "%d lanes, %s".formatted(recipe.engine().lanes(), context.master());
            bench(context, recipe, model).run().rows(where).forEach(BenchCommand::print);
            if (!context.isLocal()) {
                bench(context, recipe(NO_FILES, "engine.state-replicas=2"), model)
                        .run()
                        .rows(where + ", state-replicas: 2")
                        .forEach(BenchCommand::print);
            }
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
                StateStorages.inMemory(context, recipe.engine(), 1));
        run.replication().choose(Replication.ASSUMED_UPDATE_SECONDS, context.defaultParallelism());
        return new ReduceBench(run, recipe.phases().get(0).optimizer());
    }

    private Recipe recipe(String... overrides) {
        return RecipeOptions.read(
                new RecipeText(RECIPE, JarText.of(BenchRow.class, RECIPE)),
                List.of(overrides),
                spark.resolutionContext());
    }

    private static void print(BenchRow row) {
        System.out.println(row.text());
    }
}
