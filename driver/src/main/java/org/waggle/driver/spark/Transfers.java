package org.waggle.driver.spark;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.spark.HashPartitioner;
import org.apache.spark.SparkEnv;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaFutureAction;
import org.apache.spark.api.java.JavaPairRDD;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.storage.StorageLevel;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import scala.Tuple2;
import scala.collection.Iterator;

/**
 * Spark's operations that serialize data, in forms that work with any serializer. Kryo cannot write records, may
 * require registration, and accepts no further registrator once a session runs. Values must be {@code Serializable}.
 */
public final class Transfers {
    private Transfers() {}

    /** Shuffles key-value pairs and returns only the values. Works for any value type. */
    interface Shuffle {
        <V> JavaRDD<V> apply(JavaPairRDD<Integer, V> pairs);
    }

    /** Returns all values, in the order of the partitions. */
    public static <T> List<T> collect(JavaRDD<T> values) {
        return Actions.run(values, new SerializeAll<>()).stream()
                .flatMap(bytes -> Transfers.<List<T>>deserialize(bytes).stream())
                .toList();
    }

    /** Returns the first value, and reads no more partitions than that takes. */
    public static <T> Optional<T> first(JavaRDD<T> values) {
        return values.map(Transfers::serialize).take(1).stream().findFirst().map(Transfers::deserialize);
    }

    /** Returns all values, sorted on the driver. Equal ones keep the order of the partitions. */
    public static <T> List<T> collectSorted(JavaRDD<T> values, Comparator<T> order) {
        return collect(values).stream().sorted(order).toList();
    }

    /** As {@link #collect}, with a concurrent job for each RDD. */
    static <T> List<T> collectEach(List<JavaRDD<T>> rdds) {
        List<JavaFutureAction<List<byte[]>>> jobs = rdds.stream()
                .map(values -> values.map(Transfers::serialize).collectAsync())
                .toList();
        try {
            List<T> all = new ArrayList<>();
            for (JavaFutureAction<List<byte[]>> job : jobs) {
                job.get().forEach(bytes -> all.add(deserialize(bytes)));
            }
            return all;
        } catch (ExecutionException e) {
            throw new CompletionException(e.getCause());
        } catch (InterruptedException e) {
            throw RunException.interrupted(FailureKind.STOPPED, "Stopped while waiting for the executors", e);
        } finally {
            jobs.forEach(job -> job.cancel(true));
        }
    }

    /** Returns an RDD with one partition for each value, or with one empty partition if there is none. */
    public static <T> JavaRDD<T> parallelize(JavaSparkContext spark, List<T> values) {
        return spark.parallelize(values.stream().map(Transfers::serialize).toList(), Math.max(1, values.size()))
                .map(Transfers::deserialize);
    }

    /** Broadcasts a value. */
    public static <T> Broadcast<T> broadcast(JavaSparkContext spark, T value) {
        return new EnvelopeBroadcast<>(spark.broadcast(Envelope.wrap(value)));
    }

    /** Persists shards or Arrow batches. Read, checkpoint and {@link #unpersist} the result, not the argument. */
    public static <T> JavaRDD<T> persist(JavaRDD<T> values, StorageLevel level) {
        return KryoTypes.areMissingFrom(values.context().getConf())
                ? persistAny(values, level)
                : RunRdds.named(values.persist(level));
    }

    /** As {@link #persist}, for types that {@link KryoTypes} does not register. */
    public static <T> JavaRDD<T> persistAny(JavaRDD<T> values, StorageLevel level) {
        return RunRdds.named(EnvelopeRdd.persist(values, level));
    }

    /**
     * As {@link #persist}, in a single process, for values that Spark should not count against its storage memory. The
     * caller must know that they fit the heap.
     */
    public static <T> JavaRDD<T> persistUncounted(JavaRDD<T> values) {
        return RunRdds.named(EnvelopeRdd.persistUncounted(values));
    }

    /**
     * Unpersists an RDD that may have been checkpointed locally. {@code RDD.unpersist} would warn that it cannot be
     * computed again, which is intended, and happens at every update.
     *
     * @param blocking whether to wait for the executors, as long as none of them is lost or silent
     */
    public static void unpersist(JavaRDD<?> persisted, boolean blocking) {
        if (!blocking || persisted.context().isLocal()) {
            remove(persisted, blocking);
        } else if (!BlockRemoval.await(persisted.context().env(), () -> remove(persisted, true))) {
            // Spark forgets the RDD only when such a call returns.
            remove(persisted, false);
        }
    }

    /** Unpersists an RDD and deletes the shuffles that it was computed from, without waiting. */
    public static void discard(JavaRDD<?> persisted) {
        unpersist(persisted, false);
        persisted.rdd().cleanShuffleDependencies(false);
    }

    private static void remove(JavaRDD<?> persisted, boolean blocking) {
        if (persisted.rdd().isLocallyCheckpointed()) {
            persisted.context().unpersistRDD(persisted.id(), blocking);
        } else {
            persisted.unpersist(blocking);
        }
    }

    /** Shuffles each batch to the partition that its key names, from 0 to {@code partitions - 1}. */
    public static JavaRDD<ArrowBatch> byPartition(JavaRDD<Tuple2<Integer, ArrowBatch>> batches, int partitions) {
        return shuffle(JavaPairRDD.fromJavaRDD(batches), new Shuffle() {
            @Override
            public <V> JavaRDD<V> apply(JavaPairRDD<Integer, V> pairs) {
                // An integer is its own hash code.
                return pairs.partitionBy(new HashPartitioner(partitions)).values();
            }
        });
    }

    /**
     * Shuffles shards or Arrow batches, in envelopes if necessary. Setting a serializer for the shuffle alone would not
     * work, because spills use the session's serializer.
     */
    static <T> JavaRDD<T> shuffle(JavaPairRDD<Integer, T> pairs, Shuffle shuffle) {
        return KryoTypes.areMissingFrom(pairs.context().getConf())
                ? shuffle.apply(pairs.mapValues(Envelope::wrap)).map(Envelope::unwrap)
                : shuffle.apply(pairs);
    }

    private static final class SerializeAll<T> extends Actions.PartitionFunction<T, byte[]> {
        @Override
        public byte[] apply(TaskContext task, Iterator<T> values) {
            return serialize(SparkTypes.list(values.toList()));
        }
    }

    private static byte[] serialize(Object value) {
        ByteBuffer buffer = SparkEnv.get().closureSerializer().newInstance().serialize(value, SparkTypes.anyTag());
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }

    @SuppressWarnings("TypeParameterUnusedInFormals") // Each caller has serialized a T.
    private static <T> T deserialize(byte[] bytes) {
        return SparkEnv.get()
                .closureSerializer()
                .newInstance()
                .deserialize(ByteBuffer.wrap(bytes), SparkTypes.<T>anyTag());
    }

    /** Returns {@code count} partitions, each of which holds its own index. */
    public static JavaRDD<Integer> indices(JavaSparkContext spark, int count) {
        return spark.parallelize(IntStream.range(0, count).boxed().toList(), count);
    }
}
