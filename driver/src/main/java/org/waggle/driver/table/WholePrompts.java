package org.waggle.driver.table;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.BinaryType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.MapType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.CellJson;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.format.DatasetFormats;
import org.waggle.driver.dataset.reader.JsonColumns;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.driver.dataset.schema.ColumnTemplate;
import org.waggle.driver.dataset.unread.ColumnName;
import org.waggle.driver.dataset.unread.ColumnSurvey;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.rollout.inference.InferenceModel;

/** Checks that batch inference leaves nothing out of its prompts, unless the user has chosen so. */
record WholePrompts(TableInputs inputs, TableColumns table, InferenceModel model, Map<String, String> roles) {
    private static final int SURVEYED_ROWS = 50;

    private static final Pattern IMAGE_NAME = Pattern.compile(
            "(?i)(img|image|photo|picture|screenshot|video|audio)s?([_ ]?(path|file|file_?name|url)s?)?");

    WholePrompts(TableInputs inputs) {
        this(inputs, inputs.table(), inputs.model(), inputs.roles());
    }

    /**
     * Validates the prompts, and prints hints that name the columns which are added to them or left out.
     *
     * @param isReadElsewhere tests a column's name for whether it has another use
     * @throws RunException if the table lacks a part of the prompts, or may have one that the model would not see
     */
    void require(Dataset<Row> rows, Predicate<String> isReadElsewhere) {
        requireTrainedParts();
        requireOwnSystemMessage();
        boolean isInferred = !inputs.isNamed()
                && TableRoles.prompt(model.columns()).filter(table::has).isEmpty();
        checkImages(isInferred);
        checkUntrainedParts();
        if (isInferred) {
            unreadText(rows, isReadElsewhere).ifPresent(column -> {
                String prompt = table.isTemplate(inputs.prompt()) ? inputs.prompt() : "{" + inputs.prompt() + "}";
                String joining = inputs.roles().containsKey(RowTask.MESSAGES)
                        ? "add it to the conversation"
                        : "name the prompt as a template, such as \"{%s} %s\"".formatted(column, prompt);
                throw RunException.input(
                        "Cannot infer whether column %s belongs to the prompt (if it does, %s; otherwise name the prompt's column)",
                        column, joining);
            });
        }
    }

    /** Another prompt column than that of training may hold the text of its parts, and a conversation its images. */
    private void requireTrainedParts() {
        boolean isUsual = TableRoles.prompt(model.columns())
                .filter(column -> table.areSame(column, inputs.prompt()))
                .isPresent();
        boolean isText = table.find(inputs.prompt())
                .filter(column -> column.type() instanceof StringType)
                .isPresent();
        boolean needsTexts = isUsual && isText && !isBareInstruction();
        boolean needsImages = (isUsual || isText) && TableInputs.readsImages(model);
        boolean needsSystem = isUsual && isText && !model.spec().prompts().hasSystemMessage();
        Stream<String> parts = model.columns().entrySet().stream()
                .filter(role -> switch (role.getKey()) {
                    case RowTask.IMAGES -> needsImages;
                    case RowTask.SYSTEM -> needsSystem;
                    default -> needsTexts && RowTask.extendsText(role.getKey());
                })
                .filter(role -> !roles.containsKey(role.getKey()))
                .map(Map.Entry::getValue);
        List<String> missing = Stream.concat(parts, placeholders())
                .filter(column -> !table.has(column))
                .toList();
        if (!missing.isEmpty()) {
            throw RunException.input(
                    "Missing value: the column %s (it was part of the model's prompts in training, and the table has"
                            + " %s; rename a column, or add it with empty strings if the prompts are complete)",
                    String.join(", ", missing), String.join(", ", table.schema().fieldNames()));
        }
    }

    /** A column named {@code system} may as well say which of a company's systems a row is about. */
    private void requireOwnSystemMessage() {
        if (RowTask.SYSTEM.equalsIgnoreCase(roles.get(RowTask.SYSTEM))
                && model.spec().prompts().hasSystemMessage()
                && model.columns().containsKey(RowTask.PROMPT)
                && !model.columns().containsKey(RowTask.SYSTEM)) {
            throw RunException.input(
                    "Cannot infer whether column system replaces the model's system message: the model was trained"
                            + " without it (if it does, pass conversations; otherwise drop or rename it)");
        }
    }

    /** Returns the columns of the trained prompt's template, if the table has some of them. */
    private Stream<String> placeholders() {
        List<String> paths = ColumnTemplate.paths(model.columns().getOrDefault(RowTask.PROMPT, ""));
        return !inputs.isNamed() && paths.stream().anyMatch(table::has) ? paths.stream() : Stream.empty();
    }

    /** Alpaca's input and Dolly's context are optional, so they may be absent if no other column could hold them. */
    private boolean isBareInstruction() {
        return inputs.prompt().equalsIgnoreCase("instruction")
                && Stream.of(table.schema().fields())
                        .filter(field -> JsonColumns.ownType(field) instanceof StringType)
                        .allMatch(field -> Stream.of(model.columns().values(), roles.values(), inputs.others())
                                .flatMap(Collection::stream)
                                .anyMatch(known -> table.areSame(known, field.name())));
    }

