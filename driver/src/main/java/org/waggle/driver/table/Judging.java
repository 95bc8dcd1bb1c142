package org.waggle.driver.table;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.DataTypes;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.driver.dataset.format.DatasetFormats;
import org.waggle.driver.dataset.label.LabelType;
import org.waggle.driver.dataset.source.LabelColumn;
import org.waggle.driver.dataset.source.Source;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.rollout.inference.InferenceModel;

/**
 * What all models of a {@link TableComparison} are measured against.
 *
 * @param reading how the rewards read a row
 * @param label the type of the column with the role of the answer; null if there is no label
 */
record Judging(RowReading reading, @Nullable LabelType label, TextRewards rewards) {
    /**
     * Takes the label and the rewards that the user has stated, or else those of the models.
     *
     * @throws RunException if there are neither, or a column is missing
     */
    static Judging of(TableComparison stated, List<Contender> models, Dataset<Row> table) {
        TableColumns columns = TableColumns.of(table);
        String label = stated.label().isEmpty() ? learned(models, columns, stated.reward()) : stated.label();
        JavaSparkContext spark =
                JavaSparkContext.fromSparkContext(table.sparkSession().sparkContext());
        TextRewards rewards = stated.reward().isBlank()
                ? TextRewards.NONE
                : TextRewards.of(spark, TextRewards.read(spark, stated.reward()));
        // The first run with rewards decides how rows are read, because its rewards were written for that.
        List<Contender> rewarded = new ArrayList<>();
        for (Contender model : stated.reward().isBlank() ? models : List.<Contender>of()) {
            TextRewards own = TextRewards.ofRun(spark, model.run());
            rewards = rewards.plus(own);
            if (!own.declared().isEmpty()) {
                rewarded.add(model);
            }
        }
        RowReading reading = reading(
                stated, Stream.concat(rewarded.stream(), models.stream()).toList(), table, label);
        if (!label.isEmpty()) {
            LabelType type = DatasetFormats.hasChoices(reading.roles())
                    ? new LabelType(DataTypes.StringType)
                    : type(models, table, columns.any(label).path());
            return new Judging(reading, type, rewards.comparing(type));
        }
        if (rewards.declared().isEmpty()) {
            throw RunException.input(
                    "Missing value: %s or %s (no model has learned a label, and none is named by a run with rewards)",
                    Term.LABEL_COLUMN.of(), Term.REWARD_OPTION.of());
        }
        return new Judging(reading, null, rewards);
    }

    /** Returns the table's column of the labels that the models have learned; empty if the rewards must do. */
    private static String learned(List<Contender> models, TableColumns table, String reward) {
        List<String> all =
                models.stream().flatMap(model -> model.label().stream()).toList();
        List<String> present = all.stream()
                .filter(table::has)
                .map(name -> table.any(name).path())
                .distinct()
                .toList();
        if (present.size() > 1) {
            throw RunException.input(
                    "Cannot infer the label: the models have learned %s (name one with %s)",
                    String.join(" and ", present), Term.LABEL_COLUMN.of());
        }
        if (present.isEmpty() && !all.isEmpty() && reward.isBlank()) {
            throw RunException.input(
                    "Unknown column: %s (it was the label in training, and the table has %s; name the label with %s)",
                    all.get(0), String.join(", ", table.schema().fieldNames()), Term.LABEL_COLUMN.of());
        }
        return present.stream().findFirst().orElse("");
    }

    private static RowReading reading(
            TableComparison stated, List<Contender> models, Dataset<Row> table, String label) {
        TableColumns columns = TableColumns.of(table);
        String input = Stream.concat(Stream.of(stated.input()), models.stream().map(model -> model.ownInput(columns)))
                .filter(name -> !name.isEmpty())
                .findFirst()
                .orElse("");
        return models.stream()
                .map(model -> RowReading.of(model.model().model()))
                .reduce((first, later) -> first.plus(later, columns))
                .flatMap(trained -> trained.ofRewards(table, input, label))
                .orElseThrow(() -> RunException.input(
                        "Cannot infer which column is the prompt: the table has %s (name it with %s)",
                        String.join(", ", table.columns()), Term.INPUT_COLUMN.of()));
    }

    private static LabelType type(List<Contender> models, Dataset<Row> table, String label) {
        LabelType learned = models.stream()
                .flatMap(model -> TypedPredictions.of(model.model().model()).stream())
                .map(TypedPredictions::label)
                .findFirst()
                .orElse(null);
        return new LabelColumn(label, learned)
                .type(table, TableColumns.of(table).encoded(Stream.of(label), Source.Selection.WITH_ROLE));
    }

    /** Returns the columns that the rewards read, by role. */
    Map<String, String> roles() {
        return reading.roles();
    }

    /**
     * Returns a model that predicts labels, if there are any. It keeps a type that it has learned. A model without
     * columns of its own takes those of the trained ones, so that all are asked the same questions.
     */
    TableModel predicting(Contender contender, List<Contender> all, TableColumns table) {
        TableModel opened = contender.model();
        InferenceModel model = opened.model();
        boolean borrows = !contender.isTrained()
                && contender.input().isEmpty()
                && all.stream().anyMatch(Contender::isTrained);
        RowReading own = borrows ? reading : RowReading.of(model);
        String type = model.labelType();
        if (label != null && type.isEmpty()) {
            // As the answer, the label stays out of the prompts.
            Map<String, String> labelled = new TreeMap<>(own.roles());
            labelled.put(RowTask.ANSWER, Objects.requireNonNull(roles().get(RowTask.ANSWER)));
            own = own.with(labelled, table);
            type = label.ddl();
        }
        return new TableModel(
                opened.key(), model.reading(own.roles(), own.extract(), type), opened.writtenMillis(), opened.slots());
    }

    /** Returns the rewards to report. For a label without parts, its own would repeat the accuracy. */
    List<String> shownRewards() {
        return rewards.declared().keySet().stream()
                .filter(name -> label == null || label.isNested() || !name.equals(TextRewards.OF_LABEL))
                .toList();
    }

    /** Returns the name for the share of right predictions; empty without a label. */
    String correctness() {
        if (label == null) {
            return "";
        }
        return label.isNested() ? "records" : "accuracy";
    }
}
