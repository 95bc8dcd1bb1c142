package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.CellJson;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.Dataset;
import org.waggle.executor.prompt.task.RowTask;

/**
 * The choices of one multiple-choice row. The prompt lists them as A, B, C, and the answer becomes that letter.
 *
 * @param texts the choices in the order shown; empty for a row without choices
 * @param labels their labels in the data, in lower case; empty if the data have none
 */
record AnswerChoices(List<String> texts, List<String> labels) {
    /**
     * Prefix of the column roles {@code answer_from_0} and {@code answer_from_1}. Such a column holds the number of the
     * correct choice, counted from 0 or 1.
     */
    static final String NUMBERED_FROM = "answer_from_";

    /** The role of a column that holds the correct choice's text, even where that looks like a letter or a number. */
    static final String BY_TEXT = NUMBERED_FROM + "text";

    private static final int MAX_CHOICES = 26;
    private static final Pattern LETTERED = Pattern.compile("(?s)\\(?([A-Za-z]) ?[.):]\\s*(.*)");

    static AnswerChoices of(RoleValues row) throws BadRow {
        AnswerChoices choices = row.has(RowTask.CHOICES) ? ofColumn(row) : ofColumns(row);
        if (choices.texts.size() > MAX_CHOICES) {
            throw new BadRow("it has %d choices (must be at most %d)", choices.texts.size(), MAX_CHOICES);
        }
        return choices;
    }

    private static AnswerChoices ofColumn(RoleValues row) throws BadRow {
        JsonNode value = CellJson.parsed(row.value(RowTask.CHOICES));
        if (value.path("text").isArray()) {
            return of(
                    Json.elements(value.path("text")),
                    Json.elements(value.path("label")).map(JsonNode::asText));
        }
        if (value.isObject()) {
            List<String> keys = RowValues.names(value).stream()
                    .filter(value::hasNonNull)
                    .sorted()
                    .toList();
            return of(keys.stream().map(value::path), keys.stream());
        }
        if (!value.isArray() && !RowValues.isEmpty(value)) {
            throw new BadRow(
                    "column '%s' is %s (must be a list of choices, in CSV as JSON)",
                    row.column(RowTask.CHOICES), RowValues.kind(value));
        }
        if (isSorted(row)) {
            return shuffled(row, Json.elements(value));
        }
        return of(
                Json.elements(value).map(item -> item.has("text") ? item.path("text") : item),
                value.findValuesAsText("label").stream());
    }

    private static Map<String, JsonNode> columns(RoleValues row) throws BadRow {
        Map<String, JsonNode> choices = new TreeMap<>();
        for (String role : row.settings().columns().keySet()) {
            if (role.startsWith(RowTask.CHOICE)) {
                choices.put(role.substring(RowTask.CHOICE.length()), row.value(role));
            }
        }
        return choices;
    }

    private static AnswerChoices ofColumns(RoleValues row) throws BadRow {
        Map<String, JsonNode> choices = columns(row);
        choices.values().removeIf(RowValues::isEmpty);
        return isAnswerAChoice(row)
                ? shuffled(row, choices.values().stream())
                : of(choices.values().stream(), choices.keySet().stream());
    }

    /** In the data's order, the correct choice would have the same letter in every row. */
    private static AnswerChoices shuffled(RoleValues row, Stream<JsonNode> choices) throws BadRow {
        String prompt = row.text(RowTask.PROMPT);
        return of(
                choices.sorted(Comparator.comparing(
                        choice -> Fingerprint.of(prompt + choice).name())),
                Stream.empty());
    }

    /** TruthfulQA lists the correct choice first. */
    private static boolean isSorted(RoleValues row) {
        return row.column(RowTask.CHOICES).equals("mc1_targets.choices");
    }

    private static AnswerChoices of(Stream<JsonNode> texts, Stream<String> labels) {
        return new AnswerChoices(
                texts.map(text -> RowValues.shown(text).strip()).toList(),
                labels.map(label -> label.toLowerCase(Locale.ROOT)).toList());
    }

    private static boolean isAnswerAChoice(RoleValues row) {
        return row.settings().columns().entrySet().stream()
                .anyMatch(role -> role.getKey().startsWith(RowTask.CHOICE)
                        && role.getValue().equals(row.column(RowTask.ANSWER)));
    }

    /** Returns the part of the prompt that lists the choices; empty without choices. */
    String listing() {
        boolean areLettered = IntStream.range(0, texts.size()).allMatch(i -> {
            Matcher choice = LETTERED.matcher(texts.get(i));
            return choice.matches() && choice.group(1).equalsIgnoreCase(letter(i));
        });
        return texts.isEmpty()
                ? ""
                : IntStream.range(0, texts.size())
                        .mapToObj(i -> letter(i) + ". "
                                + (areLettered ? LETTERED.matcher(texts.get(i)).replaceFirst("$2") : texts.get(i)))
                        .collect(Collectors.joining("\n", "", "\n\n" + RowTask.CHOICE_INSTRUCTION));
    }

