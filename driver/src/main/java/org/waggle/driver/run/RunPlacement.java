package org.waggle.driver.run;

import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.data.Records;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.progress.RunConsole;
import org.waggle.driver.run.memory.MemoryCheck;
import org.waggle.driver.run.memory.MemoryReport;
import org.waggle.driver.run.memory.PlacedRun;
import org.waggle.driver.run.memory.RowLengths;
import org.waggle.driver.run.memory.StateRoom;
import org.waggle.driver.run.memory.estimate.RunMemory;
import org.waggle.driver.run.memory.inference.ScoringRoom;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.RunningCluster;
import org.waggle.driver.spark.StateStorages;
import org.waggle.driver.spark.state.StateStorage;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.executor.engine.ActivationReuse;

/**
 * The placement of a run's weights and training state in GPU or host memory, decided at each start or resume.
 *
 * @param recipe the recipe with {@code engine.offload} and gradient checkpointing resolved
 * @param placed the placement; empty if the run's models could not be read
 * @param awaitExecutors returns once the executors can hold the state, which rolling back loads again
 */
record RunPlacement(Recipe recipe, Optional<PlacedRun> placed, Runnable awaitExecutors) {
    /** Creates the placement of a run whose memory is not planned. */
    RunPlacement(Recipe recipe) {
        this(recipe, Optional.empty(), () -> {});
    }

    /**
     * Waits for the executors that the run needs, checks their memory, and prints any shortage.
     *
     * @throws RunException if the weights do not fit the GPU
     */
    static RunPlacement of(
            JavaSparkContext spark, Recipe recipe, RunFolder folder, RunConsole console, StopSignal stop) {
        Storage storage = HadoopSettings.storage(spark);
        RunMemory memory;
        try {
            memory = RunMemory.of(RowLengths.of(recipe, storage, folder).planned(), storage);
        } catch (RunException e) {
            // A run can resume without the files of its finished phases. If it needs them, it fails when it reads them.
            return new RunPlacement(recipe);
        }
        PlacedRun placed = PlacedRun.on(spark, memory);
        new MemoryCheck(placed).requireGpu();
        StateRoom room = new StateRoom(placed, new RunningCluster(spark, console, stop::check));
        room.await();
        new MemoryReport(placed.recounted(spark)).atStart(console);
        return new RunPlacement(
                Records.with(recipe, "engine", placed.recipe().engine()), Optional.of(placed), room::await);
    }

    /** Runs work whose tasks know how much GPU memory the plan leaves to LLM judges. */
    <R> R during(JavaSparkContext spark, Supplier<R> work) {
        return ScoringRoom.inJobs(spark, placed.map(PlacedRun::scoringBytes).orElse(OptionalLong.empty()), work);
    }

    /** See {@link PlacedRun#reuse}. */
    Map<String, ActivationReuse> reuse() {
        return placed.map(PlacedRun::reuse).orElse(Map.of());
    }

    /** Returns the strategy for storing one session's training state. */
    StateStorage holding(JavaSparkContext spark) {
        return placed.map(run -> run.holding(spark))
                .orElseGet(() -> StateStorages.inMemory(
                        spark, recipe.engine(), recipe.allNodes().size()));
    }
}
