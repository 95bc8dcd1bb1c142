package org.waggle.driver.table;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.struct;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.BinaryType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.format.InferenceRows;
import org.waggle.driver.dataset.image.ImageRows;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.source.MediaReferences;
import org.waggle.driver.dataset.source.Source;
import org.waggle.driver.dataset.source.TableSchemaInference;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.ChatTemplate;
import org.waggle.executor.prompt.image.ImageProcessor;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.rollout.inference.InferenceModel;

/**
 * The columns of a table that batch inference reads.
 *
 * @param roles the column name for each role, such as the prompt or the ground truth
 * @param others additional columns to read
 */
record TableInputs(TableColumns table, InferenceModel model, Map<String, String> roles, List<String> others) {
    private static final Pattern IMAGE_NAME = Pattern.compile(
            "(?i)(img|image|photo|picture|screenshot|video|audio)s?([_ ]?(path|file|file_?name|url)s?)?");

    /**
     * A table with one more column, a struct of the values that are read.
     *
     * @param decoder reads the last column
     */
    record Encoded(Dataset<Row> rows, RowDecoder decoder) {}

    /**
     * Infers which column has which role.
     *
     * @param input the prompt column; empty to infer it
     * @throws RunException if there is no prompt column, or the model cannot read it
     */
    static TableInputs of(TableColumns table, InferenceModel model, String input) {
        model.requireLanguageModel();
        TableInputs inputs = inferred(table, model, input);
        if (input.isEmpty()
                && TableRoles.prompt(model.columns()).filter(table::has).isEmpty()) {
            inputs.requireWholePrompts();
        }
        return inputs;
    }

    /** Neither the user nor the model's training has named the prompt's column, so types alone must tell the prompt. */
    private void requireWholePrompts() {
        Optional<String> images = imageColumn(table, roles).filter(any -> !readsImages(model));
        if (images.isPresent()) {
            throw RunException.input(
                    "Cannot show column %s to the model: it reads no images (use a supported vision-language model, or name the prompt's column to go without)",
                    images.get());
        }
        for (String part : List.of("context", "passage", "body", "table", "schema")) {
            if (table.has(part) && roles.values().stream().noneMatch(column -> table.areSame(column, part))) {
                throw RunException.input(
                        "Cannot infer whether column %s belongs to the prompt (if it does, join it to that; otherwise name the prompt's column)",
                        part);
            }
        }
        // Beside Alpaca's output, a text was made from the other columns.
        boolean mayBePassage = table.has(RowTask.TEXT)
                && Stream.of(RowTask.PROMPT, RowTask.MESSAGES, "output").noneMatch(table::has);
        for (String question : List.of("question", "instruction", "query")) {
            if (mayBePassage && table.has(question)) {
                throw RunException.input(
                        "Cannot infer whether column text belongs to the prompt in column %s (if it does, rename it to context; otherwise name the prompt's column)",
                        question);
            }
        }
    }

    /** As {@link #of}, but also for a reward model. */
    static TableInputs forScoring(TableColumns table, InferenceModel model, String input) {
        if (model.spec().isClassifier() && !model.hasSingleScore()) {
            throw RunException.input(
                    "Cannot score a table with this model: it has several labels (choose one with: waggle reward '{type: model, model: …, label: …}')");
        }
        if (!model.spec().isClassifier()) {
            model.requireLanguageModel();
        }
        return inferred(table, model, input);
    }

    private static TableInputs inferred(TableColumns table, InferenceModel model, String input) {
        SortedMap<String, String> roles = new TableRoles(table).of(input, model.columns(), hasTemplate(model));
        if (readsImages(model)) {
            imageColumn(table, roles).ifPresent(column -> roles.put(RowTask.IMAGES, column));
        } else {
            roles.remove(RowTask.IMAGES);
        }
        String messages = roles.getOrDefault(RowTask.MESSAGES, "");
        if (ChatTemplate.of(model.spec().files()).isEmpty()
                && table.find(messages)
                        .filter(column -> column.type() instanceof ArrayType)
                        .isPresent()) {
            throw RunException.input(
                    "Cannot read the conversations in column %s: the model has no chat template (use an instruct"
                            + " model, or a column of texts)",
                    messages);
        }
        return new TableInputs(table, model, roles, List.of());
    }

