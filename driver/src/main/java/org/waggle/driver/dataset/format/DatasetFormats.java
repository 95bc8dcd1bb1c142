package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.spi.Plugin;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.driver.dataset.schema.Quote;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.prompt.task.LayoutPlugin;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.prompt.task.Table;

/** Recognises the format of a dataset from its schema. */
public final class DatasetFormats {
    /**
     * The known formats, most specific first. Earlier formats assign their columns first, and the first match is
     * reported as the dataset's format.
     */
    private static final List<DatasetFormat> KNOWN = List.of(
            new OpenAiPreference(),
            new UltraFeedback(),
            new Stepwise(),
            new MultipleChoice(),
            new ShareGpt(),
            new HhRlhf(),
            new PairedPreference(),
            new UnpairedPreference(),
            new TextToSql(),
            new Mbpp(),
            new Xlam(),
            new Alpaca(),
            new Dolly(),
            new PromptCompletion(),
            new OpenAiChat(),
            new LanguageModeling(),
            new PromptOnly());

    private DatasetFormats() {}

    /**
     * Infers the map from role (such as prompt or answer) to column name, in the form of {@code task.columns}. It has
     * {@link RowTask#IMAGES} for any model, so the caller removes that role for one that reads only text.
     *
     * @param path names the dataset in error messages
     * @throws RunException if no column can be the prompt
     */
    public static SortedMap<String, String> roles(Schema schema, String path) {
        Roles roles = new Roles(schema, inferred(schema));
        if (!roles.hasPrompt() && !roles.has(RowTask.CHOSEN)) {
            if (schema.find(RowTask.INPUT_IDS).isPresent()) {
                throw RunException.input(
                        "Cannot use %s: it has %s, and token ids are not detected (%s and"
                                + " 'task.columns=%s', or pass the text from before tokenization)",
                        Table.described(path),
                        ColumnPath.listed(schema.names()),
                        Term.SET_ADVICE.of("task.preprocessing=trl"),
                        tokenColumns(schema));
            }
            throw RunException.input(
                    "Cannot infer which column of %s is the prompt: it has %s (set task.columns, such"
                            + " as {prompt: question, answer: answer}; a template builds the prompt from several columns,"
                            + " as in %s; a CSV file needs a header line)",
                    Table.described(path),
                    ColumnPath.listed(schema.names()),
                    Term.SET.of("task.columns.prompt=\"Your text with %s\"".formatted(placeholders(schema))));
        }
        PromptImageColumn.readable(schema).ifPresent(column -> roles.assign(RowTask.IMAGES, column));
        return roles.columns();
    }

    /** Returns a row's ground truth from the first of the usual columns that has one; a missing node if none has. */
    public static JsonNode usualAnswer(JsonNode row) throws BadRow {
        for (String column : CommonColumns.ANSWERS) {
            JsonNode value = ColumnPath.value(row, column);
            if (!RowValues.isEmpty(value)) {
                return value;
            }
        }
        return MissingNode.getInstance();
    }

    /** Names the masks too, since the masked tokens would be trained on without them. */
    private static String tokenColumns(Schema schema) {
        return Stream.of(
                        RowTask.INPUT_IDS,
                        RowTask.TOKEN_LABELS,
                        RowTask.ATTENTION_MASK,
                        RowTask.COMPLETION_MASK,
                        RowTask.ASSISTANT_MASKS)
                .flatMap(role -> schema.find(role).map(column -> role + ": " + column).stream())
                .collect(Collectors.joining(", ", "{", "}"));
    }

    private static String placeholders(Schema schema) {
        return schema.names().stream()
                .filter(name -> !ColumnPath.isInternal(name))
                .limit(2)
                .map(name -> "{" + Quote.of(name) + "}")
                .collect(Collectors.joining(" and "));
    }

    /**
     * Returns the column of each role, for a schema that was built from types and not from rows.
     *
     * @param measure records all values of some top-level columns in the schema; called only where a role depends on
     *     them
     */
    public static SortedMap<String, String> roles(Schema schema, String path, Consumer<List<String>> measure) {
        Roles byTypes = new Roles(schema, roles(schema, path));
        // A column holds ratings only if all its values are words such as good, or numbers in [-1, 1].
        Stream<String> rating = Stream.of(byTypes.column(RowTask.LABEL))
                .filter(column -> schema.names().contains(column)
                        && (schema.sample(column).isNumber()
                                || schema.sample(column).isTextual()));
        List<String> deciding = Stream.concat(MultipleChoice.numberingColumns(byTypes), rating)
                .distinct()
                .toList();
        if (!deciding.isEmpty()) {
            measure.accept(deciding);
        }
        return roles(schema, path);
    }

    /** Returns the roles that column names and types imply, which may lack a prompt. */
    public static SortedMap<String, String> inferred(Schema schema) {
        Roles roles = new Roles(schema, new TreeMap<>());
        CommonColumns.assign(roles);
        KNOWN.forEach(format -> format.assign(roles));
        for (Plugin plugin : Plugin.installed()) {
            if (plugin instanceof LayoutPlugin layouts) {
                layouts.assignRoles(roles.columns(), schema::textSample);
            }
        }
        return roles.columns();
    }

    /** Returns whether a role-to-column map describes multiple-choice questions. */
    public static boolean hasChoices(Map<String, String> columns) {
        return columns.keySet().stream()
                .anyMatch(role -> role.equals(RowTask.CHOICES) || role.startsWith(RowTask.CHOICE));
    }

    /** Returns the name of the dataset format that matches a schema and its role-to-column map. */
    public static String name(Schema schema, Map<String, String> columns) {
        Roles roles = new Roles(schema, new TreeMap<>(columns));
        boolean isConversational = roles.has(RowTask.MESSAGES)
                || roles.sample(RowTask.CHOSEN).path(0).has(RowMessages.ROLE);
        return KNOWN.stream()
                        .filter(format -> format.matches(roles))
                        .findFirst()
                        .orElseThrow()
                        .name()
                + (isConversational ? ", conversational" : "")
                + (roles.hasPrompt() ? "" : ", implicit prompt");
    }

    /** Returns whether a column's name is a usual one for the prompt. */
    public static boolean namesPrompt(String column) {
        return CommonColumns.PROMPTS.stream().anyMatch(column.strip()::equalsIgnoreCase);
    }
}
