package org.waggle.driver.evaluation;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.failure.RunException;
import org.waggle.driver.stage.Measurement;
import org.waggle.executor.task.RowTask;

/**
 * A file of answers that are known to be right or wrong, a problem a line.
 *
 * @param file JSON Lines: {@code {"scores": […], "right": [0]}}, or with a judge {@code {"prompt", "completions": […],
 *     "right": [0]}} and whatever else its rewards read
 * @param judge scores the answers; empty where the file says the scores
 * @param threshold score from which an answer is taken for right; empty where answers are only ranked
 * @param comparesFilters whether to measure {@link FilterReliability} too
 */
public record RankedAnswers(Path file, Optional<TextScorer> judge, OptionalDouble threshold, boolean comparesFilters) {
    private static final String SCORES = "scores";
    private static final String COMPLETIONS = "completions";
    private static final String RIGHT = "right";

    /**
     * Metrics of {@link Ranking} over all problems. With a threshold also {@code agreement}, the share of a problem's
     * answers that are taken for what they are, and {@code always_wrong}, the same of a judge that accepts nothing;
     * then, and when comparing filters, a problem may have right answers alone, or none.
     *
     * @throws RunException for a line that can't be measured, with its number
     */
    public SortedMap<String, Measurement> measured(Consumer<String> log) {
        List<SortedMap<String, Double>> problems = new ArrayList<>();
        Unscored unscored = new Unscored();
        FilterReliability filters = new FilterReliability();
        JsonLine.each(file, line -> {
            boolean[] right = right(line, list(line, answers()).size());
            double[] scores = judge.map(it -> unscored.scores(judged(line, it), ", " + line.place()))
                    .orElseGet(() -> scores(line));
            problems.add(metrics(scores, right));
            if (comparesFilters) {
                filters.add(scores, right);
            }
        });
        if (problems.isEmpty()) {
            throw RunException.input("Cannot evaluate %s: it is empty (must have a line for each problem)", file);
        }
        log.accept(unscored.told());
        SortedMap<String, Measurement> measured = Measurement.over(problems);
        if (comparesFilters) {
            measured.putAll(filters.measured());
        }
        return measured;
    }

    private SortedMap<String, Double> metrics(double[] scores, boolean[] right) {
        double[] ofRight = scores(scores, place -> right[place]);
        double[] ofWrong = scores(scores, place -> !right[place]);
        SortedMap<String, Double> metrics =
                ofRight.length == 0 || ofWrong.length == 0 ? new TreeMap<>() : new Ranking(ofRight, ofWrong).metrics();
        threshold.ifPresent(least -> {
            long agreed = DoubleStream.of(ofRight)
                            .filter(score -> score >= least)
                            .count()
                    + DoubleStream.of(ofWrong).filter(score -> score < least).count();
            metrics.put("agreement", (double) agreed / scores.length);
            metrics.put("always_wrong", (double) ofWrong.length / scores.length);
        });
        return metrics;
    }

    private String answers() {
        return judge.isPresent() ? COMPLETIONS : SCORES;
    }

    private static double[] scores(double[] all, Predicate<Integer> wanted) {
        return IntStream.range(0, all.length)
                .filter(wanted::test)
                .mapToDouble(place -> all[place])
                .toArray();
    }

    private static ScoredGroup judged(JsonLine line, TextScorer judge) {
        if (!line.fields().hasNonNull(TextScorer.PROMPT) && !line.fields().hasNonNull(RowTask.MESSAGES)) {
            throw line.missing(TextScorer.PROMPT, "the prompt of the completions");
        }
        JsonNode given = line.fields().get(COMPLETIONS);
        List<String> texts = new ArrayList<>();
        for (int place = 0; place < given.size(); place++) {
            JsonNode text = given.get(place);
            if (!text.isTextual()) {
                throw line.invalid("%s[%d]".formatted(COMPLETIONS, place), text, "must be text");
            }
            texts.add(text.textValue());
        }
        return judge.judged(line, Set.of(SCORES, COMPLETIONS, RIGHT), texts);
    }

    private static double[] scores(JsonLine line) {
        JsonNode given = line.fields().get(SCORES);
        double[] scores = new double[given.size()];
        for (int place = 0; place < scores.length; place++) {
            JsonNode score = given.get(place);
            if (!score.isNumber() || !Double.isFinite(score.doubleValue())) {
                throw line.invalid("%s[%d]".formatted(SCORES, place), score, "must be a finite number");
            }
            scores[place] = score.doubleValue();
        }
        return scores;
    }

    /** Which answers are right, [answers]; where they are only ranked at least one, and not all. */
    private boolean[] right(JsonLine line, int answers) {
        JsonNode places = list(line, RIGHT);
        boolean[] right = new boolean[answers];
        for (JsonNode place : places) {
            // Tables write whole numbers as 0.0 where a value is missing elsewhere.
            if (!place.canConvertToExactIntegral() || place.doubleValue() < 0 || place.doubleValue() >= answers) {
                throw line.invalid(RIGHT, place, "must be an index in [0, %d)".formatted(answers));
            }
            right[place.intValue()] = true;
        }
        long count = IntStream.range(0, answers).filter(place -> right[place]).count();
        if (answers == 0 || (threshold.isEmpty() && !comparesFilters && (count == 0 || count == answers))) {
            throw line.invalid(
                    RIGHT,
                    places,
                    "%d of %d answers are correct, must be at least 1 and not all".formatted(count, answers));
        }
        return right;
    }

    private static JsonNode list(JsonLine line, String name) {
        JsonNode list = line.fields().path(name);
        if (list.isMissingNode() || list.isNull()) {
            throw line.missing(
                    name,
                    switch (name) {
                        case SCORES -> "one score per completion; or set --reward SPEC to score completions";
                        case COMPLETIONS -> "a list of strings; to read scores instead, omit --reward";
                        default -> "zero-based indices of the correct completions";
                    });
        }
        if (!list.isArray()) {
            throw line.invalid(name, list, "must be a list");
        }
        return list;
    }
}
