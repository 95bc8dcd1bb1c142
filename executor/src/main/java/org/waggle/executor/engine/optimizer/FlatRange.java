package org.waggle.executor.engine.optimizer;

import java.io.Serializable;

/**
 * A range of a model's flat parameter vector.
 *
 * @param from start index, inclusive
 * @param to end index, exclusive
 */
public record FlatRange(long from, long to) implements Serializable {
    public FlatRange {
        if (from < 0 || to < from) {
            throw new IllegalArgumentException("Invalid range: [%d, %d) (must be 0 <= from <= to)".formatted(from, to));
        }
    }
}
