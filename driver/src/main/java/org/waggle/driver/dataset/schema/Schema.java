package org.waggle.driver.dataset.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.Serializable;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.BinaryType;
import org.apache.spark.sql.types.BooleanType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.waggle.executor.prompt.task.Labels;

/** The columns of a dataset, merged over its rows. Each keeps one shortened sample of its most general type. */
public final class Schema implements Serializable {
    /** The placeholder value for a numeric column in {@link #addTypes}. */
    private static final JsonNode ANY_SCALAR = JsonNodeFactory.instance.numberNode(0);

    /** The placeholder value for a text column of which only the type is known. */
    public static final JsonNode ANY_TEXT = JsonNodeFactory.instance.textNode("text");

    /** The placeholder value for a binary column of which only the type is known. */
    public static final JsonNode ANY_BINARY = JsonNodeFactory.instance.textNode("some binary data");

    /** The columns that a column {@code text} may be the passage of, or may have been made from. The first counts. */
    public static final List<String> QUESTIONS = List.of("question", "instruction", "query", "input");

    /** The columns whose reply a column {@code text} may give away. The first counts. */
    public static final List<String> REPLIES = List.of("completion", "response", "output", "answer", "target");

    private static final long serialVersionUID = 1;
    private static final Pattern NUMBER =
            Pattern.compile("-?(0|[1-9][0-9]{0,19})(\\.[0-9]{1,30})?([eE][-+]?[0-9]{1,3})?");
    private static final Pattern INDEX = Pattern.compile("[0-9]{1,2}");
    private static final Pattern ONE_LETTER = Pattern.compile("[A-Za-z]");
    /** A choice's letter may have brackets, as in (A). */
    private static final int LETTER_LENGTH = 3;

    /**
     * In a range of indices, these stand for a text of up to {@link #LETTER_LENGTH} characters, and for a longer one.
     */
    private static final int LETTER = -1;

    private static final int WORD = -2;
    private static final int SAMPLE_CHARACTERS = 64;
    /**
     * The maximum keys recorded per nested object; further keys are ignored. An object may be a map whose keys differ
     * in every row.
     */
    private static final int MAX_NESTED_KEYS = 64;

    private final ObjectNode samples = JsonNodeFactory.instance.objectNode();
    private final Map<String, Range> indices = new HashMap<>();
    private final Map<String, Integer> longestLists = new HashMap<>();

    /** The rows whose {@code text} lacks their question, minus those whose {@code text} contains it. */
    private long passages;

    /** The rows whose {@code text} has their question and then their reply, minus the others. */
    private long derived;

    private record Range(int min, int max) implements Serializable {
        Range and(Range other) {
            return new Range(Math.min(min, other.min), Math.max(max, other.max));
        }
    }

    /** Value types, from the narrowest to the most general. */
    private enum Generality {
        EMPTY,
        LABEL,
        NUMBER,
        ANY
    }

    /** Merges a row, or the {@link #samples} of another schema, into this one and returns it. */
    public Schema add(JsonNode row) {
        row.properties().forEach(column -> measure(column.getKey(), column.getValue()));
        String text = text(row, "text");
        String question = text.isEmpty() ? "" : first(row, QUESTIONS);
        if (!question.isEmpty()) {
            String reply = first(row, REPLIES);
            int at = text.indexOf(question);
            passages += at < 0 ? 1 : -1;
            derived += at >= 0 && !reply.isEmpty() && text.indexOf(reply, at + question.length()) >= 0 ? 1 : -1;
        }
        return addTypes(row);
    }

    private static String first(JsonNode row, List<String> names) {
        return names.stream()
                .map(name -> text(row, name))
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse("");
    }

    private static String text(JsonNode row, String name) {
        for (Map.Entry<String, JsonNode> column : row.properties()) {
            if (column.getKey().strip().equalsIgnoreCase(name)) {
                return column.getValue().asText().strip();
            }
        }
        return "";
    }

    /** Returns whether the column {@code text} holds a passage for a column of {@link #QUESTIONS}. */
    public boolean hasPassages() {
        return passages > 0;
    }

    /** Returns whether the column {@code text} was made from the question and the reply. */
    public boolean hasDerivedTexts() {
        return derived > 0;
    }

