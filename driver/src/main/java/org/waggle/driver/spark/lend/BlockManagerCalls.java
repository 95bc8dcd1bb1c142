package org.waggle.driver.spark.lend;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.spark.SparkEnv;
import org.apache.spark.network.buffer.ManagedBuffer;
import org.apache.spark.network.buffer.NioManagedBuffer;
import org.apache.spark.network.shuffle.BlockFetchingListener;
import org.apache.spark.network.shuffle.DownloadFile;
import org.apache.spark.network.shuffle.DownloadFileManager;
import org.apache.spark.network.shuffle.DownloadFileWritableChannel;
import org.apache.spark.network.util.TransportConf;
import org.apache.spark.storage.BlockId;
import org.apache.spark.storage.BlockManager;
import org.apache.spark.storage.BlockManagerId;
import org.apache.spark.storage.RDDBlockId;
import org.apache.spark.storage.StorageLevel;
import org.apache.spark.util.io.ChunkedByteBuffer;
import scala.reflect.ClassTag;
import scala.reflect.ClassTag$;

/**
 * All that lending asks of Spark's private interfaces. On an unknown Spark, a call may throw a {@link LinkageError}.
 */
final class BlockManagerCalls {
    /** Each write to a socket or a file first copies a whole chunk off the heap, however little is accepted. */
    private static final int CHUNK_BYTES = 1 << 18;

    private BlockManagerCalls() {}

    private static BlockManager manager() {
        return SparkEnv.get().blockManager();
    }

    private static BlockId id(Loan loan) {
        return new RDDBlockId(loan.rdd(), loan.number());
    }

    static Loan address(int rdd, int number, int bytes) {
        BlockManagerId here = manager().blockManagerId();
        return new Loan(here.executorId(), here.host(), here.port(), rdd, number, bytes);
    }

    static long usedStorageBytes() {
        return SparkEnv.get().memoryManager().onHeapStorageMemoryUsed();
    }

    static long maxStorageBytes() {
        return SparkEnv.get().memoryManager().maxOnHeapStorageMemory();
    }

    /**
     * Stores bytes without telling the driver, and returns whether Spark has kept them in memory.
     *
     * @param dropped runs when Spark removes such bytes from its memory
     */
    static boolean put(Loan loan, ByteBuffer bytes, StorageLevel level, Runnable dropped)
            throws ReflectiveOperationException {
        if (!(Boolean) call(manager(), "putBytes", id(loan), new LentBytes(bytes, dropped), level, false)) {
            throw new IllegalStateException("Spark did not store " + id(loan));
        }
        return manager().memoryStore().contains(id(loan));
    }

    /**
     * Tells the driver that this executor has cached a block of an RDD that no task reads. The block is empty and is
     * not stored, so it cannot be evicted. Its level is memory, since a shuffle service could serve a file.
     */
    static void reportCached(int rdd) throws ReflectiveOperationException {
        BlockId block = new RDDBlockId(rdd, 0);
        call(
                manager().master(),
                "updateBlockInfo",
                manager().blockManagerId(),
                block,
                StorageLevel.MEMORY_ONLY(),
                0L,
                0L);
    }

    /** Calls a method that has more parameters in later versions of Spark. Those get Scala's defaults. */
    private static Object call(Object target, String name, Object... first) throws ReflectiveOperationException {
        Method method = Arrays.stream(target.getClass().getMethods())
                .filter(each -> each.getName().equals(name))
                .findAny()
                .orElseThrow(() -> new NoSuchMethodException(name));
        List<Object> arguments = new ArrayList<>(List.of(first));
        for (int i = first.length; i < method.getParameterCount(); i++) {
            arguments.add(
                    method.getParameterTypes()[i] == ClassTag.class
                            ? ClassTag$.MODULE$.AnyRef()
                            : target.getClass()
                                    .getMethod(name + "$default$" + (i + 1))
                                    .invoke(target));
        }
        return method.invoke(target, arguments.toArray());
    }

    /** Waits until Spark has stopped sending the block. */
    static void remove(Loan loan) {
        manager().removeBlock(id(loan), false);
    }

    static void readHere(Loan loan, Fetch fetch) throws IOException {
        ManagedBuffer block = manager().getLocalBlockData(id(loan));
        try (InputStream bytes = block.createInputStream()) {
            fetch.readAll(bytes);
        } finally {
            block.release();
        }
    }

    static void startFetch(Loan loan, Fetch fetch) {
        Download download = new Download(fetch);
        String[] blocks = {id(loan).name()};
        manager()
                .blockTransferService()
                .fetchBlocks(loan.host(), loan.port(), loan.executor(), blocks, download, download);
    }

    /** Memory that Spark must give back instead of freeing it. */
    private static final class LentBytes extends ChunkedByteBuffer {
        private final transient Runnable dropped;

        LentBytes(ByteBuffer bytes, Runnable dropped) {
            super(IntStream.rangeClosed(0, Math.max(0, bytes.limit() - 1) / CHUNK_BYTES)
                    .map(chunk -> chunk * CHUNK_BYTES)
                    .mapToObj(from -> bytes.slice(from, Math.min(CHUNK_BYTES, bytes.limit() - from)))
                    .toArray(ByteBuffer[]::new));
            this.dropped = dropped;
        }

        @Override
        public void dispose() {
            dropped.run();
        }
    }

    /** Stands in for the temporary file of a fetch to disk, which Spark opens again for each retry. */
    private record Download(Fetch fetch) implements DownloadFileManager, DownloadFile, BlockFetchingListener {
        @Override
        public DownloadFileWritableChannel openForWriting() {
            Fetch.Attempt attempt = fetch.restart();
            return new DownloadFileWritableChannel() {
                @Override
                public int write(ByteBuffer piece) {
                    return attempt.write(piece);
                }

                @Override
                public ManagedBuffer closeAndRead() {
                    return new NioManagedBuffer(ByteBuffer.allocate(0));
                }

                @Override
                public boolean isOpen() {
                    return true;
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public void onBlockFetchSuccess(String block, ManagedBuffer empty) {
            fetch.succeed();
        }

        @Override
        public void onBlockFetchFailure(String block, Throwable cause) {
            fetch.fail(cause);
        }

        @Override
        public DownloadFile createTempFile(TransportConf conf) {
            return this;
        }

        @Override
        public boolean registerTempFileToClean(DownloadFile file) {
            return true;
        }

        @Override
        public boolean delete() {
            return true;
        }

        @Override
        public String path() {
            return "memory";
        }
    }
}
