package org.waggle.driver.train.plan;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;

/** The work given so far to each of a stage's tasks, for greedy scheduling. */
final class TaskLoads {
    private final Queue<Load> loads =
            new PriorityQueue<>(Comparator.comparingLong(Load::work).thenComparingInt(Load::task));

    private record Load(int task, long work) {}

    /** Creates the loads of at least one idle task. */
    TaskLoads(int tasks) {
        for (int task = 0; task < tasks; task++) {
            loads.add(new Load(task, 0));
        }
    }

    /** Returns the work of the least loaded task. */
    long least() {
        return loads.element().work();
    }

    /** Gives work to the least loaded task, the first of equals, and returns its index. */
    int add(long work) {
        Load least = loads.remove();
        loads.add(new Load(least.task(), least.work() + work));
        return least.task();
    }
}
