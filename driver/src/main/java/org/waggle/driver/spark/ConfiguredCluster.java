package org.waggle.driver.spark;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.spark.SparkConf;
import org.waggle.common.recipe.resolve.ResolutionContext.Cluster;

/**
 * Derives the cluster's size from Spark's configuration. Registered executors are ignored, because a restarted run must
 * be partitioned identically wherever its driver and executors then run.
 */
public final class ConfiguredCluster {
    private static final Pattern LOCAL = Pattern.compile("local\\[([0-9]+|\\*)(,.*)?]");
    private static final Pattern LOCAL_CLUSTER =
            Pattern.compile("local-cluster\\[\\s*([0-9]+)\\s*,\\s*([0-9]+)\\s*,.*]");

    /** Spark's default number of executors on YARN and Kubernetes. */
    private static final int USUAL_EXECUTORS = 2;

    private ConfiguredCluster() {}

    /** Returns the cluster that a configuration describes. */
    public static Cluster of(SparkConf conf) {
        String master = conf.get("spark.master");
        int gpus = GpuSize.fromSettings(conf) > 0 ? TaskGpus.perProcess(conf) : 0;
        if (SparkSessions.isOneProcess(conf)) {
            Matcher cores = LOCAL.matcher(master);
            int own = Runtime.getRuntime().availableProcessors();
            int said = !cores.matches() ? 1 : cores.group(1).equals("*") ? own : Integer.parseInt(cores.group(1));

            return new Cluster(1, Math.max(1, said), gpus);
        }

        Matcher processes = LOCAL_CLUSTER.matcher(master);
        if (processes.matches()) {
            return new Cluster(Integer.parseInt(processes.group(1)), Integer.parseInt(processes.group(2)), gpus);
        }
        return new Cluster(executors(conf), conf.getInt("spark.executor.cores", 1), gpus);
    }

    private static int executors(SparkConf conf) {
        int fixed = conf.getInt("spark.executor.instances", USUAL_EXECUTORS);
        return Math.max(
                1,
                conf.getBoolean("spark.dynamicAllocation.enabled", false)
                        ? conf.getInt("spark.dynamicAllocation.maxExecutors", fixed)
                        : fixed);
    }
}
