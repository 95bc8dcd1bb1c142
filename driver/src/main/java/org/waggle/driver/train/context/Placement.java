package org.waggle.driver.train.context;

import java.util.Locale;
import java.util.Optional;
import org.apache.spark.SparkConf;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.resource.ExecutorResourceRequests;
import org.apache.spark.resource.ResourceProfile;
import org.apache.spark.resource.ResourceProfileBuilder;
import org.apache.spark.resource.TaskResourceRequests;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.PlacementRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.StageProfiles;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.driver.spark.TaskResources;
import org.waggle.driver.spark.Transfers;
import org.waggle.executor.rollout.inference.ComponentModels;
import scala.Tuple2;

/**
 * Assigns stages to executors. Stages that use the policy run on Spark's default resource profile, with GPUs if there
 * are any. Scoring may get a profile without GPUs.
 *
 * @param chosen never {@code AUTO}
 * @param reason the reason for the choice, shown to the user
 * @param scoring the scoring profile, if separate
 * @param span the GPUs among which a scoring task divides its reward models
 * @param tasks how it reserves them
 */
public record Placement(
        PlacementRecipe chosen, String reason, Optional<ResourceProfile> scoring, int span, TaskResources tasks) {
    private static final String DYNAMIC = "spark.dynamicAllocation.enabled";
    private static final String CORES = "spark.executor.cores";
    private static final String MEMORY = "spark.executor.memory";
    private static final String TASK_CPUS = "spark.task.cpus";
    private static final String WHERE = "engine.placement";

    /**
     * Returns the recipe's placement or, for {@code auto}, one that suits the cluster.
     *
     * @throws RunException if the cluster does not support the requested placement
     */
    public static Placement on(SparkConf conf, Recipe recipe) {
        PlacementRecipe requested = recipe.engine().placement();
        Placement placement = on(conf, requested);
        boolean needsGpu = requested == PlacementRecipe.AUTO
                && placement.scoring().isPresent()
                && !new ComponentModels(recipe).isEmpty();
        Placement chosen =
                needsGpu ? plain(placement.tasks(), "a reward loads a model, which needs the GPUs") : placement;
        return chosen.scoring().isEmpty() && new ComponentModels(recipe).areDivisible()
                ? chosen.spanning(recipe.engine())
                : chosen;
    }

    private Placement spanning(EngineRecipe engine) {
        return new Placement(chosen, reason, scoring, tasks.span(engine), tasks);
    }

    /** Resolves a recipe's placement against a session's settings. */
    public static Placement on(SparkConf conf, PlacementRecipe requested) {
        boolean hasGpus = TaskGpus.each(conf) > 0;
        TaskResources tasks = TaskResources.on(conf, requested);
        return switch (requested) {
            case PLAIN -> plain(tasks, "set explicitly");
            case PROFILES -> profiles(conf, tasks, "set explicitly");
            case TASK_PROFILES -> taskProfiles(conf, tasks, "set explicitly");
            case AUTO -> {
                if (SparkSessions.isOneProcess(conf)) {
                    yield plain(tasks, "one process");
                }
                if (!hasGpus) {
                    yield plain(tasks, "executors have no GPUs");
                }
                yield conf.getBoolean(DYNAMIC, false)
                        ? profiles(conf, tasks, "dynamic allocation, executors with GPUs")
                        : taskProfiles(conf, tasks, "static allocation, executors with GPUs");
            }
        };
    }

    private static Placement plain(TaskResources tasks, String reason) {
        return new Placement(PlacementRecipe.PLAIN, reason, Optional.empty(), 1, tasks);
    }

    /** Places scoring on separate executors, with the session's cores and memory but no GPUs. */
    private static Placement profiles(SparkConf conf, TaskResources tasks, String reason) {
        refuseOneProcess(conf, "profiles");
        if (!conf.getBoolean(DYNAMIC, false)) {
            throw RunException.input(
                    "Invalid %s: profiles (needs %s=true, so that Spark may start executors of two"
                            + " kinds; or use task-profiles)",
                    WHERE, Term.CONF.of(DYNAMIC));
        }
        if (!conf.contains(CORES)) {
            throw RunException.input(
                    "Invalid %s: profiles (needs %s=…: without it one kind takes all cores of a worker)",
                    WHERE, Term.CONF.of(CORES));
        }
        ExecutorResourceRequests executor =
                new ExecutorResourceRequests().cores(conf.getInt(CORES, 1)).memory(conf.get(MEMORY, "1g"));
        return new Placement(
                PlacementRecipe.PROFILES,
                reason,
                Optional.of(new ResourceProfileBuilder()
                        .require(executor)
                        .require(task(conf))
                        .build()),
                1,
                tasks);
    }

    private static Placement taskProfiles(SparkConf conf, TaskResources tasks, String reason) {
        refuseOneProcess(conf, "task-profiles");
        return new Placement(
                PlacementRecipe.TASK_PROFILES,
                reason,
                Optional.of(new ResourceProfileBuilder().require(task(conf)).build()),
                1,
                tasks);
    }

    private static TaskResourceRequests task(SparkConf conf) {
        return new TaskResourceRequests().cpus(conf.getInt(TASK_CPUS, 1));
    }

    private static void refuseOneProcess(SparkConf conf, String requested) {
        if (SparkSessions.isOneProcess(conf)) {
            throw RunException.input(
                    "Invalid %s: %s (must be auto or plain on %s, which has one process)",
                    WHERE, requested, conf.get("spark.master"));
        }
    }

    /** Applies the scoring profile, if there is one, to an RDD. */
    public <T> JavaRDD<T> scoring(JavaRDD<T> work) {
        return scoring.map(profile -> StageProfiles.require(work, profile)).orElseGet(() -> withRewardModels(work));
    }

    /** Returns a view of {@code work} whose tasks have the GPUs for the reward models. */
    public <T> JavaRDD<T> withRewardModels(JavaRDD<T> work) {
        return tasks.spanning(work, span);
    }

    /**
     * Returns the same partitions in a stage of their own. A stage takes the profile of every RDD that it reads without
     * a shuffle, even a cached one, so work that needs a GPU must be separated from scored groups.
     */
    public JavaRDD<ArrowBatch> apartFromScoring(JavaRDD<ArrowBatch> batches) {
        return scoring.isEmpty() && span == 1 ? batches : apart(batches);
    }

    /** Returns the same partitions behind a shuffle, so that later stages do not take their profile. */
    public static JavaRDD<ArrowBatch> apart(JavaRDD<ArrowBatch> batches) {
        return Transfers.byPartition(
                batches.map(batch -> new Tuple2<>(TaskContext.getPartitionId(), batch)), batches.getNumPartitions());
    }

    /** Returns a one-line description. */
    public String describe() {
        String what = switch (chosen) {
            case PROFILES -> "rollout and training on executors with GPUs, scoring on others without";
            case TASK_PROFILES -> "scoring alongside rollout and training, without reserving GPUs";
            default -> "every stage on every executor";
        };
        return "placement %s: %s (%s)"
                .formatted(chosen.name().toLowerCase(Locale.ROOT).replace('_', '-'), what, reason);
    }
}
