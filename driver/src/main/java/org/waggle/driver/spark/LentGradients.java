package org.waggle.driver.spark;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.storage.StorageLevel;
import org.apache.spark.util.TaskCompletionListener;
import org.waggle.common.recipe.GradientTransport;
import org.waggle.driver.spark.lend.Lending;
import org.waggle.driver.spark.state.ArrayPool;
import org.waggle.driver.spark.state.GradientShard;
import org.waggle.driver.spark.state.LentGradient;
import org.waggle.executor.engine.DeviceValues;
import scala.Tuple2;

/**
 * Leaves a task's gradient on its executor as loans, so that the shuffle carries only their addresses. A float32
 * gradient on the CPU is lent as it is. Any other is first encoded on the heap, by several threads. Where Spark's
 * storage memory has no room, the loans are files.
 */
public final class LentGradients implements GradientTransfer {
    /** While a loan lasts, the state gets its summed gradient and its next version. */
    private static final double GROWTH = 2.3;

    /** The gradients of finished tasks in this process whose own memory is still lent. */
    private static final Set<Sent> WAITING = ConcurrentHashMap.newKeySet();

    private final Loans loans;

    LentGradients(Loans loans) {
        this.loans = loans;
    }

    /**
     * Moves the gradients of finished tasks to the disk, so that an executor holds no more than it computes at once.
     */
    public static void makeRoom() {
        List.copyOf(WAITING).stream().filter(WAITING::remove).forEach(sent -> sent.direct.forEach(Lending::moveToDisk));
    }

    @Override
    public Iterator<Tuple2<Integer, GradientShard>> send(SortedMap<Integer, GradientShard> parts, Runnable free) {
        Sent sent = new Sent(free);
        TaskContext.get().addTaskCompletionListener((TaskCompletionListener) task -> sent.endTask());
        if (!Lending.isPossible()) {
            return GradientTransfer.keyed(parts);
        }
        Lending.keepExecutorFor(loans.rdd());
        long bytes = parts.values().stream()
                .mapToLong(part -> (long) ((DeviceValues) part.held()).length() * LentGradient.width(part.transport()))
                .sum();
        StorageLevel level = Lending.roomFor(bytes, GROWTH);
        SortedMap<Integer, GradientShard> lent = new ConcurrentSkipListMap<>();
        Queue<Map.Entry<Integer, GradientShard>> left = new ConcurrentLinkedQueue<>(parts.entrySet());
        Callable<Boolean> lender = () -> {
            for (Map.Entry<Integer, GradientShard> next = left.poll(); next != null; next = left.poll()) {
                lent.put(next.getKey(), lend(next.getValue(), level, sent));
            }
            return true;
        };
        // The heap has room for as many shards as a gather holds.
        int threads = Math.min(GatheredShards.AT_ONCE, Runtime.getRuntime().availableProcessors());
        TaskThreads.runAll(Collections.nCopies(Math.min(threads, parts.size()), lender));
        return GradientTransfer.keyed(lent);
    }

    /** Returns the part as it is if Spark refuses the loan. */
    private GradientShard lend(GradientShard part, StorageLevel level, Sent sent) {
        DeviceValues values = (DeviceValues) part.held();
        Optional<Lending> lending;
        if (values.gpu() < 0 && part.transport() == GradientTransport.FLOAT32) {
            ByteBuffer own = values.bytes();
            sent.readers.incrementAndGet();
            lending = Lending.of(loans.rdd(), own, level, sent::endRead);
            lending.ifPresent(sent.direct::add);
        } else {
            byte[] encoded = LentGradient.encoded(values, part.transport());
            lending = Lending.of(loans.rdd(), ByteBuffer.wrap(encoded), level, () -> ArrayPool.release(encoded));
        }
        return lending.map(own -> part.with(new LentGradient(own.loan(), part.transport())))
                .orElse(part);
    }

    /** Waits, or the next gradient would find these in its way. */
    @Override
    public void finish(JavaSparkContext spark, TaskResources resources) {
        loans.end(true);
    }

    /** One task's gradient, which is freed when the task and all loans of its own memory have ended. */
    private static final class Sent {
        private final Runnable free;
        private final Queue<Lending> direct = new ConcurrentLinkedQueue<>();
        private final AtomicInteger readers = new AtomicInteger(1);

        Sent(Runnable free) {
            this.free = free;
        }

        void endTask() {
            WAITING.add(this);
            endRead();
        }

        void endRead() {
            if (readers.decrementAndGet() == 0) {
                WAITING.remove(this);
                free.run();
            }
        }
    }
}
