package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.SparkContext;
import org.apache.spark.scheduler.SparkListener;
import org.apache.spark.scheduler.SparkListenerStageSubmitted;
import org.apache.spark.scheduler.SparkListenerTaskEnd;
import org.waggle.integration.component.TalliedReward;

/**
 * A finished run of {@code wide.yaml}, with counts of what its tasks did.
 *
 * @param calls the calls of its reward
 */
record WideRun(RunFiles files, List<TalliedReward.Call> calls, BusyTasks busy) {
    private static final List<String> SAMPLE_COLUMNS = List.of("group_id", "sample", "round", "completion", "reward");

    /** Counts the tasks of each stage that wrote or read any shuffle data. */
    static final class BusyTasks extends SparkListener {
        private final Map<Integer, String> names = new ConcurrentHashMap<>();
        private final Map<Integer, Integer> writers = new ConcurrentSkipListMap<>();
        private final Map<Integer, Integer> readers = new ConcurrentSkipListMap<>();

        @Override
        public void onStageSubmitted(SparkListenerStageSubmitted event) {
            names.put(event.stageInfo().stageId(), event.stageInfo().name());
        }

        @Override
        public void onTaskEnd(SparkListenerTaskEnd event) {
            if (event.taskMetrics().shuffleWriteMetrics().recordsWritten() > 0) {
                writers.merge(event.stageId(), 1, Integer::sum);
            }
            if (event.taskMetrics().shuffleReadMetrics().recordsRead() > 0) {
                readers.merge(event.stageId(), 1, Integer::sum);
            }
        }

        /** Returns the number of tasks that wrote, for each stage of step 1 that has this name and any such task. */
        List<Integer> writers(String stage) {
            return of(writers, stage);
        }

        List<Integer> readers(String stage) {
            return of(readers, stage);
        }

        private List<Integer> of(Map<Integer, Integer> counts, String stage) {
            return counts.entrySet().stream()
                    .filter(entry -> ("step 1 · " + stage).equals(names.get(entry.getKey())))
                    .map(Map.Entry::getValue)
                    .toList();
        }
    }

    /** Trains a phase, given as the keys of a YAML flow mapping, in a new subfolder and on the shared session. */
    static WideRun train(Path parent, String phase, List<String> settings) throws Exception {
        Path folder = Files.createTempDirectory(parent, "run");
        Path run = folder.resolve("run");
        List<String> command = new ArrayList<>(
                List.of("train", Waggle.recipe(folder, "wide.yaml", "PHASE", phase), "--run", run.toString()));
        settings.forEach(setting -> command.add("--set=" + setting));
        SparkContext spark = SharedSpark.session().sparkContext();
        BusyTasks busy = new BusyTasks();
        spark.addSparkListener(busy);
        try {
            Waggle.Outcome outcome = Waggle.spark(SharedSpark.MASTER, command.toArray(String[]::new));
            List<TalliedReward.Call> calls = TalliedReward.drain();
            assertThat(outcome.code()).as(outcome.err()).isZero();
            spark.listenerBus().waitUntilEmpty(300_000);
            return new WideRun(new RunFiles(run), calls, busy);
        } finally {
            spark.removeSparkListener(busy);
        }
    }

    /** Returns the calls of the reward in each stage of the jobs whose description contains a text. */
    List<List<TalliedReward.Call>> stages(String job) {
        return List.copyOf(calls.stream()
                .filter(call -> call.job().contains(job))
                .collect(Collectors.groupingBy(TalliedReward.Call::stage, TreeMap::new, Collectors.toList()))
                .values());
    }

    /** Returns the identity, text and reward of each stored sample. */
    List<String> samples() throws IOException {
        if (!Files.exists(files.root().resolve("rollouts"))) {
            return List.of();
        }
        return files.rollouts().stream()
                .map(row -> row.lines()
                        .filter(line -> SAMPLE_COLUMNS.contains(line.split(":", 2)[0]))
                        .collect(Collectors.joining(", ")))
                .sorted()
                .toList();
    }

    /**
     * Asserts that this run sampled and trained on the same as another, with the same metrics and update up to
     * rounding.
     *
     * @param initial a run whose weights did not move
     */
    void assertSameAs(WideRun expected, WideRun initial) throws IOException {
        assertThat(samples()).doesNotHaveDuplicates().isEqualTo(expected.samples());
        assertThat(files.ledger()).isEqualTo(expected.files.ledger());
        SortedMap<String, Double> metrics = metrics();
        assertThat(metrics.keySet())
                .contains("loss", "grad_norm")
                .isEqualTo(expected.metrics().keySet());
        expected.metrics()
                .forEach((name, value) ->
                        assertThat(metrics.get(name)).as(name).isCloseTo(value, within(1e-5 + 1e-5 * Math.abs(value))));
        double update = distance(expected.weights(), initial.weights());
        assertThat(update).as("the update's norm").isGreaterThan(0.01);
        assertThat(distance(weights(), expected.weights()) / update)
                .as("the update's relative error")
                .isLessThan(1e-4);
    }

    private SortedMap<String, Double> metrics() {
        SortedMap<String, Double> numbers = new TreeMap<>(files.metrics().get(0).numbers());
        // The bytes of an exchange include a header for each task that sends.
        numbers.keySet()
                .removeIf(name -> name.matches("(time|memory|driver)/.*|tokens_per_second|.*exchange/bytes_per_group"));
        return numbers;
    }

    /** Returns the weights of all nodes after the step. */
    double[] weights() throws IOException {
        List<float[]> parts = new ArrayList<>();
        try (Stream<Path> all = Files.walk(files.checkpoint(1))) {
            for (Path file : all.filter(path -> path.endsWith("model.safetensors"))
                    .sorted()
                    .toList()) {
                parts.add(RunFiles.floats(file));
            }
        }
        return parts.stream()
                .flatMapToDouble(part -> IntStream.range(0, part.length).mapToDouble(i -> part[i]))
                .toArray();
    }

    private static double distance(double[] one, double[] other) {
        assertThat(one).hasSameSizeAs(other);
        return Math.sqrt(IntStream.range(0, one.length)
                .mapToDouble(i -> (one[i] - other[i]) * (one[i] - other[i]))
                .sum());
    }
}