    /** Merges a row of placeholders, which show the columns' types but not their ranges, and returns this schema. */
    public Schema addTypes(JsonNode placeholders) {
        merge(samples, placeholders, Integer.MAX_VALUE);
        return this;
    }

    /** Merges the types of a table's columns, and returns this schema. */
    public Schema addTypes(StructType types) {
        return addTypes(placeholder(types));
    }

    private static JsonNode placeholder(DataType type) {
        if (type instanceof ArrayType list) {
            return JsonNodeFactory.instance.arrayNode().add(placeholder(list.elementType()));
        }
        if (type instanceof StructType struct) {
            ObjectNode object = JsonNodeFactory.instance.objectNode();
            for (StructField field : struct.fields()) {
                object.set(field.name(), placeholder(field.dataType()));
            }
            return object;
        }
        if (type instanceof BinaryType) {
            return ANY_BINARY;
        }
        if (type instanceof BooleanType) {
            return JsonNodeFactory.instance.booleanNode(false);
        }
        return type instanceof NumericType ? ANY_SCALAR : ANY_TEXT;
    }

    /** Merges the schema of further rows into this one. */
    public void addAll(Schema other) {
        merge(samples, other.samples, Integer.MAX_VALUE);
        passages += other.passages;
        derived += other.derived;
        other.longestLists.forEach((column, length) -> longestLists.merge(column, length, Math::max));
        other.indices.forEach((column, range) -> indices.merge(column, range, Range::and));
    }

    private void measure(String column, JsonNode value) {
        if (value.isArray()) {
            measureList(column, value.size());
        } else if (!RowValues.isEmpty(value)) {
            measureScalar(column, value.asText());
        }
    }

    /** Records the length of one list of a column, for {@link #longestList}. */
    public void measureList(String column, int length) {
        longestLists.merge(column, length, Math::max);
    }

    private void measureScalar(String column, String value) {
        int index = INDEX.matcher(value).matches()
                ? Integer.parseInt(value)
                : value.strip().length() <= LETTER_LENGTH ? LETTER : WORD;
        // A letter counts as far as its place in the alphabet.
        int place = ONE_LETTER.matcher(value).matches() ? Character.toUpperCase(value.charAt(0)) - 'A' + 1 : index;
        indices.merge(column, new Range(index, place), Range::and);
    }

    /** Whether a top-level column holds only integers, with exactly this minimum and maximum, both in [0, 99]. */
    public boolean spans(String column, int min, int max) {
        return new Range(min, max).equals(indices.get(column));
    }

    /** Whether a top-level column has a value that is neither the letter nor the number of one of so many choices. */
    public boolean exceedsLabels(String column, int choices) {
        Range range = indices.get(column);
        return range != null && (range.min() == WORD || range.max() > choices);
    }

    /** Returns the length of the longest list in a top-level column; 0 if it has none. */
    public int longestList(String column) {
        return longestLists.getOrDefault(column, 0);
    }

    private static void merge(ObjectNode known, JsonNode row, int maxKeys) {
        for (Map.Entry<String, JsonNode> column : row.properties()) {
            JsonNode sample = known.get(column.getKey());
            JsonNode value = column.getValue();
            if (sample instanceof ObjectNode nested) {
                merge(nested, value, MAX_NESTED_KEYS);
            } else if (sample == null ? known.size() < maxKeys : isMoreGeneral(value, sample)) {
                known.set(column.getKey(), shortened(value));
            }
        }
    }

    private static boolean isMoreGeneral(JsonNode value, JsonNode sample) {
        return generality(value).compareTo(generality(sample)) > 0;
    }

    private static Generality generality(JsonNode value) {
        if (RowValues.isEmpty(value)) {
            return Generality.EMPTY;
        }
        String text = value.asText();
        if (value.isNumber() || NUMBER.matcher(text).matches()) {
            return Math.abs(value.asDouble()) <= 1 ? Generality.LABEL : Generality.NUMBER;
        }
        return text.length() < SAMPLE_CHARACTERS && Labels.isWord(text) ? Generality.LABEL : Generality.ANY;
    }

    private static JsonNode shortened(JsonNode value) {
        if (value.isObject()) {
            ObjectNode nested = JsonNodeFactory.instance.objectNode();
            merge(nested, value, MAX_NESTED_KEYS);
            return nested;
        }
        if (value.isArray() && !value.isEmpty()) {
            return JsonNodeFactory.instance.arrayNode().add(shortened(value.get(0)));
        }
        return value.asText().length() > SAMPLE_CHARACTERS
                ? JsonNodeFactory.instance.textNode(value.asText().substring(0, SAMPLE_CHARACTERS))
                : value;
    }

