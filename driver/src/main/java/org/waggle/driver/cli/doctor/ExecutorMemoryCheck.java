package org.waggle.driver.cli.doctor;

import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.waggle.common.message.Term;
import org.waggle.driver.run.memory.DiskCheck;
import org.waggle.driver.run.memory.Hardware;
import org.waggle.driver.run.memory.MemoryCheck;
import org.waggle.driver.run.memory.PlacedRun;
import org.waggle.driver.run.memory.estimate.RunMemory;
import org.waggle.driver.spark.EveryExecutor.Answer;

/** Compares each executor's host memory, device memory and local disk with a recipe's plan. */
final class ExecutorMemoryCheck implements ClusterCheck {
    @Override
    public List<Finding> findings(Cluster cluster) {
        return cluster.need().stream()
                .flatMap(need -> cluster.executors().stream().flatMap(answer -> findings(cluster, need, answer)))
                .toList();
    }

    private static Stream<Finding> findings(Cluster cluster, RunMemory need, Answer<Machine> answer) {
        Machine machine = answer.value();
        long gpu = DeviceTests.devices(cluster.conf(), machine.sparkGpus(), machine.torchGpus()).stream()
                .flatMapToInt(OptionalInt::stream)
                .mapToLong(index -> machine.driverGpus().get(index).bytes())
                .findFirst()
                .orElse(0);
        long neighbors = cluster.executors().stream()
                .filter(other -> other.host().equals(answer.host()))
                .count();
        Hardware hardware = machine.host().withGpu(gpu).sharedBy(neighbors);
        PlacedRun run = new PlacedRun(need, cluster.conf(), cluster.plannedExecutors(), hardware);
        return Stream.concat(
                new MemoryCheck(run).results().stream().map(result -> finding("memory", answer, result)),
                new DiskCheck(run).result().stream().map(result -> finding("disk", answer, result)));
    }

    private static Finding finding(String subject, Answer<Machine> answer, MemoryCheck.Result result) {
        return result.advice().isEmpty()
                ? Finding.ok(subject, answer.displayName(), result.found())
                : Finding.warning(subject, answer.displayName(), result.found(), Term.plain(result.advice()));
    }
}