    /**
     * Compares the columns that training on this table would join to the prompts with those of the model's training.
     */
    private void checkUntrainedParts() {
        List<String> added = extending(roles).stream()
                .filter(column -> model.columns().values().stream().noneMatch(known -> table.areSame(known, column)))
                .toList();
        if (!added.isEmpty()) {
            InferenceHints.print(WarningKind.PROMPT_COLUMNS_ADDED.of(
                    "the prompts include %s, as in training on this table (drop or rename a column to omit it)"
                            .formatted(String.join(", ", added))));
        }
        if (model.columns().isEmpty() || inputs.prompt().isEmpty()) {
            return;
        }
        List<String> omitted = extending(new TableRoles(table).inferred(inputs.prompt())).stream()
                .filter(column -> read().noneMatch(read -> table.areSame(read, column)))
                .toList();
        if (omitted.isEmpty()) {
            return;
        }
        String columns = String.join(", ", omitted);
        if (!inputs.isNamed()) {
            throw RunException.input(
                    "Cannot infer whether column %s belongs to the prompt: the model was trained without it (if it does, join it to %s; otherwise drop it, or name the prompt's column)",
                    columns, inputs.prompt());
        }
        InferenceHints.print(WarningKind.PROMPT_COLUMNS_OMITTED.of(
                "the prompts omit %s, which the model was not trained with (join it to %s to include it)"
                        .formatted(columns, inputs.prompt())));
    }

    private Stream<String> read() {
        return Stream.concat(roles.values().stream(), inputs.others().stream());
    }

    private void checkImages(boolean isInferred) {
        if (!TableInputs.readsImages(model)) {
            TableInputs.imageColumn(table, roles).ifPresent(column -> {
                if (isInferred) {
                    throw RunException.input(
                            "Cannot show column %s to the model: it reads no images (use a supported vision-language model, or name the prompt's column to go without)",
                            column);
                }
                InferenceHints.print(WarningKind.PROMPT_COLUMNS_OMITTED.of(
                        "the prompts omit %s, because the model reads no images (use a supported vision-language model)"
                                .formatted(column)));
            });
        } else if (!roles.containsKey(RowTask.IMAGES)) {
            requireNoOtherImages();
            Optional.ofNullable(model.columns().get(RowTask.IMAGES))
                    .map("the table lacks the column %s, whose images the model was trained with"::formatted)
                    .map(WarningKind.PROMPT_COLUMNS_OMITTED::of)
                    .ifPresent(InferenceHints::print);
        }
    }

    private void requireNoOtherImages() {
        for (StructField field : table.schema().fields()) {
            boolean isImage = holds(field.dataType(), BinaryType.class)
                    || IMAGE_NAME.matcher(field.name()).matches();
            if (isImage && !roles.containsValue(field.name())) {
                throw RunException.input(
                        "Cannot show column %s to the model (if it has images or the paths of image files, rename it to image; otherwise drop it)",
                        field.name());
            }
        }
    }

    /**
     * Returns a column at which training would stop. Only a table with such a candidate costs a Spark job, and a
     * stream, whose rows are not there yet, is judged by the names alone.
     */
    private Optional<String> unreadText(Dataset<Row> rows, Predicate<String> isReadElsewhere) {
        List<String> known = Stream.concat(read(), new TableRoles(table).inferred("").values().stream())
                .flatMap(column -> ColumnTemplate.paths(column).stream())
                .distinct()
                .toList();
        List<String> texts = Stream.of(table.schema().fields())
                .filter(field -> holds(JsonColumns.ownType(field), StringType.class)
                        && !holds(field.dataType(), BinaryType.class))
                .map(StructField::name)
                .filter(column -> !table.isRepeated(column))
                .toList();
        List<String> candidates = texts.stream()
                .filter(column -> known.stream().noneMatch(path -> table.areSame(ColumnPath.root(path), column)))
                .filter(column -> !ColumnName.of(column).isAboutReply() && !isGenerated(column))
                .filter(column -> !isReadElsewhere.test(column) && !isSourceOfPrompt(column))
                .toList();
        if (candidates.isEmpty() || rows.isStreaming()) {
            return candidates.stream()
                    .filter(column -> ColumnName.of(column).isPromptPart())
                    .findFirst();
        }
        return survey(rows.select(texts.stream().map(TableColumns::column).toArray(Column[]::new)), known)
                .possiblePromptParts()
                .stream()
                .filter(path -> candidates.contains(path) || candidates.contains(ColumnPath.root(path)))
                .findFirst();
    }

    /** {@code Dataset.map} leaves a question beside the conversation that it was made into, perhaps in other words. */
    private boolean isSourceOfPrompt(String column) {
        return table.areSame(inputs.roles().getOrDefault(RowTask.MESSAGES, ""), RowTask.PROMPT)
                && DatasetFormats.namesPrompt(column)
                && !table.areSame(column, RowTask.TEXT);
    }

    /** Whether an earlier {@code transform} wrote a column. */
    private boolean isGenerated(String column) {
        return table.has(column.replaceFirst("(%s|%s)$".formatted(TableModel.EPISODE, TypedPredictions.TEXT), "")
                + TableModel.REASON);
    }

    private static ColumnSurvey survey(Dataset<Row> rows, List<String> known) {
        ColumnSurvey survey = new ColumnSurvey(known);
        for (Row row : rows.takeAsList(SURVEYED_ROWS)) {
            try {
                survey.add(CellJson.parsed(JsonNodeFactory.instance.textNode(row.json())));
            } catch (BadRow e) {
                // Inference gives this row a reason of its own.
            }
        }
        return survey;
    }

    private static boolean holds(DataType type, Class<? extends DataType> leaf) {
        return leaf.isInstance(type)
                || (type instanceof ArrayType list && holds(list.elementType(), leaf))
                || (type instanceof MapType map && holds(map.valueType(), leaf))
                || (type instanceof StructType struct
                        && Stream.of(struct.fields()).anyMatch(field -> holds(field.dataType(), leaf)));
    }

    private static List<String> extending(Map<String, String> columns) {
        return columns.entrySet().stream()
                .filter(role ->
                        RowTask.extendsText(role.getKey()) || role.getKey().equals(RowTask.HISTORY))
                .map(Map.Entry::getValue)
                .toList();
    }
}
