package org.waggle.driver.spark.lend;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.waggle.driver.spark.peer.Peers;

/** A loan's bytes on their way into a destination. Nothing is written there after {@link #await} has ended. */
public final class Fetch {
    /** Stays in the CPU's cache, and is a multiple of any value's size. */
    private static final int CHUNK_BYTES = 1 << 17;

    /** The RDD whose loans were last lost on each executor. Each of them would otherwise wait for Spark's retries. */
    private static final Map<String, Integer> LOST = new ConcurrentHashMap<>();

    private final Loan loan;
    private final Destination destination;
    private final ByteBuffer chunk;
    private final CompletableFuture<Boolean> done = new CompletableFuture<>();
    private @Nullable Attempt current;

    /** Takes a loan's bytes in order, on any thread. After a retry it gets them again from the start. */
    @FunctionalInterface
    public interface Destination {
        /**
         * Copies a chunk.
         *
         * @param offset where the chunk begins in the loan, in bytes
         * @param chunk little-endian, from 0 to its limit
         */
        void put(int offset, ByteBuffer chunk);
    }

    Fetch(Loan loan, Destination destination) {
        this.loan = loan;
        this.destination = destination;
        this.chunk = ByteBuffer.allocate(Math.min(CHUNK_BYTES, loan.bytes())).order(ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * Starts to fetch a loan of another executor in the background. One of this executor is read by {@link #await}. The
     * loan is lost as soon as Spark removes its executor.
     */
    public static Fetch start(Loan loan, Destination destination) {
        Fetch fetch = new Fetch(loan, destination);
        if (LOST.getOrDefault(loan.executor(), -1) == loan.rdd()) {
            fetch.fail(new IOException("Another of its loans was lost"));
        } else if (!loan.isHere() && Peers.isRemoved(loan.executor())) {
            fetch.fail(new IOException("Spark has removed that executor"));
        } else if (!loan.isHere()) {
            BlockManagerCalls.startFetch(loan, fetch);
        }
        return fetch;
    }

    /** Waits until the destination has all bytes. */
    public void await() throws LostLoanException {
        if (loan.isHere() && !done.isDone()) {
            readHere();
        }
        awaitDone();
    }

    /** Counts the loan as lost unless it has arrived within this time. */
    void limitTo(Duration limit) {
        CompletableFuture.delayedExecutor(limit.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> fail(new TimeoutException("No answer in %d s".formatted(limit.toSeconds()))));
    }

    void awaitDone() throws LostLoanException {
        try {
            done.get();
        } catch (ExecutionException e) {
            LOST.put(loan.executor(), loan.rdd());
            throw new LostLoanException(loan, e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("The task was interrupted while it fetched a shard");
        } finally {
            abandon();
        }
    }

    private synchronized void abandon() {
        done.cancel(false);
        current = null;
    }

    private void readHere() {
        try {
            BlockManagerCalls.readHere(loan, this);
            succeed();
        } catch (Exception e) {
            // Includes checked exceptions, which Scala does not declare.
            fail(e);
        }
    }

    void readAll(InputStream bytes) throws IOException {
        Attempt attempt = restart();
        while (attempt.received < loan.bytes()) {
            int count = bytes.read(chunk.array(), chunk.position(), chunk.remaining());
            if (count < 0) {
                throw new EOFException();
            }
            attempt.advance(count);
        }
    }

    /** Begins again, and from now on ignores what earlier attempts still deliver. */
    synchronized Attempt restart() {
        Attempt attempt = new Attempt();
        chunk.clear();
        current = done.isDone() ? null : attempt;
        return attempt;
    }

    synchronized void succeed() {
        if (current != null && current.received == loan.bytes()) {
            done.complete(true);
        } else {
            fail(new IOException("The block has another size"));
        }
    }

    void fail(Throwable cause) {
        done.completeExceptionally(cause);
    }

    /** One transfer of the bytes from their start. */
    final class Attempt {
        private int received;

        /** Consumes the next bytes, and returns their number. */
        int write(ByteBuffer piece) {
            int size = piece.remaining();
            synchronized (Fetch.this) {
                if (current == this && size > loan.bytes() - received) {
                    current = null;
                }
                while (current == this && piece.hasRemaining()) {
                    int count = Math.min(piece.remaining(), chunk.remaining());
                    piece.get(chunk.array(), chunk.position(), count);
                    advance(count);
                }
            }
            piece.position(piece.limit());
            return size;
        }

        private void advance(int count) {
            received += count;
            chunk.position(chunk.position() + count);
            if (!chunk.hasRemaining() || received == loan.bytes()) {
                destination.put(received - chunk.position(), chunk.flip());
                chunk.clear();
            }
        }
    }
}
