package org.waggle.gym.task;

import java.util.Optional;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * A rule that maps a row of cells to another; a cell is 0 or a colour from 1 to 9.
 *
 * @param inputs samples valid input rows
 * @param output transforms an input row
 */
record ArcRule(Inputs inputs, Output output) {
    /** Samples a row of the given size; empty if the sample is invalid for the rule. */
    interface Inputs {
        Optional<int[]> sample(SequentialRandom random, int size);
    }

    /** Maps a row to a row of the same size, without modifying the input. */
    interface Output {
        int[] of(int[] row);
    }

    /** Returns this rule with left and right swapped. */
    ArcRule mirrored() {
        return new ArcRule(
                (random, size) -> inputs.sample(random, size).map(ArcRule::reversed),
                row -> reversed(output.of(reversed(row))));
    }

    private static int[] reversed(int[] row) {
        return row(row.length, index -> row[row.length - 1 - index]);
    }

    /** Builds a row by computing each cell from its index. */
    static int[] row(int size, IntUnaryOperator cell) {
        return IntStream.range(0, size).map(cell).toArray();
    }
}