    private static boolean readsImages(InferenceModel model) {
        return TokenizerCache.prompts(model.spec()).readsImages();
    }

    /** Returns the table's column of images, unless that holds the prompts, or the role has a column already. */
    private static Optional<String> imageColumn(TableColumns table, Map<String, String> roles) {
        return TableSchemaInference.promptImageColumn(table.schema())
                .filter(column -> !roles.containsKey(RowTask.IMAGES))
                .filter(column -> roles.entrySet().stream()
                        .noneMatch(
                                role -> TableRoles.isPrompt(role.getKey()) && table.areSame(role.getValue(), column)));
    }

    private static boolean hasTemplate(InferenceModel model) {
        return model.spec().prompts() instanceof PromptRecipe.Chat;
    }

    /** Returns the inputs with one more column; an empty name adds none. */
    TableInputs with(String column) {
        return column.isEmpty()
                ? this
                : new TableInputs(
                        table,
                        model,
                        roles,
                        Stream.concat(others.stream(), Stream.of(column)).toList());
    }

    /**
     * Returns only the inputs needed to build prompts, dropping the column roles that only rewards and environments
     * read.
     */
    TableInputs ofPrompts() {
        Map<String, String> kept = InferenceRows.promptInputs(roles);
        roles.keySet().stream().filter(TableRoles::isPrompt).forEach(role -> kept.put(role, roles.get(role)));
        return new TableInputs(table, model, kept, others);
    }

    /**
     * Returns the name of the prompt column. It is empty for preference pairs whose prompt is the shared prefix of the
     * two texts.
     */
    String prompt() {
        return TableRoles.ownPrompt(roles);
    }

    /**
     * Returns the reader that builds prompts from rows. If the rows start episodes, the model's prefilled start of the
     * completion is left out, as in training.
     */
    InferenceRows rows(RequiredColumns required) {
        PromptRecipe prefills = required.consumers().openEpisodes()
                ? new PromptRecipe.Plain()
                : model.spec().prompts();
        return TableRoles.rows(roles, hasTemplate(model), prefills);
    }

    /**
     * Validates that the table has the columns that training added to the prompts. Another prompt column than that of
     * training may hold their text, and a conversation also its images.
     */
    void requireTrainedParts() {
        boolean isUsual = TableRoles.prompt(model.columns())
                .filter(column -> table.areSame(column, prompt()))
                .isPresent();
        boolean isText = table.find(prompt())
                .filter(column -> column.type() instanceof StringType)
                .isPresent();
        boolean needsTexts = isUsual && isText && !isBareInstruction();
        boolean needsImages = (isUsual || isText) && readsImages(model);
        List<String> missing = model.columns().entrySet().stream()
                .filter(role -> role.getKey().equals(RowTask.IMAGES)
                        ? needsImages
                        : needsTexts && RowTask.extendsText(role.getKey()))
                .filter(role -> !roles.containsKey(role.getKey()) && !table.has(role.getValue()))
                .map(Map.Entry::getValue)
                .toList();
        if (!missing.isEmpty()) {
            throw RunException.input(
                    "Missing value: the column %s (it was part of the model's prompts in training, and the table has"
                            + " %s; rename a column, or add it with empty strings if the prompts are complete)",
                    String.join(", ", missing), String.join(", ", table.schema().fieldNames()));
        }
    }

    /** Alpaca's input and Dolly's context are optional, so they may be absent if no other column could hold them. */
    private boolean isBareInstruction() {
        return prompt().equalsIgnoreCase("instruction")
                && Stream.of(table.schema().fields())
                        .filter(field -> field.dataType() instanceof StringType)
                        .allMatch(field -> Stream.of(model.columns().values(), roles.values(), others)
                                .flatMap(Collection::stream)
                                .anyMatch(known -> table.areSame(known, field.name())));
    }

