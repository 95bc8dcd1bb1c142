package org.waggle.driver.observe.progress;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.driver.observe.metrics.MetricsLine;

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

    /** Returns a line for each named held-out set, such as {@code gsm8k: held-out 0.47 ± 0.03}. */
    static List<String> ofSets(MetricsLine line) {
        return line.bySet().entrySet().stream()
                .filter(set -> !of(set.getValue()).isEmpty())
                .map(set -> set.getKey() + ": " + of(set.getValue()))
                .toList();
    }

    /** Returns the closing summary's lines about the named held-out sets: their last results, and any initial ones. */
    static String summary(List<MetricsLine> lines) {
        Map<String, String> initial = new TreeMap<>();
        Map<String, String> last = new TreeMap<>();
        for (MetricsLine line : lines) {
            line.bySet().forEach((set, own) -> (line.isInitial() ? initial : last).put(set, of(own)));
        }
        return last.entrySet().stream()
                .filter(set -> !set.getValue().isEmpty())
                .map(set -> "  set         %s: %s%s\n"
                        .formatted(
                                set.getKey(),
                                set.getValue(),
                                initial.containsKey(set.getKey())
                                        ? "; before training: " + initial.get(set.getKey())
                                        : ""))
                .collect(Collectors.joining());
    }
}
