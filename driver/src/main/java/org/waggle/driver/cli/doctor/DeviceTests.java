package org.waggle.driver.cli.doctor;

import java.io.Serializable;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.apache.spark.SparkEnv;
import org.apache.spark.SparkException;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.data.Precision;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Names;
import org.waggle.driver.spark.EveryExecutor;
import org.waggle.driver.spark.EveryExecutor.Answer;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.executor.engine.runtime.CudaErrors;
import org.waggle.executor.engine.runtime.Libtorch;
import org.waggle.executor.model.selftest.SelfTest;

/** Runs the {@link SelfTest} on the devices of every executor, in each precision, and the {@link CopyTests}. */
final class DeviceTests {
    private static final String SUBJECT = "self-test";

    private DeviceTests() {}

    /** The outcome for a device and precision, such as {@code GPU 1, bfloat16}. */
    record Tested(String device, SelfTest test) implements Serializable {
        Finding at(String location) {
            String found = device + ": " + test.summary();
            return test.passed()
                    ? Finding.ok(SUBJECT, location, found)
                    : Finding.failed(SUBJECT, location, found, test.remedy());
        }
    }

    /** The outcomes of one process. */
    record Outcomes(List<Tested> devices, CopyTests copies) implements Serializable {
        Stream<Finding> at(String location) {
            return Stream.concat(devices.stream().map(each -> each.at(location)), copies.at(location).stream());
        }
    }

    /**
     * Runs the self-tests and returns their findings.
     *
     * @param places the executors that must respond
     */
    static List<Finding> run(JavaSparkContext spark, List<String> places) {
        try {
            return findings(places, onExecutors(spark));
        } catch (SparkException | CompletionException e) {
            // A crash in native code kills the executor, and must not cost the user the other findings.
            return List.of(Finding.failed(SUBJECT, "cluster", CudaErrors.reason(e), "see the executor's log"));
        }
    }

    private static List<Answer<Outcomes>> onExecutors(JavaSparkContext spark) throws SparkException {
        return EveryExecutor.runWithAllGpus(spark, DeviceTests::here);
    }

    static List<Finding> findings(List<String> places, List<Answer<Outcomes>> answers) {
        Stream<Finding> tested =
                answers.stream().flatMap(answer -> answer.value().at(answer.displayName()));
        Stream<Finding> missing = places.stream()
                .filter(location -> answers.stream()
                        .noneMatch(answer -> answer.displayName().equals(location)))
                .map(location -> Finding.failed(SUBJECT, location, "stopped responding", "see the executor's log"));
        return Stream.concat(tested, missing).toList();
    }

    private static Outcomes here() {
        List<OptionalInt> devices;
        try {
            devices = devices(
                    SparkEnv.get().conf(),
                    TaskGpus.addresses(),
                    Libtorch.loaded().gpus());
        } catch (RunException | LinkageError e) {
            // The libtorch finding reports it.
            devices = List.of();
        }
        // All at once, as the lanes of a run use them.
        List<CompletableFuture<List<Tested>>> running = devices.stream()
                .map(gpu -> CompletableFuture.supplyAsync(
                        () -> on(gpu), work -> new Thread(work, "waggle-self-test").start()))
                .toList();
        List<Tested> tested =
                running.stream().flatMap(each -> each.join().stream()).toList();
        return new Outcomes(
                tested,
                CopyTests.among(devices.stream()
                        .flatMapToInt(OptionalInt::stream)
                        .boxed()
                        .toList()));
    }

    private static List<Tested> on(OptionalInt gpu) {
        String name = gpu.isPresent() ? "GPU " + gpu.getAsInt() : "CPU";
        return Stream.of(Precision.values())
                .map(precision -> new Tested(name + ", " + Names.of(precision), SelfTest.on(gpu, precision)))
                .toList();
    }

    /**
     * Returns the devices that a run could use in a process, with an empty index for the CPU. An executor uses only its
     * assigned GPUs. There are none if libtorch cannot see one of them, which the {@code gpus} check reports.
     *
     * @param assigned addresses of the task's GPUs
     * @param visible number of GPUs that libtorch sees
     */
    static List<OptionalInt> devices(SparkConf conf, List<String> assigned, int visible) {
        String option = conf.get(TaskGpus.GPU_SETTING, "");
        boolean isLocal = SparkSessions.isOneProcess(conf);
        if (option.equals(Libtorch.NO_GPU) || (isLocal ? visible == 0 && option.isEmpty() : assigned.isEmpty())) {
            return List.of(OptionalInt.empty());
        }
        List<String> wanted = isLocal
                ? requested(option, visible).stream().map(String::valueOf).toList()
                : assigned;
        List<OptionalInt> seen = IntStream.range(0, visible)
                .filter(gpu -> wanted.contains(String.valueOf(gpu)))
                .mapToObj(OptionalInt::of)
                .toList();
        return seen.size() == wanted.size() ? seen : List.of();
    }

    private static List<Integer> requested(String option, int visible) {
        if (option.isEmpty() || option.equals(Libtorch.ALL_GPUS)) {
            return IntStream.range(0, visible).boxed().toList();
        }
        try {
            return Libtorch.indices(option);
        } catch (RunException e) {
            // The gpus check reports it, beside the other findings.
            return List.of();
        }
    }
}
