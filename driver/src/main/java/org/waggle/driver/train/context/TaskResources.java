package org.waggle.driver.train.context;

import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.resource.ResourceProfileBuilder;
import org.apache.spark.resource.TaskResourceRequests;
import org.waggle.common.recipe.PlacementRecipe;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.StageProfiles;
import org.waggle.driver.spark.TaskGpus;

/**
 * What the tasks of training reserve, where that differs from the session's default of one GPU.
 *
 * @param gpus the GPUs of an executor; 0 if every task must take the default
 * @param sharesGpus whether the session gives a task only a fraction of a GPU
 * @param cpus the cores that a task reserves by default
 */
public record TaskResources(int gpus, boolean sharesGpus, int cpus) {
    /**
     * Returns the choices that a cluster leaves. Under dynamic allocation there are none: Spark would start other
     * executors for each kind of task, which hold neither the state nor the policy.
     */
    public static TaskResources on(SparkConf conf, PlacementRecipe placement) {
        boolean isFixed = placement == PlacementRecipe.PLAIN
                || SparkSessions.isOneProcess(conf)
                || conf.getBoolean("spark.dynamicAllocation.enabled", false);
        return new TaskResources(
                isFixed ? 0 : TaskGpus.each(conf), TaskGpus.tasksPerGpu(conf) > 1, conf.getInt("spark.task.cpus", 1));
    }

    /** Returns how many GPUs one task can reserve for its lanes; at least 1. */
    public int gpusPerTask() {
        return sharesGpus ? 1 : Math.max(1, gpus);
    }

    /** Returns a view of {@code work} that is computed on all cores of the executors, without reserving a GPU. */
    public <T> JavaRDD<T> withoutGpu(JavaRDD<T> work) {
        return gpus == 0 ? work : view(work, new TaskResourceRequests().cpus(1));
    }

    /**
     * Returns a view of {@code work} whose tasks reserve a GPU for each of their lanes, as far as an executor has them.
     */
    public <T> JavaRDD<T> withGpuPerLane(JavaRDD<T> work, int lanes) {
        int wanted = Math.min(lanes, gpusPerTask());
        return wanted <= 1
                ? work
                : view(work, new TaskResourceRequests().cpus(cpus).resource("gpu", wanted));
    }

    /** The profile goes on a view, or it would pass on to all later stages that read {@code work} from the cache. */
    private static <T> JavaRDD<T> view(JavaRDD<T> work, TaskResourceRequests task) {
        return StageProfiles.require(
                work.map(value -> value),
                new ResourceProfileBuilder().require(task).build());
    }
}
