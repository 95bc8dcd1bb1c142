package org.waggle.driver.spark.lend;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.spark.SparkEnv;
import org.apache.spark.storage.StorageLevel;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.driver.spark.peer.Peers;

/** Bytes that this executor has lent to Spark's block manager, until their RDD is unpersisted. Thread-safe. */
public final class Lending {
    /** The Spark setting that turns lending off if it is false. */
    public static final String SETTING = "spark.waggle.lendMemory";

    private static final Logger LOG = LoggerFactory.getLogger(Lending.class);
    private static final AtomicInteger NUMBERS = new AtomicInteger();

    /** Whether lending works on this Spark; null until it was tried. Guarded by the class. */
    private static @Nullable Boolean works;

    private final Loan loan;
    private final ByteBuffer bytes;
    private final Runnable returned;

    /** Spark's memory store, and each thread that is storing the bytes. */
    private final AtomicInteger readers = new AtomicInteger(1);

    private Lending(int rdd, ByteBuffer bytes, Runnable returned) {
        this.loan = BlockManagerCalls.address(rdd, NUMBERS.getAndIncrement() & Integer.MAX_VALUE, bytes.limit());
        this.bytes = bytes;
        this.returned = returned;
    }

    /** Returns whether this executor can lend. The first call tries that, through its own socket. */
    public static synchronized boolean isPossible() {
        if (!SparkEnv.get().conf().getBoolean(SETTING, true)) {
            return false;
        }
        if (works == null) {
            works = tryOnce();
        }
        return works;
    }

    private static boolean tryOnce() {
        try {
            Lending trial = new Lending(Integer.MAX_VALUE, ByteBuffer.allocate(1), () -> {});
            trial.store(roomFor(1, 1));
            Fetch fetch = new Fetch(trial.loan, (offset, chunk) -> {});
            // On an unknown Spark, a linkage error on a network thread may never reach the fetch.
            fetch.limitTo(Peers.networkTimeout(SparkEnv.get()));
            BlockManagerCalls.startFetch(trial.loan, fetch);
            fetch.awaitDone();
            BlockManagerCalls.readHere(trial.loan, new Fetch(trial.loan, (offset, chunk) -> {}));
            BlockManagerCalls.remove(trial.loan);
            return true;
        } catch (CancellationException e) {
            throw e;
        } catch (Exception | LinkageError e) {
            LOG.warn("Gradients and weights are serialized, which is slower: Spark refused a loan ({})", e.toString());
            return false;
        }
    }

    /**
     * Returns where bytes can be lent without pushing the training state out of Spark's storage memory, which counts
     * them: in memory if there is room, and otherwise on the local disk.
     *
     * @param growth the factor by which that memory's use may grow while the loan lasts
     */
    public static StorageLevel roomFor(long bytes, double growth) {
        return growth * BlockManagerCalls.usedStorageBytes() + bytes <= BlockManagerCalls.maxStorageBytes()
                ? StorageLevel.MEMORY_AND_DISK_SER()
                : StorageLevel.DISK_ONLY();
    }

    /**
     * Lends bytes, if {@link #isPossible}.
     *
     * @param rdd the RDD with whose blocks Spark removes the loan
     * @param bytes from 0 to the limit
     * @param returned runs once in any case, as soon as Spark no longer reads the bytes. They must not change before.
     * @return empty if Spark refuses, as it does while an executor is decommissioned or its disk is full
     */
    public static Optional<Lending> of(int rdd, ByteBuffer bytes, StorageLevel level, Runnable returned) {
        Lending lending = new Lending(rdd, bytes, returned);
        return lending.tryToStore(level) ? Optional.of(lending) : Optional.empty();
    }

    /**
     * Keeps dynamic allocation from releasing this executor as idle until the RDD of its loans is unpersisted. Spark
     * knows nothing of the loans themselves.
     */
    public static void keepExecutorFor(int rdd) {
        if (SparkEnv.get().conf().getBoolean("spark.dynamicAllocation.enabled", false)) {
            try {
                BlockManagerCalls.reportCached(rdd);
            } catch (ReflectiveOperationException | LinkageError e) {
                LOG.debug("If this executor is released, its loans will be computed again", e);
            }
        }
    }

    /** Returns the address for other tasks. */
    public Loan loan() {
        return loan;
    }

    /** Has Spark serve the loan from a file, so that the bytes are returned. If that fails, the loan is lost. */
    public void moveToDisk() {
        if (readers.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0) {
            BlockManagerCalls.remove(loan);
            tryToStore(StorageLevel.DISK_ONLY());
        }
    }

    private boolean tryToStore(StorageLevel level) {
        try {
            store(level);
            return true;
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.debug("Spark refused a loan", e);
            return false;
        }
    }

    /** Ends the caller's own read. */
    private void store(StorageLevel level) throws ReflectiveOperationException {
        readers.incrementAndGet();
        AtomicBoolean isDropped = new AtomicBoolean();
        Runnable dropped = () -> {
            if (!isDropped.getAndSet(true)) {
                endRead();
            }
        };
        boolean isInMemory = false;
        try {
            isInMemory = BlockManagerCalls.put(loan, bytes, level, dropped);
        } finally {
            if (!isInMemory) {
                dropped.run();
            }
            endRead();
        }
    }

    private void endRead() {
        if (readers.decrementAndGet() == 0) {
            returned.run();
        }
    }
}
