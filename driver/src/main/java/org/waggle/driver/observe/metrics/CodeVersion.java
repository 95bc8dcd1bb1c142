package org.waggle.driver.observe.metrics;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The version of a run's Python rewards and environments, as its metrics record it. Scores of different versions are
 * never compared, because a correction may change their scale.
 *
 * @param number 0 for the code that the run began with
 * @param rescored the evaluation of the best step so far, repeated with this version; empty if there is none
 */
public record CodeVersion(int number, Optional<Rescored> rescored) {
    private static final String NUMBER = "code_version";
    private static final String RESCORED = "rescored/";
    private static final String STEP = RESCORED + "step";
    private static final Pattern SCORE =
            Pattern.compile("(node/[^/]+/)?(reward/mean|eval/.+/(pass@1|mean-score)(_se)?)");

    /** The evaluators' metrics of an earlier step. */
    public record Rescored(int step, Map<String, Double> numbers) {}

    /** Returns the version that scored a line. Only a version's first line has what it rescored. */
    public static CodeVersion of(MetricsLine line) {
        int number = (int) line.number(NUMBER).orElse(0);
        if (line.number(STEP).isEmpty()) {
            return new CodeVersion(number, Optional.empty());
        }
        Map<String, Double> numbers = new LinkedHashMap<>();
        line.numbers().forEach((name, value) -> {
            if (name.startsWith(RESCORED) && !name.equals(STEP)) {
                numbers.put(name.substring(RESCORED.length()), value);
            }
        });
        return new CodeVersion(
                number, Optional.of(new Rescored((int) line.number(STEP).orElseThrow(), numbers)));
    }

    /** Returns whether this version scored a line. */
    public boolean hasScored(MetricsLine line) {
        return of(line).number == number;
    }

    /** Records this version in a step's metrics, in place of any other. {@code before} has the earlier steps. */
    public void mark(Map<String, Double> numbers, List<MetricsLine> before) {
        numbers.keySet().removeIf(name -> name.equals(NUMBER) || name.startsWith(RESCORED));
        if (number > 0) {
            numbers.put(NUMBER, (double) number);
        }
        if (!before.isEmpty() && !hasScored(before.get(before.size() - 1))) {
            rescored.ifPresent(best -> {
                numbers.put(STEP, (double) best.step());
                best.numbers().forEach((name, value) -> numbers.put(RESCORED + name, value));
            });
        }
    }

    /**
     * Returns a run's lines with only those rewards and held-out scores that can be compared with its last: those that
     * the same version measured, at their step or later.
     */
    public static List<MetricsLine> comparable(List<MetricsLine> lines) {
        if (lines.isEmpty()) {
            return lines;
        }
        CodeVersion last = of(lines.get(lines.size() - 1));
        Map<Integer, Map<String, Double>> rescored = new HashMap<>();
        lines.stream()
                .filter(last::hasScored)
                .flatMap(line -> of(line).rescored.stream())
                .forEach(best -> rescored.put(best.step(), best.numbers()));
        return lines.stream()
                .map(line -> last.hasScored(line)
                        ? line
                        : withScores(line, line.isInitial() ? Map.of() : rescored.getOrDefault(line.step(), Map.of())))
                .toList();
    }

    private static MetricsLine withScores(MetricsLine line, Map<String, Double> scores) {
        Map<String, Double> numbers = new LinkedHashMap<>(line.numbers());
        numbers.keySet().removeIf(SCORE.asMatchPredicate());
        numbers.putAll(scores);
        return new MetricsLine(line.step(), line.phase(), line.node(), line.updates(), numbers, line.hints());
    }
}
