package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.apache.spark.SparkEnv;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.network.buffer.ManagedBuffer;
import org.apache.spark.network.buffer.NioManagedBuffer;
import org.apache.spark.storage.BlockManager;
import org.apache.spark.storage.RDDBlockId;
import org.apache.spark.storage.StorageLevel;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.driver.spark.EveryExecutor;
import org.waggle.driver.spark.SparkTypes;
import org.waggle.driver.spark.TaskThreads;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.lend.Fetch;
import org.waggle.driver.spark.lend.Lending;
import org.waggle.driver.spark.lend.Loan;
import org.waggle.driver.spark.lend.LostLoanException;
import scala.Option;
import scala.Tuple2;

/** Each kind of transfer with a frozen machine ends, in a session that has none of Waggle's defaults. */
@Tag("faults")
@Timeout(600)
class FrozenTransfersIT {
    private static final String REMOVED = "Spark no longer has an executor at";

    /** More than the buffers of two sockets hold. */
    private static final int LARGE_BYTES = 64 << 20;

    /** What the healthy executor has lent. */
    private static final CompletableFuture<Lending> LENT = new CompletableFuture<>();

    /** Returns settings under which Spark soon removes a silent executor, but would not end a transfer by itself. */
    static Map<String, String> settings(boolean isEncrypted) {
        String encrypted = Boolean.toString(isEncrypted);
        return Map.of(
                "spark.network.timeout", "30s",
                "spark.network.timeoutInterval", "5s",
                "spark.executor.heartbeatInterval", "2s",
                "spark.shuffle.io.connectionTimeout", "1h",
                "spark.network.auth.rpcTimeout", "1h",
                "spark.network.crypto.enabled", encrypted,
                "spark.io.encryption.enabled", encrypted,
                "spark.authenticate", encrypted,
                "spark.authenticate.secret", "secret");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void fetchesUploadsSendsAndRemovalsEnd(boolean isEncrypted, @TempDir Path folder) throws Exception {
        Map<String, String> settings = new HashMap<>(settings(isEncrypted));
        settings.put("spark.shuffle.io.mode", isEncrypted ? "AUTO" : "NIO");
        // The removal of blocks then times out while Spark still has the executor, or long after.
        settings.put("spark.rpc.askTimeout", isEncrypted ? "1h" : "15s");
        try (StandaloneCluster cluster = StandaloneCluster.start(folder, 2, settings);
                JavaSparkContext spark = cluster.open(settings)) {
            JavaRDD<Object> owner = spark.emptyRDD().persist(StorageLevel.DISK_ONLY());
            int rdd = owner.id();
            Loan frozen = on(spark, 0, () -> lend(rdd));
            Loan healthy = on(spark, 1, () -> lend(rdd));
            on(spark, 0, () -> readOnlyTheStartOf(healthy));
            cluster.freeze(0);
            JavaRDD<Object> other = spark.emptyRDD().persist(StorageLevel.DISK_ONLY());
            CompletableFuture<?> removal = CompletableFuture.runAsync(() -> Transfers.unpersist(other, true));

            List<String> ends = on(spark, 1, () -> transferWith(frozen));

            assertThat(ends.subList(0, 3)).allSatisfy(end -> assertThat(end).contains(REMOVED));
            assertThat(ends.get(3)).isEqualTo("moved");
            assertThat(on(
                            spark,
                            1,
                            () -> failureOf(() ->
                                    fetch(new Loan(frozen.executor(), frozen.host(), frozen.port(), rdd + 1, 0, 1)))))
                    .contains("Spark has removed that executor");
            removal.get();
            assertThat(spark.getPersistentRDDs()).containsOnlyKeys(rdd);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aShuffleIsComputedAgain(boolean hasService, @TempDir Path folder) throws Exception {
        Map<String, String> settings = new HashMap<>(settings(false));
        settings.put("spark.shuffle.service.enabled", Boolean.toString(hasService));
        settings.put("spark.shuffle.service.port", Integer.toString(Program.freePort()));
        try (StandaloneCluster cluster = StandaloneCluster.start(folder, 2, settings);
                JavaSparkContext spark = cluster.open(settings)) {
            JavaRDD<String> shuffled = at(spark, 0).map(any -> host()).repartition(1);
            assertThat(Transfers.collect(shuffled)).containsExactly(StandaloneCluster.host(0));
            cluster.freeze(0);

            JavaRDD<String> read = at(spark, 1).zipPartitions(shuffled, (any, hosts) -> hosts);

            assertThat(Transfers.collect(read)).containsExactly(StandaloneCluster.host(1));
        }
    }

    /** Returns one partition that prefers a worker. */
    private static JavaRDD<Integer> at(JavaSparkContext spark, int worker) {
        return spark.sc()
                .<Integer>makeRDD(seq(new Tuple2<>(0, seq(StandaloneCluster.host(worker)))), SparkTypes.anyTag())
                .toJavaRDD();
    }

    private static <T> scala.collection.immutable.Seq<T> seq(T only) {
        return scala.jdk.javaapi.CollectionConverters.asScala(List.of(only)).toList();
    }

    private static <T> T on(JavaSparkContext spark, int worker, EveryExecutor.Question<T> work) {
        String wanted = StandaloneCluster.host(worker);
        return Transfers.collect(at(spark, worker).map(any -> {
                    assertThat(host()).isEqualTo(wanted);
                    return work.answer();
                }))
                .get(0);
    }

    private static String host() {
        return SparkEnv.get().blockManager().blockManagerId().host();
    }

    private static Loan lend(int rdd) {
        LENT.complete(Lending.of(rdd, ByteBuffer.allocate(LARGE_BYTES), StorageLevel.MEMORY_AND_DISK_SER(), () -> {})
                .orElseThrow());
        return LENT.join().loan();
    }

    /** Leaves the lender in the middle of sending. */
    private static boolean readOnlyTheStartOf(Loan loan) {
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        Fetch.start(loan, (offset, chunk) -> {
            begun.complete(true);
            new CompletableFuture<>().join();
        });
        return begun.join();
    }

    /** Returns how a loan, a cached block and a replica have failed, and that this executor's loan could be moved. */
    private static List<String> transferWith(Loan frozen) {
        BlockManager blocks = SparkEnv.get().blockManager();
        RDDBlockId block = new RDDBlockId(frozen.rdd(), frozen.number());
        ManagedBuffer replica = new NioManagedBuffer(ByteBuffer.allocate(1));
        return TaskThreads.runAll(List.<Callable<String>>of(
                () -> failureOf(() -> fetch(frozen)),
                () -> failureOf(() -> blocks.blockTransferService()
                        .fetchBlockSync(frozen.host(), frozen.port(), frozen.executor(), block.name(), null)),
                () -> failureOf(() -> blocks.blockTransferService()
                        .uploadBlockSync(
                                frozen.host(),
                                frozen.port(),
                                frozen.executor(),
                                block,
                                replica,
                                StorageLevel.MEMORY_ONLY(),
                                SparkTypes.anyTag(),
                                Option.empty(),
                                false)),
                () -> {
                    LENT.join().moveToDisk();
                    return "moved";
                }));
    }

    private static void fetch(Loan loan) throws LostLoanException {
        Fetch.start(loan, (offset, chunk) -> {}).await();
    }

    private static String failureOf(ThrowingCallable transfer) {
        Throwable failure = catchThrowable(transfer);
        while (failure.getCause() != null) {
            failure = failure.getCause();
        }
        return failure.toString();
    }
}