    /** Returns the letter of the correct choice; empty if the answer is withheld, as in many test splits. */
    String answer(RoleValues row, String answer) throws BadRow {
        String key = answer.strip();
        if (key.isEmpty() || (key.equals("-1") && !texts.contains(key))) {
            return "";
        }
        boolean isText = isAnswerAChoice(row) || (row.has(BY_TEXT) && texts.contains(key) && !mayBeIndex(row, key));
        int index = isText ? texts.indexOf(key) : asShown(row, unambiguousIndex(row, key));
        if (index < 0 || index >= texts.size()) {
            throw new BadRow(
                    "column '%s' is '%s' (must be the letter, the text or the index from 0 of one of the %d choices)",
                    row.column(RowTask.ANSWER), OneLine.of(key), texts.size());
        }
        return letter(index);
    }

    /** One stray value beside a list makes all answers look like texts, which must not shift its positions. */
    private static boolean mayBeIndex(RoleValues row, String key) {
        return row.has(RowTask.CHOICES) && row.settings().hasDetectedColumns() && key.matches("[0-9]+");
    }

    private int asShown(RoleValues row, int stored) throws BadRow {
        if (!isSorted(row)) {
            return stored;
        }
        JsonNode choice = CellJson.parsed(row.value(RowTask.CHOICES)).path(stored);
        return texts.indexOf(RowValues.shown(choice).strip());
    }

    /** An answer such as "3" or "A" may name a position, or be the text of another choice. */
    private int unambiguousIndex(RoleValues row, String key) throws BadRow {
        int index = index(row, key);
        boolean isOtherText = texts.contains(key)
                && index >= 0
                && index < texts.size()
                && !texts.get(index).equals(key);
        if (isOtherText
                && !labelsDecide(key)
                && row.value(RowTask.ANSWER).isTextual()
                && row.settings().hasDetectedColumns()) {
            throw new BadRow(
                    "column '%s' is %s, the position of one choice and the text of another (store positions as integers, or give that column the role %s too)",
                    row.column(RowTask.ANSWER), key, BY_TEXT);
        }
        return index;
    }

    /** Labels say nothing about a letter if they are numbers, or if the choices are just those labels again. */
    private boolean labelsDecide(String key) {
        if (!key.matches("[A-Za-z]")) {
            return !labels.isEmpty();
        }
        return labels.contains(key.toLowerCase(Locale.ROOT))
                && !texts.stream().allMatch(text -> labels.contains(text.toLowerCase(Locale.ROOT)));
    }

    private int index(RoleValues row, String key) throws BadRow {
        JsonNode value = row.value(RowTask.ANSWER);
        if (value.isArray()) {
            List<Integer> marks =
                    Json.elements(value).map(mark -> mark.asInt(-1)).toList();
            boolean isOneHot = marks.size() == texts.size() && Collections.frequency(marks, 1) == 1;
            return isOneHot ? marks.indexOf(1) : marks.size() == 1 ? marks.get(0) : -1;
        }
        if (key.matches("[0-9]{1,2}")) {
            return numbered(row, key);
        }
        String label = key.replaceFirst("^\\(?(\\w)[.)]$", "$1").toLowerCase(Locale.ROOT);
        int letter = labels.contains(label)
                ? labels.indexOf(label)
                : label.matches("[a-z]") ? filled(row, label.charAt(0) - 'a') : -1;
        boolean isLetter = letter >= 0 && letter < texts.size() && !(key.equals(label) && texts.contains(key));
        return isLetter ? letter : texts.indexOf(key);
    }

    private int numbered(RoleValues row, String key) throws BadRow {
        for (int first = 0; first <= 1; first++) {
            if (row.settings().columns().containsKey(NUMBERED_FROM + first)) {
                return filled(row, Integer.parseInt(key) - first);
            }
        }
        int index = byConvention(row, key);
        if (index == texts.size()) {
            // Not a BadRow: dropping these rows would leave all others with the wrong letter.
            throw RunException.input(
                    "Invalid column '%s': %s with %d choices (if it counts from 1, add %s1: %s to task.columns; otherwise %s0)",
                    row.column(RowTask.ANSWER),
                    key,
                    texts.size(),
                    NUMBERED_FROM,
                    row.column(RowTask.ANSWER),
                    NUMBERED_FROM);
        }
        return index;
    }

    private int byConvention(RoleValues row, String key) throws BadRow {
        int index = filled(row, Integer.parseInt(key));
        // A class label counts from 0 even beside columns sol1 and sol2, as in PIQA.
        if (row.column(RowTask.ANSWER).equalsIgnoreCase(RowTask.LABEL)) {
            return index;
        }
        if (labels.contains("1")) {
            return labels.contains(key) ? labels.indexOf(key) : texts.indexOf(key);
        }
        int byText = texts.indexOf(key);
        if (byText < 0 || row.value(RowTask.ANSWER).isNumber()) {
            return index;
        }
        if (byText != index
                && index < texts.size()
                && row.settings() instanceof Dataset files
                && files.format() == DataFormat.CSV) {
            throw new BadRow(
                    "column '%s' is %s, the index of one choice and the text of another (use letters)",
                    row.column(RowTask.ANSWER), key);
        }
        return byText;
    }

    /** Returns a choice's position once the empty columns are left out, or -1 if it is a gap between others. */
    private static int filled(RoleValues row, int position) throws BadRow {
        List<Boolean> empty =
                columns(row).values().stream().map(RowValues::isEmpty).toList();
        if (position < 0 || (position < empty.lastIndexOf(false) && empty.get(position))) {
            return -1;
        }
        return position - Collections.frequency(empty.subList(0, Math.min(position, empty.size())), true);
    }

    private static String letter(int index) {
        return Character.toString('A' + index);
    }
}
