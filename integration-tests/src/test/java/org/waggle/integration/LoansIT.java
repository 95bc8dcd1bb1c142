package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.spark.SparkEnv;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.network.buffer.ManagedBuffer;
import org.apache.spark.network.shuffle.BlockFetchingListener;
import org.apache.spark.storage.BlockManager;
import org.apache.spark.storage.BlockManagerId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.driver.spark.EveryExecutor;
import org.waggle.driver.spark.GradientTransfer;
import org.waggle.driver.spark.TaskResources;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.lend.Lending;
import org.waggle.driver.spark.state.StateStorage;

/** Loans on executors that Spark may release, or whose Spark does not answer as expected. */
@Tag("faults")
@Timeout(600)
class LoansIT {
    private static final int POLL_MILLIS = 20;

    @TempDir
    private Path folder;

    @Test
    void dynamicAllocationKeepsAnExecutorThatHoldsOnlyAGradientUntilTheUpdateEnds() throws Exception {
        Map<String, String> settings = Map.of(
                "spark.dynamicAllocation.enabled", "true",
                "spark.dynamicAllocation.executorIdleTimeout", "1s",
                "spark.scheduler.minRegisteredResourcesRatio", "0");
        try (StandaloneCluster cluster = StandaloneCluster.start(folder, 2);
                JavaSparkContext spark = cluster.open(settings)) {
            GradientTransfer transfer = GradientTransfer.begin(spark, new StateStorage.OnExecutors());
            File started = folder.resolve("started").toFile();
            File sent = folder.resolve("sent").toFile();

            // The second task needs an executor of its own, which becomes idle after the lender.
            List<String> executors =
                    Transfers.collect(Transfers.indices(spark, 2).map(task -> {
                        if (task == 0) {
                            await(started::exists);
                            transfer.send(new TreeMap<>(), () -> {});
                            sent.mkdir();
                        } else {
                            started.mkdir();
                            await(sent::exists);
                        }
                        return SparkEnv.get().executorId();
                    }));

            await(() -> !spark.sc().getExecutorIds().contains(executors.get(1)));
            assertThat(Transfers.collect(Transfers.indices(spark, 1)
                            .map(any -> SparkEnv.get().executorId())))
                    .containsExactly(executors.get(0));
            transfer.finish(spark, new TaskResources(0, false, 1, 1));
            await(() -> EveryExecutor.displayNames(spark).isEmpty());
        }
    }

    @Test
    void anExecutorDoesNotLendIfItsTrialLoanIsNeverAnswered() throws Exception {
        Map<String, String> settings = new TreeMap<>(FrozenTransfersIT.settings(false));
        settings.put("spark.shuffle.io.clientThreads", "1");
        try (StandaloneCluster cluster = StandaloneCluster.start(folder, 1);
                JavaSparkContext spark = cluster.open(settings)) {
            assertThat(Transfers.collect(Transfers.indices(spark, 1).map(any -> lendsWithoutAnswers())))
                    .containsExactly(false);
        }
    }

    /** Occupies the only thread that could deliver an answer. */
    private static boolean lendsWithoutAnswers() {
        CompletableFuture<Boolean> occupied = new CompletableFuture<>();
        CompletableFuture<Boolean> tried = new CompletableFuture<>();
        BlockFetchingListener occupy = new BlockFetchingListener() {
            @Override
            public void onBlockFetchSuccess(String block, ManagedBuffer bytes) {
                occupied.completeExceptionally(new AssertionError("There is no block " + block));
            }

            @Override
            public void onBlockFetchFailure(String block, Throwable missing) {
                occupied.complete(true);
                tried.join();
            }
        };
        BlockManager blocks = SparkEnv.get().blockManager();
        BlockManagerId here = blocks.blockManagerId();
        blocks.blockTransferService()
                .fetchBlocks(here.host(), here.port(), here.executorId(), new String[] {"rdd_99_0"}, occupy, null);
        occupied.join();
        tried.complete(Lending.isPossible());
        return tried.join();
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }
}
