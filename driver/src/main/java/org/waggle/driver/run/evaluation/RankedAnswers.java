package org.waggle.driver.run.evaluation;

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
import org.waggle.common.failure.RunException;
import org.waggle.driver.train.stage.heldout.Measurement;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Evaluates a reward on a file of answers labelled as correct or incorrect, with one problem per line.
 *
 * @param file JSON Lines: {@code {"scores": […], "right": [0]}} or, with a scorer, {@code {"prompt", "completions":
 *     […], "right": [0]}} plus any fields that its rewards read
 * @param judge scores the answers; empty if the file contains the scores
 * @param threshold the minimum score that classifies an answer as correct; empty to measure ranking only
 * @param extra further metrics to measure
 */
public record RankedAnswers(
        Path file,
        Optional<TextScorer> judge,
        OptionalDouble threshold,
        List<RankingMetric> extra,
        RankingProtocol protocol) {
    private static final String SCORES = "scores";
    private static final String COMPLETIONS = "completions";
    private static final String RIGHT = "right";

    /**
     * Returns the {@link Ranking} metrics over all problems. A threshold adds {@code agreement}, the fraction of a
     * problem's answers classified correctly, and {@code always_wrong}, the agreement of a baseline that rejects
     * everything. With a threshold or extra metrics, a problem's answers may be all correct or all incorrect.
     *
     * @throws RunException if a line is invalid; the message has its number
     */
    public SortedMap<String, Measurement> measured(Consumer<String> log) {
        List<SortedMap<String, Double>> problems = new ArrayList<>();
        Unscored unscored = new Unscored();
        protocol.reader().accept(file, line -> {
            boolean[] right = right(line, list(line, answers()).size());
            double[] scores = judge.map(it -> scores(line, right, it, unscored)).orElseGet(() -> scores(line));
            problems.add(metrics(scores, right));
            extra.forEach(metric -> metric.add(scores, right));
        });
        if (problems.isEmpty()) {
            throw RunException.input("Cannot evaluate %s: it is empty (must have a line for each problem)", file);
        }
        log.accept(unscored.warning());
        SortedMap<String, Measurement> measured = Measurement.over(problems);
        extra.forEach(metric -> measured.putAll(metric.measured()));
        return measured;
    }

    private SortedMap<String, Double> metrics(double[] scores, boolean[] right) {
        double[] ofRight = scores(scores, index -> right[index]);
        double[] ofWrong = scores(scores, index -> !right[index]);
        SortedMap<String, Double> metrics =
                ofRight.length == 0 || ofWrong.length == 0 ? new TreeMap<>() : new Ranking(ofRight, ofWrong).metrics();
        threshold.ifPresent(min -> {
            long agreed = DoubleStream.of(ofRight).filter(score -> score >= min).count()
                    + DoubleStream.of(ofWrong).filter(score -> score < min).count();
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
                .mapToDouble(index -> all[index])
                .toArray();
    }

    private double[] scores(JsonLine line, boolean[] right, TextScorer scorer, Unscored unscored) {
        List<String> texts = completions(line);
        return protocol.scoring().scores(line, right, indices -> {
            List<String> group = indices.stream().map(texts::get).toList();
            return unscored.scores(
                    scorer.scoreTexts(line, Set.of(SCORES, COMPLETIONS, RIGHT), group), ", " + line.place());
        });
    }

    private static List<String> completions(JsonLine line) {
        if (!line.fields().hasNonNull(TextScorer.PROMPT) && !line.fields().hasNonNull(RowTask.MESSAGES)) {
            throw line.missing(TextScorer.PROMPT, "the prompt of the completions");
        }
        JsonNode given = line.fields().get(COMPLETIONS);
        List<String> texts = new ArrayList<>();
        for (int index = 0; index < given.size(); index++) {
            JsonNode text = given.get(index);
            if (!text.isTextual()) {
                throw line.invalid("%s[%d]".formatted(COMPLETIONS, index), text, "must be text");
            }
            texts.add(text.textValue());
        }
        return texts;
    }

    private static double[] scores(JsonLine line) {
        JsonNode given = line.fields().get(SCORES);
        double[] scores = new double[given.size()];
        for (int index = 0; index < scores.length; index++) {
            JsonNode score = given.get(index);
            if (!score.isNumber() || !Double.isFinite(score.doubleValue())) {
                throw line.invalid("%s[%d]".formatted(SCORES, index), score, "must be a finite number");
            }
            scores[index] = score.doubleValue();
        }
        return scores;
    }

    /**
     * Returns whether each answer is correct, [answers]. If only ranking is measured, the line must have both correct
     * and incorrect answers.
     */
    private boolean[] right(JsonLine line, int answers) {
        JsonNode places = list(line, RIGHT);
        boolean[] right = new boolean[answers];
        for (JsonNode place : places) {
            // Accept 0.0: data frames write integers as floats in columns with missing values.
            if (!place.canConvertToExactIntegral() || place.doubleValue() < 0 || place.doubleValue() >= answers) {
                throw line.invalid(RIGHT, place, "must be an index in [0, %d)".formatted(answers));
            }
            right[place.intValue()] = true;
        }
        long count = IntStream.range(0, answers).filter(index -> right[index]).count();
        if (answers == 0 || (threshold.isEmpty() && extra.isEmpty() && (count == 0 || count == answers))) {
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
