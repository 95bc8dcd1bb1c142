package org.waggle.driver.observe;

import org.apache.spark.SparkConf;

/** The SLF4J MDC keys that identify where a log line comes from. */
final class LogKey {
    /** Name of the recipe, from the application's name. */
    static final String RUN = "waggle.run";

    /** Step of the run, from 1. */
    static final String STEP = "waggle.step";

    /** The current stage, such as {@code rollout}, {@code evaluate held-out} or {@code initial weights}. */
    static final String STAGE = "waggle.stage";

    /** The zero-based partition index, which is the lane in stages partitioned by lane. */
    static final String LANE = "waggle.lane";

    private static final String PREFIX = "waggle ";

    private LogKey() {}

    static String run(SparkConf conf) {
        String name = conf.get("spark.app.name", "");
        return name.startsWith(PREFIX) ? name.substring(PREFIX.length()) : name;
    }
}
