package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.Serializable;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.lang.ref.Reference;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;
import org.apache.spark.ContextCleaner;
import org.apache.spark.SparkContext;
import org.apache.spark.SparkEnv;
import org.apache.spark.storage.BlockManager;

/**
 * What a JVM holds after a full garbage collection.
 *
 * @param bytes the bytes of the live instances of each class that has many
 * @param counts threads, open files, Spark's blocks and shuffle files, and the live instances of each watched class
 */
record Footprint(long heapBytes, Map<String, Long> bytes, Map<String, Long> counts) implements Serializable {
    private static final Pattern ROW = Pattern.compile("(?m)^ *\\d+: +(\\d+) +(\\d+) +(\\S+)");

    /** DJL's and Arrow's objects own native memory. Spark's other classes fill buffers of a fixed size. */
    private static final Pattern WATCHED = Pattern.compile("(org\\.waggle|ai\\.djl|org\\.apache\\.(arrow|hadoop|parquet"
            + "|spark\\.(rdd|broadcast|ShuffleStatus|ShuffleDependency|sql\\.classic))).*");

    private static final Pattern RDD = Pattern.compile(".*(\\.rdd\\.\\w*RDD\\d?|Rdd)");

    private static final Duration PATIENCE = Duration.ofMinutes(5);

    /** Measures the driver, after Spark has removed the blocks of all collected RDDs and broadcasts. */
    static Footprint ofDriver(SparkContext spark) {
        long end = System.nanoTime() + PATIENCE.toNanos();
        for (System.gc(); hasGarbage(spark); System.gc()) {
            while (hasGarbage(spark)) {
                assertThat(end - System.nanoTime())
                        .as("time for Spark's cleaner")
                        .isPositive();
                LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
            }
        }
        try {
            spark.listenerBus().waitUntilEmpty(PATIENCE.toMillis());
        } catch (TimeoutException e) {
            throw new IllegalStateException(e);
        }
        return ofThisJvm();
    }

    private static boolean hasGarbage(SparkContext spark) {
        try {
            Field watched = ContextCleaner.class.getDeclaredField("referenceBuffer");
            watched.setAccessible(true);
            return ((Set<?>) watched.get(spark.cleaner().get()))
                    .stream().anyMatch(reference -> ((Reference<?>) reference).refersTo(null));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Spark's cleaner has changed", e);
        }
    }

    static Footprint ofThisJvm() {
        long heapBytes = liveBytes();
        Map<String, Long> counts = new TreeMap<>();
        Map<String, Long> bytes = new TreeMap<>();
        for (Matcher row = ROW.matcher(histogram()); row.find(); ) {
            bytes.merge(row.group(3), Long.parseLong(row.group(2)), Long::sum);
            if (WATCHED.matcher(row.group(3)).matches()) {
                counts.merge(row.group(3), Long.parseLong(row.group(1)), Long::sum);
            }
            if (RDD.matcher(row.group(3)).matches()) {
                counts.merge("RDDs", Long.parseLong(row.group(1)), Long::sum);
            }
        }
        // The next measurement includes this one.
        counts.values().removeIf(count -> count == 1);
        bytes.values().removeIf(size -> size < 10_000);
        BlockManager blocks = SparkEnv.get().blockManager();
        counts.put("blocks", (long)
                blocks.getMatchingBlockIds(block -> !block.isShuffle()).size());
        counts.put("files of blocks and shuffles", (long)
                blocks.diskBlockManager().getAllFiles().size());
        counts.put("threads", lastingThreads());
        counts.put(
                "open files",
                ((UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
                        .getOpenFileDescriptorCount());
        return new Footprint(heapBytes, bytes, counts);
    }

    /** The serial collector leaves megabytes of dead objects in place, except in every fourth full collection. */
    private static long liveBytes() {
        long least = Long.MAX_VALUE;
        for (int collection = 0; collection < 4; collection++) {
            System.gc();
            // The current usage would include the buffers that threads have taken since.
            long used = ManagementFactory.getMemoryPoolMXBeans().stream()
                    .filter(pool -> pool.getType() == MemoryType.HEAP)
                    .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                    .sum();
            least = Math.min(least, used);
        }
        return least;
    }

    /** Collects all garbage, and lists the rest by class. */
    private static String histogram() {
        try {
            return (String) ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "gcClassHistogram",
                            new Object[] {new String[0]},
                            new String[] {String[].class.getName()});
        } catch (JMException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Leaves out the idle threads of pools that end them after a while, whose number depends on the clock. */
    private static long lastingThreads() {
        return Thread.getAllStackTraces().values().stream()
                .map(stack -> Arrays.stream(stack)
                        .map(StackTraceElement::getMethodName)
                        .toList())
                .filter(methods -> !(methods.contains("getTask") && methods.contains("poll")))
                .count();
    }

    /** Names the classes whose bytes have grown most since an earlier footprint. */
    String largestGrowthSince(Footprint earlier) {
        return bytes.entrySet().stream()
                .map(type -> Map.entry(type.getKey(), type.getValue() - earlier.bytes.getOrDefault(type.getKey(), 0L)))
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(12)
                .toList()
                .toString();
    }

    long count(String name) {
        return counts.getOrDefault(name, 0L);
    }

    /** Returns the counts that have grown by at least {@code least} since an earlier footprint, with their growth. */
    Map<String, Long> grownSince(Footprint earlier, long least) {
        Map<String, Long> grown = new TreeMap<>();
        counts.forEach((name, count) -> grown.put(name, count - earlier.count(name)));
        grown.values().removeIf(growth -> growth < least);
        return grown;
    }

    @Override
    public String toString() {
        return "heap %,d bytes, %d RDDs, %d blocks, %d shuffle and block files, %d threads, %d open files"
                .formatted(
                        heapBytes,
                        count("RDDs"),
                        count("blocks"),
                        count("files of blocks and shuffles"),
                        count("threads"),
                        count("open files"));
    }
}
