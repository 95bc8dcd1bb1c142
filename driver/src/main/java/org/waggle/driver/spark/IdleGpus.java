package org.waggle.driver.spark;

import org.apache.spark.SparkConf;

/** Finds GPUs that one process leaves idle. {@link LaneSpread} compares the lanes with a whole cluster. */
public final class IdleGpus {
    private static final String CORES = "spark.executor.cores";

    private IdleGpus() {}

    /**
     * Returns why a run that computes on GPUs leaves some of a process's idle, with the remedy; empty if it does not.
     *
     * @param visible the number of GPUs that the driver sees
     * @param lanes the gradient lanes of all nodes, times the GPUs of each
     */
    public static String explain(SparkConf conf, int visible, int lanes) {
        boolean oneProcess = SparkSessions.isOneProcess(conf);
        if (oneProcess && visible > 1 && conf.get(TaskGpus.GPU_SETTING, "").isEmpty()) {
            return "%d GPUs are visible; to use them all, start a new run with --gpu all, or call waggle.session(gpu=\"all\") in Python"
                    .formatted(visible);
        }
        int gpus = TaskGpus.perProcess(conf);
        if (oneProcess && lanes < gpus) {
            return "only %d of the %d GPUs can compute gradients, one for each lane or part of a lane (a run keeps the lanes that it began with; a new one without engine.lanes uses all)"
                    .formatted(lanes, gpus);
        }
        int cpus = conf.getInt("spark.task.cpus", 1);
        int tasks = ConfiguredCluster.of(conf).cores() / cpus;
        if (oneProcess && tasks < gpus) {
            return "only %d of the %d GPUs can compute at a time, one for each task slot (use the master local[%d])"
                    .formatted(tasks, gpus, gpus * cpus);
        }
        return !oneProcess && conf.contains(CORES) && tasks < gpus
                ? "only %d of an executor's %d GPUs can run tasks at a time (set %s to at least %d)"
                        .formatted(tasks, gpus, CORES, gpus * cpus)
                : "";
    }
}
