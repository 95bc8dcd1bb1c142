package org.waggle.driver.table;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.Metadata;
import org.apache.spark.sql.types.MetadataBuilder;
import org.apache.spark.sql.types.StructField;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.resolve.StoredPrompts;
import org.waggle.driver.dataset.format.InferenceRows;
import org.waggle.driver.dataset.image.ImageRows;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.source.MediaReferences;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.rollout.inference.InferenceModel;

/**
 * How rows become problems. Generation and rewards both start from the reading of a model's training, so that they get
 * a row as the run did.
 *
 * @param roles the column of each role; empty if they are unknown
 * @param extract the expressions that extract a part of those columns, by role
 */
record RowReading(Map<String, String> roles, Map<String, String> extract, boolean readsImages) {
    private static final String COLUMNS = "waggle.columns";
    private static final String IMAGES = "waggle.images";

    /** Returns the reading of a model's training. */
    static RowReading of(InferenceModel model) {
        return new RowReading(model.columns(), model.extract(), TableInputs.readsImages(model));
    }

    /** Returns what {@link #notedIn} has recorded in a column of completions, or else leaves all to inference. */
    static RowReading of(StructField completions) {
        Metadata noted = completions.metadata();
        if (!noted.contains(COLUMNS)) {
            return new RowReading(Map.of(), Map.of(), true);
        }
        String yaml = noted.getString(COLUMNS);
        return new RowReading(
                StoredPrompts.columns(COLUMNS, yaml), StoredPrompts.extract(COLUMNS, yaml), noted.getBoolean(IMAGES));
    }

    /**
     * Records this reading in the metadata of a column of completions, unless an evaluator would infer it anyway.
     *
     * @param inputs what the completions were generated from
     */
    Dataset<Row> notedIn(Dataset<Row> rows, String output, TableInputs inputs) {
        if (isEvident(inputs.table(), TableRoles.prompt(inputs.roles()).orElseThrow())) {
            return rows;
        }
        Metadata noted = new MetadataBuilder()
                .withMetadata(rows.schema().apply(output).metadata())
                .putString(COLUMNS, StoredPrompts.writeColumns(roles, extract, ""))
                .putBoolean(IMAGES, readsImages)
                .build();
        return rows.withColumn(output, TableColumns.column(output).as(output, noted));
    }

    private boolean isEvident(TableColumns table, String prompt) {
        Map<String, String> inferred = roles.isEmpty() ? roles : new TableRoles(table).inferred(prompt);
        return extract.isEmpty()
                && (readsImages || TableInputs.imageColumn(table, Map.of()).isEmpty())
                && roles.entrySet().stream()
                        .filter(role -> !TableRoles.isPrompt(role.getKey()) && table.has(role.getValue()))
                        .allMatch(role -> table.areSame(role.getValue(), inferred.getOrDefault(role.getKey(), "")));
    }

    /** Adds the further columns that the rewards of another model's run may read. */
    RowReading plus(RowReading other, TableColumns table) {
        Map<String, String> all = new TreeMap<>(roles.isEmpty() ? other.roles : roles);
        Map<String, String> expressions = new TreeMap<>(roles.isEmpty() ? other.extract : extract);
        other.roles.forEach((role, column) -> {
            boolean isReply = role.equals(RowTask.TEXT) || InferenceRows.COMPLETIONS.contains(role);
            boolean isFree = !roles.containsValue(column) && !(all.containsKey(role) && table.has(all.get(role)));
            if (RowTask.reachesRewards(role) && !isReply && isFree && table.has(column)) {
                all.put(role, column);
                expressions.compute(role, (any, own) -> other.extract.get(role));
            }
        });
        return new RowReading(all, expressions, readsImages || other.readsImages);
    }

    /** Returns the reading of a table for rewards, as {@link TableRoles#ofRewards} decides. */
    Optional<RowReading> ofRewards(Dataset<Row> table, String input, String label) {
        TableColumns columns = TableColumns.of(table);
        return new TableRoles(columns).ofRewards(table, input, label, roles).map(found -> with(found, columns));
    }

    /** Returns the reading with other roles. An expression stays only with the column that it was written for. */
    RowReading with(Map<String, String> others, TableColumns table) {
        Map<String, String> all = new TreeMap<>(others);
        if (!readsImages) {
            all.remove(RowTask.IMAGES);
        }
        Map<String, String> kept = new TreeMap<>(extract);
        kept.keySet().removeIf(role -> !table.areSame(roles.getOrDefault(role, ""), all.getOrDefault(role, "")));
        return new RowReading(all, kept, readsImages);
    }

    /** Returns the reader of decoded rows. */
    InferenceRows rows(boolean hasTemplate, PromptRecipe prefills) {
        Map<String, String> parts = new TreeMap<>(roles);
        parts.keySet().removeIf(TableRoles::isPrompt);
        return new InferenceRows(TableRoles.ownPrompt(roles), parts, new TreeMap<>(extract), hasTemplate, prefills);
    }

    /** Returns a decoder that also reads the images of a table's rows, if any are read, or only their placeholders. */
    RowDecoder withImages(RowDecoder decoder, Dataset<Row> table, boolean loadsFiles) {
        if (!readsImages) {
            return decoder;
        }
        Map<String, String> columns = new TreeMap<>(roles);
        // Types do not show that a column of text holds conversations as JSON.
        Optional.ofNullable(roles.get(RowTask.PROMPT)).ifPresent(column -> columns.put(RowTask.MESSAGES, column));
        return new ImageRows(
                decoder,
                columns,
                loadsFiles
                        ? MediaReferences.ofTable(HadoopSettings.storage(table.sparkSession()), table.schema())
                        : null);
    }
}
