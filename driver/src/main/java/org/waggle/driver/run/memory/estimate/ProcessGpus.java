package org.waggle.driver.run.memory.estimate;

import org.apache.spark.SparkConf;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.TaskGpus;

/**
 * The GPUs of one process.
 *
 * @param count at least 1, also on CPUs
 * @param isLocal whether they are all of a run's GPUs, and take its lanes and shards in turn
 */
public record ProcessGpus(int count, boolean isLocal) {
    static final ProcessGpus ONE = new ProcessGpus(1, true);

    /** Returns the GPUs of a session that computes on some. */
    public static ProcessGpus of(SparkConf conf) {
        return new ProcessGpus(TaskGpus.perProcess(conf), SparkSessions.isOneProcess(conf));
    }

    /** Returns the most of a run's lanes or shards that one GPU can get. On a cluster, Spark may give it any. */
    public int mostOnOne(int total) {
        return isLocal ? (total - 1) / count + 1 : total;
    }
}
