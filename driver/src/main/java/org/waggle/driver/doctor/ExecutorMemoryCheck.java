package org.waggle.driver.doctor;

import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.waggle.driver.memory.Hardware;
import org.waggle.driver.memory.MemoryCheck;
import org.waggle.driver.memory.PlacedRun;
import org.waggle.driver.memory.RunMemory;

/** Compares each executor's host and device memory with a recipe's plan. */
final class ExecutorMemoryCheck implements ClusterCheck {
    @Override
    public List<Finding> findings(Cluster cluster) {
        return cluster.need().stream()
                .flatMap(need -> cluster.executors().stream()
                        .flatMap(answer -> findings(cluster, need, answer.displayName(), answer.value())))
                .toList();
    }

    private static Stream<Finding> findings(Cluster cluster, RunMemory need, String location, Machine machine) {
        long gpu = DeviceTests.devices(cluster.conf(), machine.sparkGpus(), machine.torchGpus()).stream()
                .flatMapToInt(OptionalInt::stream)
                .mapToLong(index -> machine.driverGpus().get(index).bytes())
                .findFirst()
                .orElse(0);
        Hardware hardware = new Hardware(machine.heapBytes(), machine.memoryBytes(), gpu);
        PlacedRun run = new PlacedRun(need, cluster.conf(), cluster.executors().size(), hardware);
        return new MemoryCheck(run)
                .results().stream()
                        .map(result -> result.advice().isEmpty()
                                ? Finding.ok("memory", location, result.found())
                                : Finding.warning("memory", location, result.found(), result.advice()));
    }
}
