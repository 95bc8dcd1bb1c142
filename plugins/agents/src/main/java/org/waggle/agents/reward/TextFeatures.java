package org.waggle.agents.reward;

import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Seed;

/**
 * A text as a sparse vector of norm 1: the hashed set of its character n-grams up to length 3, and the whole text.
 *
 * @param indices distinct and below {@link #SIZE}; each has the value {@link #value}
 */
record TextFeatures(int[] indices) {
    static final int SIZE = 512;
    private static final int LONGEST = 3;

    static TextFeatures of(String text) {
        Stream<String> grams = IntStream.rangeClosed(1, LONGEST)
                .boxed()
                .flatMap(n -> IntStream.rangeClosed(n, text.length()).mapToObj(end -> text.substring(end - n, end)));
        return new TextFeatures(Stream.concat(grams, Stream.of("\0" + text))
                .mapToInt(gram -> (int) new Seed(gram.hashCode()).below(SIZE))
                .distinct()
                .toArray());
    }

    double value() {
        return 1 / Math.sqrt(indices.length);
    }
}
