package org.waggle.driver.progress;

import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.driver.metrics.MetricsLine;

/** Formats the main results of an evaluation. */
final class EvaluationText {
    private EvaluationText() {}

    /** Returns each evaluator's score and the validation loss, such as {@code held-out 0.47 ± 0.03, loss 0.512}. */
    static String of(MetricsLine line) {
        return Stream.concat(
                        line.heldOutScores().stream().map(score -> score.evaluator() + " " + score.text()),
                        line.number(MetricsLine.VALIDATION_LOSS).stream()
                                .mapToObj(loss -> ValidationText.of(line, "eval/")))
                .collect(Collectors.joining(", "));
    }
}
