package org.waggle.research.reward;

import java.nio.ByteBuffer;
import java.nio.DoubleBuffer;
import java.util.List;
import java.util.function.Function;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;
import org.waggle.research.reward.HeadPosterior.Comparison;

/**
 * The state of {@link PosteriorReward}, as big-endian doubles: the dimensions d, the number of queries, the posterior,
 * then the labelled comparisons. Scoring reads only the fixed-size part before the comparisons.
 *
 * @param bytes empty until the first query
 */
record PosteriorState(byte[] bytes) {
    private static final int HEADER = 2;

    static byte[] encode(DoubleStream values) {
        double[] all = values.toArray();
        ByteBuffer buffer = ByteBuffer.allocate(all.length * Double.BYTES);
        buffer.asDoubleBuffer().put(all);
        return buffer.array();
    }

    /** Deserializes a single pairwise comparison. */
    static Comparison comparison(byte[] encoded) {
        return Comparison.read(ByteBuffer.wrap(encoded).asDoubleBuffer(), encoded.length / Double.BYTES - 2);
    }

    boolean isEmpty() {
        return bytes.length == 0;
    }

    /** Returns the number of oracle calls, including calls that gave no label. */
    double queries() {
        return isEmpty() ? 0 : values().get(1);
    }

    int labels() {
        return isEmpty() ? 0 : stored().remaining() / (dimensions() + 2);
    }

    HeadPosterior posterior(int dimensions, double ridge) {
        return isEmpty()
                ? HeadPosterior.prior(dimensions, ridge)
                : HeadPosterior.read(values().position(HEADER), dimensions);
    }

    /** Returns the state after at least one query. A query that failed has the label NaN. */
    PosteriorState after(List<Comparison> queried, double ridge) {
        int dimensions = queried.get(0).difference().length;
        List<Comparison> seen = isEmpty() ? List.of() : comparisons();
        List<Comparison> added =
                queried.stream().filter(each -> !Double.isNaN(each.label())).toList();
        return new PosteriorState(encode(Stream.of(
                        DoubleStream.of(dimensions, queries() + queried.size()),
                        posterior(dimensions, ridge).after(seen, added, ridge).values(),
                        Stream.concat(seen.stream(), added.stream()).flatMapToDouble(Comparison::values))
                .flatMapToDouble(Function.identity())));
    }

    private List<Comparison> comparisons() {
        DoubleBuffer stored = stored();
        int dimensions = dimensions();
        return Stream.generate(() -> Comparison.read(stored, dimensions))
                .limit(labels())
                .toList();
    }

    private DoubleBuffer stored() {
        return values().position(HEADER + dimensions() * (1 + dimensions()));
    }

    private int dimensions() {
        return (int) values().get(0);
    }

    private DoubleBuffer values() {
        return ByteBuffer.wrap(bytes).asDoubleBuffer();
    }
}
