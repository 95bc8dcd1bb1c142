package org.waggle.driver.spark;

import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;

/**
 * Names the RDDs that a run persists, so that they can be released however it ends. Otherwise its last training state
 * would fill the executors until the driver happens to collect garbage, while the session trains the next model.
 */
public final class RunRdds {
    private static final String OWNER = "waggle.rdd.owner";

    private RunRdds() {}

    /** Assigns to a run what this thread, and the threads that it starts, persist through {@link Transfers}. */
    public static void begin(JavaSparkContext spark, String run) {
        spark.setLocalProperty(OWNER, name(run));
    }

    /** Unpersists what is left of a run's RDDs, without waiting. */
    public static void release(JavaSparkContext spark, String run) {
        spark.setLocalProperty(OWNER, null);
        if (!spark.sc().isStopped()) {
            spark.getPersistentRDDs().values().stream()
                    .filter(rdd -> name(run).equals(rdd.name()))
                    .forEach(rdd -> Transfers.unpersist(rdd, false));
        }
    }

    static <T> JavaRDD<T> named(JavaRDD<T> persisted) {
        return persisted.setName(persisted.context().getLocalProperty(OWNER));
    }

    private static String name(String run) {
        return "waggle-" + run;
    }
}