    /**
     * Prints hints that name the columns added to the prompts automatically, and the columns left out although training
     * on this table would add them.
     */
    void printHints() {
        imageHint().map(WarningKind.PROMPT_COLUMNS_OMITTED::of).ifPresent(InferenceHints::print);
        List<String> added = extending(roles).stream()
                .filter(column -> model.columns().values().stream().noneMatch(known -> table.areSame(known, column)))
                .toList();
        if (!added.isEmpty()) {
            InferenceHints.print(WarningKind.PROMPT_COLUMNS_ADDED.of(
                    "the prompts include %s, as in training on this table (drop or rename a column to omit it)"
                            .formatted(String.join(", ", added))));
        }
        if (model.columns().isEmpty() || prompt().isEmpty()) {
            return;
        }
        List<String> omitted = extending(new TableRoles(table).inferred(prompt())).stream()
                .filter(column -> Stream.concat(roles.values().stream(), others.stream())
                        .noneMatch(read -> table.areSame(read, column)))
                .toList();
        if (!omitted.isEmpty()) {
            InferenceHints.print(WarningKind.PROMPT_COLUMNS_OMITTED.of(
                    "the prompts omit %s, which the model was not trained with (join it to %s to include it)"
                            .formatted(String.join(", ", omitted), prompt())));
        }
    }

    private Optional<String> imageHint() {
        if (!readsImages(model)) {
            return imageColumn(table, roles)
                    .map(
                            "the prompts omit %s, because the model reads no images (use a supported vision-language model)"
                                    ::formatted);
        }
        if (roles.containsKey(RowTask.IMAGES)) {
            return Optional.empty();
        }
        for (StructField field : table.schema().fields()) {
            boolean isImage = hasBytes(field.dataType())
                    || IMAGE_NAME.matcher(field.name()).matches();
            if (isImage && !roles.containsValue(field.name())) {
                throw RunException.input(
                        "Cannot show column %s to the model (if it has images or the paths of image files, rename it to image; otherwise drop it)",
                        field.name());
            }
        }
        return Optional.ofNullable(model.columns().get(RowTask.IMAGES))
                .map("the table lacks the column %s, whose images the model was trained with"::formatted);
    }

    private static boolean hasBytes(DataType type) {
        return type instanceof BinaryType
                || (type instanceof ArrayType list && hasBytes(list.elementType()))
                || (type instanceof StructType struct
                        && Stream.of(struct.fields()).anyMatch(field -> hasBytes(field.dataType())));
    }

    private static List<String> extending(Map<String, String> columns) {
        return columns.entrySet().stream()
                .filter(role ->
                        RowTask.extendsText(role.getKey()) || role.getKey().equals(RowTask.HISTORY))
                .map(Map.Entry::getValue)
                .toList();
    }

    /**
     * Appends a struct column of the input values, which Spark tasks decode as in training.
     *
     * @throws RunException if an input column's name is ambiguous, or the model cannot read the column of images
     */
    Encoded encoded(Dataset<Row> rows, Source.Selection selection) {
        if (roles.containsKey(RowTask.IMAGES)) {
            ImageProcessor.requireOwnTower(model.spec().files(), "show images to the model");
        }
        Source.Encoded source = table.encoded(Stream.concat(roles.values().stream(), others.stream()), selection);
        RowDecoder decoder = readsImages(model) ? withImages(source.decoder(), rows.sparkSession()) : source.decoder();
        return new Encoded(rows.select(col("*"), struct(source.columns().toArray(Column[]::new))), decoder);
    }

    private RowDecoder withImages(RowDecoder decoder, SparkSession spark) {
        Map<String, String> columns = new TreeMap<>(roles);
        // Types do not show that a column of text holds conversations as JSON.
        Optional.ofNullable(roles.get(RowTask.PROMPT)).ifPresent(column -> columns.put(RowTask.MESSAGES, column));
        return new ImageRows(decoder, columns, MediaReferences.ofTable(HadoopSettings.storage(spark), table.schema()));
    }
}
