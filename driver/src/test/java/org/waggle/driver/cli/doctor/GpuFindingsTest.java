package org.waggle.driver.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.hadoop.conf.Configuration;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Test;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.doctor.DeviceTests.Outcomes;
import org.waggle.driver.cli.doctor.DeviceTests.Tested;
import org.waggle.driver.cli.doctor.Finding.Verdict;
import org.waggle.driver.recipe.ShippedRecipe;
import org.waggle.driver.run.memory.Hardware;
import org.waggle.driver.run.memory.estimate.RunMemory;
import org.waggle.driver.spark.EveryExecutor.Answer;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.driver.spark.Versions;
import org.waggle.executor.engine.runtime.CpuArithmetic;
import org.waggle.executor.engine.runtime.CpuKernels;
import org.waggle.executor.host.natives.CudaDriver.Gpu;
import org.waggle.executor.model.selftest.SelfTest;

class GpuFindingsTest {
    private final SparkConf local = new SparkConf(false).setMaster("local[2]");
    private final SparkConf yarn = new SparkConf(false).setMaster("yarn");

    @Test
    void localModeTestsEveryGpuUnlessOneIsChosen() {
        assertThat(DeviceTests.devices(local, List.of(), 0)).containsExactly(OptionalInt.empty());
        assertThat(DeviceTests.devices(local, List.of(), 2)).containsExactly(OptionalInt.of(0), OptionalInt.of(1));
        assertThat(DeviceTests.devices(local.set(TaskGpus.GPU_SETTING, "1"), List.of(), 2))
                .containsExactly(OptionalInt.of(1));
        assertThat(DeviceTests.devices(local, List.of(), 0)).isEmpty();
        assertThat(DeviceTests.devices(local.set(TaskGpus.GPU_SETTING, "2,0"), List.of(), 3))
                .containsExactly(OptionalInt.of(0), OptionalInt.of(2));
        assertThat(DeviceTests.devices(local, List.of(), 2)).isEmpty();
        assertThat(DeviceTests.devices(local.set(TaskGpus.GPU_SETTING, "all"), List.of(), 3))
                .hasSize(3);
        assertThat(DeviceTests.devices(local, List.of(), 0)).isEmpty();
        assertThat(DeviceTests.devices(local.set(TaskGpus.GPU_SETTING, "none"), List.of(), 2))
                .containsExactly(OptionalInt.empty());
    }

    @Test
    void anExecutorTestsOnlyItsAssignedGpu() {
        assertThat(DeviceTests.devices(yarn, List.of("5"), 8)).containsExactly(OptionalInt.of(5));
        assertThat(DeviceTests.devices(yarn, List.of(), 8)).containsExactly(OptionalInt.empty());
        assertThat(DeviceTests.devices(yarn, List.of("5"), 1)).isEmpty();
    }

    @Test
    void aFailureNamesItsExecutorAndALostExecutorFails() {
        Tested wrong = new Tested("GPU 5, float32", new SelfTest("wrong result", "replace it"));
        Outcomes outcomes = new Outcomes(List.of(wrong), CopyTests.among(List.of(5)));

        assertThat(DeviceTests.findings(
                        List.of("executor 0 (a)", "executor 1 (b)"), List.of(new Answer<>("0", "a", outcomes))))
                .containsExactly(
                        Finding.failed("self-test", "executor 0 (a)", "GPU 5, float32: wrong result", "replace it"),
                        Finding.failed("self-test", "executor 1 (b)", "stopped responding", "see the executor's log"));
    }

    @Test
    void copiesThatARunAvoidsAreWarningsAndAnErrorFails() {
        CopyTests tests = new CopyTests(
                10, List.of("GPU 0 to GPU 1"), List.of("GPU 0 to GPU 9"), "GPU 1 to GPU 0: unknown error");

        assertThat(tests.at("driver"))
                .extracting(finding -> finding.verdict() + ": " + finding.found())
                .containsExactly(
                        "FAILED: cannot copy from GPU 1 to GPU 0: unknown error",
                        "WARNING: direct copies arrive wrong from GPU 0 to GPU 1; runs copy through host memory instead,"
                                + " which is slower",
                        "WARNING: direct copies exceed the driver's limit on peers from GPU 0 to GPU 9; runs copy through"
                                + " host memory instead, which is slower");
    }

    @Test
    void anAssignedGpuBeyondTheVisibleOnesFails() {
        Cluster cluster = cluster("1", 1L << 30, Optional.empty());

        assertThat(ClusterCheck.ALL.stream().flatMap(check -> check.findings(cluster).stream()))
                .filteredOn(finding -> finding.subject().equals("gpus"))
                .extracting(Finding::verdict)
                .containsExactly(Verdict.FAILED);
    }

    @Test
    void aSecondLaneCanOverfillAGpu() throws IOException {
        RunMemory plain = need();
        long bytes = 700L << 20;

        assertThat(memory(bytes, plain)).isEqualTo(Verdict.OK);
        yarn.set("spark.task.resource.gpu.amount", "0.5");
        assertThat(memory(bytes, plain)).isEqualTo(Verdict.WARNING);
    }

    private static RunMemory need() throws IOException {
        return RunMemory.of(
                new ShippedRecipe("arithmetic-grpo.yaml").read(List.of("evaluators={}", "engine.lanes=2")),
                new Storage(new Configuration()));
    }

    private Verdict memory(long bytes, RunMemory need) {
        return new ExecutorMemoryCheck()
                .findings(cluster("0", bytes, Optional.of(need)))
                .get(1)
                .verdict();
    }

    /** One executor on a host with one GPU. */
    private Cluster cluster(String assigned, long bytes, Optional<RunMemory> need) {
        Machine machine = new Machine(
                "17",
                Versions.current(),
                "",
                "",
                "",
                new CpuKernels("avx2", ""),
                1,
                "",
                List.of(new Gpu("L4", bytes, 89)),
                List.of(assigned),
                0,
                "",
                new Hardware(0, 0, 0, 1, 0, CpuArithmetic.FALLBACK));
        return new Cluster(
                yarn,
                false,
                machine,
                List.of(new Answer<>("0", "a", machine)),
                new Cluster.Span(0, 0),
                2,
                Optional.empty(),
                need);
    }
}
