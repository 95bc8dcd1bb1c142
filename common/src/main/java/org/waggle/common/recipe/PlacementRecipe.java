package org.waggle.common.recipe;

/** Which executors stages run on. Results don't depend on it. */
public enum PlacementRecipe {
    /** Chooses the best placement that the cluster supports. */
    AUTO,
    /** GPU executors generate and train, and CPU executors score; Spark allocates both dynamically. */
    PROFILES,
    /** All executors have GPUs. Scoring tasks reserve none, so only cores limit their concurrency. */
    TASK_PROFILES,
    /** Every stage runs on every executor. */
    PLAIN
}
