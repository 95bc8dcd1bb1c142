package org.waggle.gym.reward;

import org.jspecify.annotations.Nullable;

/**
 * Scores the fraction of the answer's length that the ground truth makes up: 1 for an exact match, 0 if it is absent.
 */
record Containment() implements GymScorer {
    @Override
    public double score(@Nullable String answer, GymEntry entry) {
        String wanted = entry.answer();
        if (answer == null || answer.isEmpty() || !answer.contains(wanted)) {
            return 0;
        }
        return (double) PythonStrings.length(wanted) / PythonStrings.length(answer);
    }
}
