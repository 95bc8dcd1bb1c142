package org.waggle.driver.observe.progress;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.observe.metrics.NumberText;

/** Formats the results of validation. */
final class ValidationText {
    private ValidationText() {}

    /**
     * Formats the loss and any pair or label accuracy whose metric names start with {@code prefix}, such as {@code loss
     * 0.512, accuracy 0.75}.
     */
    static String of(MetricsLine line, String prefix) {
        return "loss " + NumberText.fixed(line.number(prefix + "loss").orElseThrow(), 3)
                + Stream.of("rewards/accuracies", "labels/accuracy")
                        .flatMapToDouble(name -> line.number(prefix + name).stream())
                        .mapToObj(accuracy -> ", accuracy " + NumberText.fixed(accuracy, 2))
                        .findFirst()
                        .orElse("");
    }

    /** Returns the closing summary's line about the last phase; empty if that has no validation loss. */
    static String summary(List<MetricsLine> lines) {
        List<MetricsLine> validated = lines.stream()
                .filter(line -> line.phase().equals(lines.get(lines.size() - 1).phase()))
                .filter(line -> line.number(MetricsLine.VALIDATION_LOSS).isPresent())
                .toList();
        if (validated.isEmpty()) {
            return "";
        }
        MetricsLine last = validated.get(validated.size() - 1);
        MetricsLine lowest = Collections.min(validated, Comparator.comparingDouble(ValidationText::loss));
        return "  validation  %s at step %d%s%s%s\n"
                .formatted(
                        of(last, "eval/"),
                        last.step(),
                        loss(lowest) < loss(last)
                                ? " (lowest: %s at step %d)".formatted(NumberText.fixed(loss(lowest), 3), lowest.step())
                                : "",
                        last.number("eval/final/loss").isPresent()
                                ? "; on the final examples: " + of(last, "eval/final/")
                                : "",
                        validated.get(0).isInitial() ? "; before training: " + of(validated.get(0), "eval/") : "");
    }

    private static double loss(MetricsLine line) {
        return line.number(MetricsLine.VALIDATION_LOSS).orElseThrow();
    }
}
