package org.waggle.driver.spark;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.spark.SparkEnv;
import org.slf4j.LoggerFactory;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.driver.spark.peer.Peers;

/**
 * Waits for executors to remove blocks, but not for a frozen one. Spark would wait for its answer even after removing
 * it, and would throw if the request timed out before that.
 */
final class BlockRemoval {
    private static final Executor THREADS = Executors.newCachedThreadPool(work -> {
        Thread thread = new Thread(null, work, "waggle-block-removal", 0, false);
        thread.setDaemon(true);
        return thread;
    });

    private BlockRemoval() {}

    /**
     * Runs a blocking removal, and returns whether it has ended. It has not if Spark has removed an executor meanwhile,
     * or one has not answered in time.
     */
    static boolean await(SparkEnv driver, Runnable removal) {
        Peers asked = Peers.now(driver);
        CompletableFuture<?> done = CompletableFuture.runAsync(removal, THREADS);
        try {
            while (!endsSoon(done)) {
                if (!Peers.now(driver).members().containsAll(asked.members())) {
                    return false;
                }
            }
            return true;
        } catch (ExecutionException e) {
            LoggerFactory.getLogger(BlockRemoval.class).debug("Not all executors have removed their blocks", e);
            return false;
        } catch (InterruptedException e) {
            throw RunException.interrupted(FailureKind.STOPPED, "Stopped while waiting for the executors", e);
        }
    }

    private static boolean endsSoon(CompletableFuture<?> done) throws ExecutionException, InterruptedException {
        try {
            done.get(1, TimeUnit.SECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        }
    }
}
