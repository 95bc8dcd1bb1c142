package org.waggle.driver.run.memory;

import java.util.stream.IntStream;
import org.waggle.driver.run.memory.estimate.MemoryNeed;
import org.waggle.driver.spark.RunningCluster;

/**
 * Holds a run back until enough executors have registered for its state and its gradients. Spark would put them on the
 * first few, while the machines of the others are still starting. A run that fits on those does not wait.
 */
public final class StateRoom {
    private final RunningCluster cluster;
    private int wanted;

    /** Plans for the fewest executors whose heaps and disks suffice, or else for all that the cluster should have. */
    public StateRoom(PlacedRun run, RunningCluster cluster) {
        this.cluster = cluster;
        this.wanted = fewestExecutors(run, cluster.size().executors());
    }

    static int fewestExecutors(PlacedRun run, int all) {
        MemoryNeed need = run.need();
        double disk = new DiskCheck(run).room();
        return IntStream.range(1, all)
                .filter(executors -> {
                    ExecutorNeed each = run.onOneOf(executors, need);
                    return each.heapBytes() <= run.hardware().heap() && each.diskBytes() <= disk;
                })
                .findFirst()
                .orElse(all);
    }

    /** Waits for those executors. Any that do not come in time are not waited for again. */
    public void await() {
        String goal = wanted == 1 ? "an executor" : "the %d executors that the run's state needs".formatted(wanted);
        wanted = Math.min(wanted, cluster.await(wanted, goal));
    }
}
