package org.waggle.executor.prompt.task;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.waggle.common.failure.Check;

/** Parses dataset labels: a boolean, a number, or a JSON list of them. */
public final class Labels {
    private static final ObjectMapper JSON = new ObjectMapper();

    private static final Set<String> POSITIVE = Set.of("true", "yes", "good", "correct", "desirable");
    private static final Set<String> NEGATIVE = Set.of("false", "no", "bad", "incorrect", "undesirable");

    private Labels() {}

    /** Whether a text is one of the words that stand for 0 or 1, such as false or good. */
    public static boolean isWord(String text) {
        String word = text.strip().toLowerCase(Locale.ROOT);
        return POSITIVE.contains(word) || NEGATIVE.contains(word);
    }

    /** Whether a label, or any label of a list, is below 0.5; false for text that is no label, such as a category. */
    public static boolean isNegative(String text) {
        return Stream.of(text.toLowerCase(Locale.ROOT).split("[\\[\\],\"]"))
                .anyMatch(label -> value(label.strip()) < 0.5);
    }

    private static double value(String label) {
        return POSITIVE.contains(label) ? 1 : NEGATIVE.contains(label) ? 0 : number(label);
    }

    /**
     * Parses the label of a completion, or the labels of its steps.
     *
     * @return at least one label, each in [0, 1]
     * @throws org.waggle.common.failure.InvalidValueException if a label is missing, malformed or out of range
     */
    public static double[] parse(String text) {
        String value = text.strip().toLowerCase(Locale.ROOT);
        if (!value.startsWith("[")) {
            return new double[] {label(value, text)};
        }
        JsonNode list = list(value, text);
        Check.that(!list.isEmpty(), "label", text, "must have one for each step");
        double[] labels = new double[list.size()];
        for (int step = 0; step < labels.length; step++) {
            labels[step] = label(list.get(step).asText(), text);
        }
        return labels;
    }

    /**
     * Parses the margin of a pair.
     *
     * @throws org.waggle.common.failure.InvalidValueException unless it is a finite number >= 0
     */
    public static double margin(String text) {
        double margin = number(text.strip());
        Check.that(margin >= 0 && Double.isFinite(margin), "margin", text, "must be a number >= 0");
        return margin;
    }

    private static JsonNode list(String value, String text) {
        try {
            return JSON.readTree(value);
        } catch (JsonProcessingException e) {
            Check.that(false, "label", text, "must be a JSON list");
            throw new IllegalStateException(e);
        }
    }

    private static double label(String normalized, String text) {
        double value = value(normalized);
        Check.that(value >= 0 && value <= 1, "label", text, "must be true, false or numbers in [0, 1]");
        return value;
    }

    private static double number(String text) {
        try {
            return Double.parseDouble(text);
        } catch (NumberFormatException e) {
            return Double.NaN;
        }
    }
}
