package org.waggle.executor.engine;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongBinaryOperator;
import org.waggle.executor.engine.optimizer.FlatRange;

/**
 * Where the values of a flat vector are among the vectors of a model's parts. Several parts may hold a value, such as
 * tied embeddings. The first of them has the original.
 */
public final class VectorDivision {
    private final List<Run> runs = new ArrayList<>();
    private final List<Run> originals = new ArrayList<>();
    private final long[] sizes;
    private final long size;

    /**
     * Consecutive values of the whole vector that are consecutive in one part.
     *
     * @param from index of the first value in the whole vector
     * @param to the index after the last
     * @param offset index of the first value in the part's vector
     */
    public record Run(int part, long from, long to, long offset) {
        /** Returns the number of values. */
        public long length() {
            return to - from;
        }

        private Optional<Run> within(long start, long end) {
            long first = Math.max(from, start);
            long after = Math.min(to, end);
            return first < after ? Optional.of(new Run(part, first, after, offset + first - from)) : Optional.empty();
        }
    }

    /** Values that a later part holds too. */
    public record Duplicate(Run original, Run copy) {}

    /** Takes the ascending ranges that each part holds one after another. Together they must leave no gap. */
    public VectorDivision(List<List<FlatRange>> parts) {
        this(parts, (offset, size) -> 0);
    }

    private VectorDivision(List<List<FlatRange>> parts, LongBinaryOperator gap) {
        this.sizes = new long[parts.size()];
        for (int part = 0; part < sizes.length; part++) {
            for (FlatRange range : parts.get(part)) {
                sizes[part] += gap.applyAsLong(range.from(), sizes[part]);
                append(part, range);
            }
        }
        this.size = runs.stream().mapToLong(Run::to).max().orElse(0);
        for (long at = 0; at < size; at = originals.get(originals.size() - 1).to()) {
            originals.add(originalFrom(at));
        }
    }

    /** Returns the division of a model's weights among parts with these layouts. */
    public static VectorDivision of(List<ParameterLayout> parts) {
        return new VectorDivision(parts.stream().map(ParameterLayout::ranges).toList(), ParameterLayout::gap);
    }

    /** Returns the division of a vector that one part holds. */
    public static VectorDivision whole(long size) {
        return new VectorDivision(List.of(List.of(new FlatRange(0, size))));
    }

    private void append(int part, FlatRange range) {
        Run before = runs.isEmpty() ? null : runs.get(runs.size() - 1);
        if (before != null && before.part() == part && before.to() == range.from()) {
            runs.set(runs.size() - 1, new Run(part, before.from(), range.to(), before.offset()));
        } else {
            runs.add(new Run(part, range.from(), range.to(), sizes[part]));
        }
        sizes[part] += range.to() - range.from();
    }

    private Run originalFrom(long at) {
        Run first = within(runs, at, at + 1).get(0);
        long end = runs.stream()
                .filter(run -> run.part() <= first.part() && run.to() > at)
                .mapToLong(run -> run.part() == first.part() ? run.to() : run.from())
                .min()
                .orElseThrow();
        return new Run(first.part(), at, end, first.offset());
    }

    /** Returns the number of values of the whole vector. */
    public long size() {
        return size;
    }

    /** Returns the length of a part's vector. */
    public long size(int part) {
        return sizes[part];
    }

    /** Returns all places of the values in [from, to). */
    List<Run> places(long from, long to) {
        FlatVector.requireRange(from, to, size);
        return within(runs, from, to);
    }

    /** Returns one place for each value in [from, to), in order. */
    public List<Run> originals(long from, long to) {
        FlatVector.requireRange(from, to, size);
        return within(originals, from, to);
    }

    /** Returns the places that are no originals, in the order of the parts. */
    public List<Duplicate> duplicates() {
        return runs.stream()
                .flatMap(run -> originals(run.from(), run.to()).stream()
                        .filter(original -> original.part() != run.part())
                        .map(original -> new Duplicate(
                                original,
                                run.within(original.from(), original.to()).orElseThrow())))
                .toList();
    }

    private static List<Run> within(List<Run> some, long from, long to) {
        return some.stream().flatMap(run -> run.within(from, to).stream()).toList();
    }
}
