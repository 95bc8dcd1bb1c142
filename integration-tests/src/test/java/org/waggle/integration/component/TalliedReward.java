package org.waggle.integration.component;

import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.apache.spark.TaskContext;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;

/** Records which Spark task scores which group; for local masters, whose tasks run in the test's JVM. */
@Doc("Another reward, whose calls tests read.")
public record TalliedReward(@Doc("The other reward.") Reward reward) implements Reward {
    private static final Queue<Call> CALLS = new ConcurrentLinkedQueue<>();

    /**
     * One call of the reward.
     *
     * @param job the description of the Spark job, such as {@code step 1 · score}
     * @param tasks number of tasks in the stage
     */
    public record Call(String job, int stage, int task, int tasks, int completions) {}

    /** Returns the calls since the last time. */
    public static List<Call> drain() {
        return Stream.generate(CALLS::poll).takeWhile(Objects::nonNull).toList();
    }

    @Override
    public Scores score(Group group, StepContext context) {
        TaskContext task = TaskContext.get();
        CALLS.add(new Call(
                task.getLocalProperty("spark.job.description"),
                task.stageId(),
                task.partitionId(),
                task.numPartitions(),
                group.size()));
        return reward.score(group, context);
    }

    /** Without a time limit, calls run on the task's own thread. */
    @Override
    public boolean hasTimeLimit() {
        return false;
    }
}
