package org.waggle.executor.score.reward.math;

import java.util.Comparator;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A span of text that may be the answer, or part of it.
 *
 * @param start start index, inclusive
 * @param end end index, exclusive
 * @param value parses the span lazily; empty if parsing fails
 */
record Candidate(int start, int end, Supplier<Optional<MathExpression>> value) {
    /** Orders by latest end, then longest first. */
    static final Comparator<Candidate> LAST =
            Comparator.comparingInt(Candidate::end).reversed().thenComparingInt(Candidate::start);

    /** Orders by earliest start, then longest first. */
    static final Comparator<Candidate> FIRST = Comparator.comparingInt(Candidate::start)
            .thenComparing(Comparator.comparingInt(Candidate::end).reversed());
}