    /**
     * Returns a copy in which some columns, fields or templates are columns of other names. The columns that they come
     * from are gone, and so are any that had such a name.
     *
     * @param aliases the old name by the new
     */
    public Schema withAliases(Map<String, String> aliases) {
        List<String> read = aliases.values().stream()
                .flatMap(path -> samples.has(path) ? Stream.of(path) : ColumnTemplate.paths(path).stream())
                .map(path -> samples.has(path)
                        ? path
                        : find(ColumnPath.root(path).strip()).orElse(path))
                .toList();
        Schema copy = copy(
                name -> !read.contains(name) && aliases.keySet().stream().noneMatch(name.strip()::equalsIgnoreCase));
        aliases.forEach((alias, path) -> {
            JsonNode sample = ColumnTemplate.is(path) && !samples.has(path) ? ANY_TEXT : sample(path);
            copy.samples.set(alias, sample.isMissingNode() ? ANY_TEXT : sample.deepCopy());
            Optional.ofNullable(indices.get(path)).ifPresent(range -> copy.indices.put(alias, range));
            Optional.ofNullable(longestLists.get(path)).ifPresent(length -> copy.longestLists.put(alias, length));
        });
        return copy;
    }

    /** Returns a copy that lacks a top-level column. */
    public Schema without(String column) {
        return copy(name -> !name.equals(column));
    }

    private Schema copy(Predicate<String> isKept) {
        Schema copy = new Schema();
        copy.addAll(this);
        List<String> others = names().stream().filter(isKept.negate()).toList();
        copy.samples.remove(others);
        copy.indices.keySet().removeAll(others);
        copy.longestLists.keySet().removeAll(others);
        return copy;
    }

    /** Returns one sample value for each column. */
    public JsonNode samples() {
        return samples;
    }

    /** Returns the top-level column names, in order of first appearance. */
    public List<String> names() {
        return RowValues.names(samples);
    }

    /**
     * Returns the dataset's spelling of the first candidate name that matches a column, ignoring case and surrounding
     * whitespace.
     */
    public Optional<String> find(String... candidates) {
        List<String> names = names();
        return Stream.of(candidates)
                .flatMap(candidate -> names.stream().filter(name -> name.strip().equalsIgnoreCase(candidate)))
                .findFirst();
    }

    /** Returns the sample of a column or of a path into one; a missing node if there is none or it is ambiguous. */
    public JsonNode sample(String path) {
        try {
            return ColumnPath.value(samples, path);
        } catch (BadRow e) {
            return MissingNode.getInstance();
        }
    }

    /** Whether some row has a non-empty value at a path. */
    public boolean hasValues(String path) {
        return !RowValues.isEmpty(sample(path));
    }

    /** Returns the start of a text at a path, an empty string if none is known, and nothing if there are no values. */
    public Optional<String> textSample(String path) {
        return Optional.of(sample(path))
                .filter(value -> !RowValues.isEmpty(value))
                .map(value -> value.isTextual() && !value.equals(ANY_TEXT) ? value.asText() : "");
    }

    /** Returns whether a column holds lists, either directly or as JSON text. */
    public boolean isList(String path) {
        return sample(path).isArray() || RowValues.startsLikeList(sample(path));
    }

    /** Whether every value of a column is a boolean, a word such as "good", or a number in [-1, 1]. */
    public boolean isLabel(String path) {
        return generality(sample(path)) == Generality.LABEL;
    }

    /**
     * Returns whether a column holds only numbers, booleans and label words such as "good". The values may be stored as
     * text.
     */
    public boolean isScalar(String path) {
        return generality(sample(path)) != Generality.ANY;
    }

    /** Parses a CSV cell as a number or boolean if possible. Returns any other value unchanged. */
    public static JsonNode typed(JsonNode cell) {
        String text = cell.asText();
        if (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false")) {
            return JsonNodeFactory.instance.booleanNode(Boolean.parseBoolean(text));
        }
        return NUMBER.matcher(text).matches() ? DecimalNode.valueOf(new BigDecimal(text)) : cell;
    }
}
