package org.waggle.driver.train.stage;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.data.Group;
import org.waggle.executor.prompt.image.ProblemImages;
import scala.Tuple2;

/** Groups a task's rows into Arrow batches by destination partition (bucket). */
public final class Batches {
    /**
     * The size limit in bytes for the attachments, such as images, of one Arrow batch. A new batch is started beyond
     * it, because each batch must fit in one array.
     */
    private static final long ATTACHED_BYTES = 64L << 20;

    private Batches() {}

    /** Encodes rows in order as at least one batch. A batch exceeds 64 MiB of attachments only if its one row does. */
    public static <T> List<ArrowBatch> split(
            List<T> rows, ToLongFunction<T> attached, Function<List<T>, ArrowBatch> encode) {
        List<ArrowBatch> batches = new ArrayList<>();
        int from = 0;
        long bytes = 0;
        for (int to = 0; to < rows.size(); to++) {
            long more = attached.applyAsLong(rows.get(to));
            if (to > from && bytes + more > ATTACHED_BYTES) {
                batches.add(encode.apply(rows.subList(from, to)));
                from = to;
                bytes = 0;
            }
            bytes += more;
        }
        batches.add(encode.apply(rows.subList(from, rows.size())));
        return batches;
    }

    /**
     * Encodes rows that have no attachments as one Arrow batch per destination partition ({@code bucket}), preserving
     * their order.
     */
    public static <T> Iterator<Tuple2<Integer, ArrowBatch>> byBucket(
            List<T> rows, Function<T, Integer> bucket, Function<List<T>, ArrowBatch> encode) {
        return byBucket(rows, bucket, row -> 0, encode);
    }

    /**
     * Groups rows by destination partition ({@code bucket}), preserving their order. Each partition's rows are
     * {@link #split} into Arrow batches.
     */
    public static <T> Iterator<Tuple2<Integer, ArrowBatch>> byBucket(
            List<T> rows,
            Function<T, Integer> bucket,
            ToLongFunction<T> attached,
            Function<List<T>, ArrowBatch> encode) {
        SortedMap<Integer, List<T>> buckets = new TreeMap<>();
        rows.forEach(row -> buckets.computeIfAbsent(bucket.apply(row), key -> new ArrayList<>())
                .add(row));
        return buckets.entrySet().stream()
                .flatMap(entry -> split(entry.getValue(), attached, encode).stream()
                        .map(batch -> new Tuple2<>(entry.getKey(), batch)))
                .iterator();
    }

    /** Returns the bytes of a group's attachments and of its prompt's images. */
    static long attachedBytes(Group group) {
        return group.attachedBytes() + ProblemImages.length(group.problem());
    }

    /** Decodes all batches into one list of rows. */
    public static <T> List<T> rows(Iterator<ArrowBatch> batches, Function<ArrowBatch, List<T>> decode) {
        List<T> rows = new ArrayList<>();
        batches.forEachRemaining(batch -> rows.addAll(decode.apply(batch)));
        return rows;
    }
}
