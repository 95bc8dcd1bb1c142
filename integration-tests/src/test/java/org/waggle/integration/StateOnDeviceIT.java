package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.state.NodeModels;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.spark.state.StateStorage;
import org.waggle.driver.spark.state.WeightShard;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.driver.train.loop.Journal;
import org.waggle.driver.train.loop.Learner;
import org.waggle.driver.train.loop.Phases;
import org.waggle.driver.train.loop.TrainingLoop;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.driver.train.phase.PhaseTasks;
import org.waggle.driver.train.plan.ComponentStates;
import org.waggle.driver.train.plan.Experience;
import org.waggle.driver.train.plan.Schedule;
import org.waggle.driver.train.plan.Step;
import org.waggle.driver.train.rollout.Exchange;
import org.waggle.driver.train.stage.CheckpointStage;
import org.waggle.driver.train.stage.InitialStage;
import org.waggle.driver.train.stage.SampleStore;
import org.waggle.driver.train.stage.UpdateStage;
import org.waggle.executor.BuiltinPlugin;
import org.waggle.executor.engine.DeviceShard;
import org.waggle.executor.engine.DeviceValues;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.Models;
import org.waggle.executor.model.policy.PolicyCache;

/** Runs that hold their state as on a GPU, with a processor for it, have the bytes of those that hold it in arrays. */
@Tag("slow")
class StateOnDeviceIT {
    private static final StateStorage IN_ARRAYS = new StateStorage.InOneProcess(0, 0);

    @TempDir
    private static Path folder;

    private static StateStorage onDevice() {
        return new StateStorage.OnDevice(new DeviceShard.Place(DeviceValues.newOwner(), -1, 1));
    }

    private static Recipe recipe(String yaml, String... overrides) throws IOException {
        return new RecipeReader(ComponentRegistry.of(new BuiltinPlugin(), new PhasePlugin()))
                .read("test.yaml", Files.readString(Path.of(yaml)), List.of(overrides));
    }

    /** Saves after every step. */
    private record Saving(CheckpointStage checkpoints, Path to, Map<Integer, Policies> saved, boolean isOnDevice)
            implements Journal {
        @Override
        public void begin(Step step) {}

        @Override
        public void learned(Learner.Learned learned) {
            assertThat(learned.policies()
                            .weights()
                            .map(WeightShard.OnDevice.class::isInstance)
                            .collect())
                    .containsOnly(isOnDevice);
        }

        @Override
        public void end(Step step, Experience experience, Policies policies) {
            checkpoints.save(checkpoint(to, step.number()), policies);
            saved.put(step.number(), policies);
        }
    }

    private static org.apache.hadoop.fs.Path checkpoint(Path run, int step) {
        return new org.apache.hadoop.fs.Path(run.resolve("step-" + step).toUri());
    }

    /** Goes on after a step with what was saved of it; after 0 from the beginning. */
    private static void train(
            JavaSparkContext spark,
            Recipe recipe,
            StateStorage stateStorage,
            Path to,
            int after,
            Map<Integer, Policies> saved) {
        Storage storage = new Storage(spark.hadoopConfiguration());
        List<Model> models = Models.ofNodes(recipe, storage);
        NodeModels nodes = new NodeModels(
                models.stream().map(Model::spec).toList(),
                models.stream().map(Model::base).toList());
        RunContext context = new RunContext(
                spark, recipe, to + "/" + after, Transfers.broadcast(spark, nodes), StopSignal.never(), stateStorage);
        UpdateStage update = new UpdateStage(context);
        InitialStage initial = new InitialStage(context, update);
        CheckpointStage checkpoints = new CheckpointStage(context, update, initial, storage);
        Policies first = after == 0
                ? initial.fresh(models.stream().map(Model::weights).toList())
                : restored(checkpoints, checkpoint(to, after), Objects.requireNonNull(saved.get(after)));
        RunFolder run = new RunFolder(new org.apache.hadoop.fs.Path(to.toUri()));
        Schedule schedule = new Schedule(recipe);
        try (Exchange exchange = Exchange.of(context, new Exchange.Run(run, after, List::of, told -> {}))) {
            SampleStore samples = new SampleStore(context, run.rollouts(), storage);
            new TrainingLoop(
                            new Phases(
                                    context,
                                    new PhaseTasks(
                                            context, context.recipe(), run, UnaryOperator.identity(), told -> {}),
                                    initial,
                                    update,
                                    samples,
                                    exchange,
                                    ComponentStates.NONE),
                            new Learner(context, update),
                            new Saving(checkpoints, to, saved, stateStorage instanceof StateStorage.OnDevice))
                    .run(first, schedule.between(after, schedule.size()));
        }
        PolicyCache.shared().forget(context.run());
        stateStorage.free();
    }

    private static Policies restored(CheckpointStage checkpoints, org.apache.hadoop.fs.Path from, Policies saved) {
        Policies loaded = checkpoints.load(from, saved.version(), saved.momentUpdates());
        return saved.reference().isPresent() ? checkpoints.withReference(from, loaded) : loaded;
    }

    /** The files of all checkpoints, by their names. */
    private static SortedMap<String, byte[]> files(Path run) throws IOException {
        SortedMap<String, byte[]> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(run)) {
            for (Path file :
                    all.filter(it -> it.toString().endsWith(".safetensors")).toList()) {
                files.put(run.relativize(file).toString(), Files.readAllBytes(file));
            }
        }
        return files;
    }

    private static void assertSame(Path run, SortedMap<String, byte[]> expected) throws IOException {
        SortedMap<String, byte[]> files = files(run);
        assertThat(files.keySet()).isEqualTo(expected.keySet());
        files.forEach((name, bytes) -> assertThat(bytes).as(name).isEqualTo(expected.get(name)));
    }

    /** Two whole runs, and one that goes on from a checkpoint in the middle. */
    private static void compare(String name, Recipe recipe, int resumeAfter) throws IOException {
        Path arrays = folder.resolve(name);
        Path device = folder.resolve(name + "-on-device");
        Map<Integer, Policies> saved = new HashMap<>();
        try (JavaSparkContext spark = SparkSessions.open("test", "local[2]", Map.of("spark.ui.enabled", "false"))) {
            train(spark, recipe, IN_ARRAYS, arrays, 0, new HashMap<>());
            SortedMap<String, byte[]> expected = files(arrays);
            assertThat(expected).hasSizeGreaterThanOrEqualTo(3 * recipe.totalSteps());

            train(spark, recipe, onDevice(), device, 0, saved);
            assertSame(device, expected);

            for (String file : expected.keySet()) {
                if (Integer.parseInt(file.replaceAll("^step-|/.*", "")) > resumeAfter) {
                    Files.write(device.resolve(file), new byte[0]);
                }
            }
            train(spark, recipe, onDevice(), device, resumeAfter, saved);
            assertSame(device, expected);
        }
    }

    @Test
    void twoPhasesInFloat32() throws IOException {
        compare("float32", recipe(Waggle.tiny(folder)), 5);
    }

    @Test
    void anAdapterOfABfloat16ModelWithAReference() throws IOException {
        RunFiles base = TinyRun.copyTo(folder.resolve("base"));
        String recipe = Waggle.recipe(
                folder,
                "tiny-lora.yaml",
                "BASE",
                base.checkpoint(7).resolve("policy").toString());
        compare("adapter", recipe(recipe, "engine.precision=bfloat16"), 4);
    }

    @Test
    void twoPhasesInBfloat16() throws IOException {
        compare("bfloat16", recipe(Waggle.tiny(folder), "engine.precision=bfloat16"), 2);
    }
}
