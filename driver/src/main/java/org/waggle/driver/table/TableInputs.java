package org.waggle.driver.table;

import static org.apache.spark.sql.functions.col;
import static org.apache.spark.sql.functions.struct;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.ArrayType;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.driver.dataset.format.InferenceRows;
import org.waggle.driver.dataset.label.LabelType;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.source.MediaReferences;
import org.waggle.driver.dataset.source.Source;
import org.waggle.driver.dataset.source.TableSchemaInference;
import org.waggle.driver.dataset.validation.RequiredColumns;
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
 * @param isNamed whether the user has named the prompt's column
 */
record TableInputs(
        TableColumns table, InferenceModel model, Map<String, String> roles, List<String> others, boolean isNamed) {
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
        return inferred(table, model, input);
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
        return new TableInputs(table, model, roles, List.of(), !input.isEmpty());
    }

    static boolean readsImages(InferenceModel model) {
        return TokenizerCache.prompts(model.spec()).readsImages();
    }

    /** Returns the table's column of images, unless that holds the prompts, or the role has a column already. */
    static Optional<String> imageColumn(TableColumns table, Map<String, String> roles) {
        return TableSchemaInference.promptImageColumn(table.schema())
                .filter(column -> !roles.containsKey(RowTask.IMAGES))
                .filter(column -> roles.entrySet().stream()
                        .noneMatch(
                                role -> TableRoles.isPrompt(role.getKey()) && table.areSame(role.getValue(), column)));
    }

    /**
     * Gives a result's columns their metadata, such as class names, which Spark drops in a map. It tells the data's
     * folder only if rewards may need it for images.
     */
    Dataset<Row> passedOn(Dataset<Row> rows, StructType result) {
        boolean hasImages = readsImages(model) || imageColumn(table, Map.of()).isPresent();
        StructField[] fields = (hasImages ? result : MediaReferences.withoutNotes(result)).fields();
        // Columns are taken by position, because a join may have repeated their names.
        return rows.toDF(
                        IntStream.range(0, fields.length).mapToObj(i -> "c" + i).toArray(String[]::new))
                .select(IntStream.range(0, fields.length)
                        .mapToObj(i -> col("c" + i).as(fields[i].name(), fields[i].metadata()))
                        .toArray(Column[]::new));
    }

    private static boolean hasTemplate(InferenceModel model) {
        return model.spec().prompts() instanceof PromptRecipe.Chat;
    }

    /** Returns the inputs with the column of prompts in the {@link TrainedTemplate}. */
    TableInputs inTemplate(Dataset<Row> rows) {
        // A column that is scored itself holds documents or conversations.
        String prompt =
                others.contains(prompt()) ? prompt() : new TrainedTemplate(model, rows).around(prompt(), isNamed);
        if (prompt.equals(prompt())) {
            return this;
        }
        Map<String, String> all = new TreeMap<>(roles);
        all.keySet().removeAll(List.of(RowTask.TEXT, RowTask.MESSAGES));
        all.put(RowTask.PROMPT, prompt);
        return new TableInputs(table, model, all, others, isNamed);
    }

    /** Returns the inputs with one more column; an empty name adds none. */
    TableInputs with(String column) {
        return column.isEmpty()
                ? this
                : new TableInputs(
                        table,
                        model,
                        roles,
                        Stream.concat(others.stream(), Stream.of(column)).toList(),
                        isNamed);
    }

    /**
     * Returns only the inputs needed to build prompts, dropping the column roles that only rewards and environments
     * read.
     */
    TableInputs ofPrompts() {
        Map<String, String> kept = InferenceRows.promptInputs(roles);
        roles.keySet().stream().filter(TableRoles::isPrompt).forEach(role -> kept.put(role, roles.get(role)));
        return new TableInputs(table, model, kept, others, isNamed);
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
        return reading().rows(hasTemplate(model), prefills);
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
        RowDecoder texts = others.stream()
                .filter(this::isLabel)
                .findFirst()
                .map(label ->
                        LabelTexts.of(source.decoder(), table.schema(), label, LabelType.parse(model.labelType())))
                .orElse(source.decoder());
        RowDecoder decoder = reading().withImages(texts, rows, true);
        return new Encoded(rows.select(col("*"), struct(source.columns().toArray(Column[]::new))), decoder);
    }

    /** Returns whether a column holds labels such as the model has learned. */
    boolean isLabel(String column) {
        return !model.labelType().isEmpty() && table.areSame(roles.getOrDefault(RowTask.ANSWER, ""), column);
    }

    private RowReading reading() {
        return RowReading.of(model).with(roles, table);
    }
}
