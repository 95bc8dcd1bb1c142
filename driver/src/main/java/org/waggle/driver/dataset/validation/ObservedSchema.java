package org.waggle.driver.dataset.validation;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.Row;
import org.apache.spark.util.CollectionAccumulator;
import org.apache.spark.util.LongAccumulator;
import org.apache.spark.util.TaskCompletionListener;
import org.waggle.common.recipe.resolve.CompletionLimits;
import org.waggle.common.storage.CellJson;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.format.PromptImageColumn;
import org.waggle.driver.dataset.reader.RowLocation;
import org.waggle.driver.dataset.scan.ScanProgress;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.driver.dataset.unread.UnreadColumns;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Collects the schema of all rows while they are examined, which saves a pass over the data. Merging is idempotent and
 * done in sorted order, so task retries and the order of arrival do not change the result.
 *
 * @param partitions the samples of each partition's schema, as JSON
 * @param surveys the survey of each partition's rows
 * @param lengths the tokens of each task's longest row
 * @param rows counts the rows for the display of progress
 */
public record ObservedSchema(
        CollectionAccumulator<String> partitions,
        CollectionAccumulator<PartitionSurvey> surveys,
        CollectionAccumulator<Integer> lengths,
        LongAccumulator rows)
        implements Serializable {
    /** Creates an empty collector. */
    public static ObservedSchema on(JavaSparkContext spark) {
        return new ObservedSchema(
                spark.sc().collectionAccumulator(),
                spark.sc().collectionAccumulator(),
                spark.sc().collectionAccumulator(),
                ScanProgress.counter(spark, "validated"));
    }

    /** Adds column names without values, so that the schema also lists columns that are never decoded. */
    public void declare(List<String> names) {
        ObjectNode columns = JsonNodeFactory.instance.objectNode();
        names.forEach(columns::putNull);
        partitions.add(columns.toString());
    }

    /** Returns a schema for the running task's rows, which is collected when the task ends. */
    Schema ofTask() {
        Schema schema = new Schema();
        TaskContext.get().addTaskCompletionListener((TaskCompletionListener)
                context -> partitions.add(schema.samples().toString()));
        return schema;
    }

    /** Returns a consumer of the lengths of the running task's rows, whose largest is collected when the task ends. */
    IntConsumer lengthsOfTask() {
        IntSummaryStatistics own = new IntSummaryStatistics();
        TaskContext.get().addTaskCompletionListener((TaskCompletionListener) context -> lengths.add(own.getMax()));
        return own;
    }

    /** Returns the tokens of the longest row, or 0; call it on the driver after the job. */
    public int longestTokens() {
        return lengths.value().stream().reduce(0, Math::max);
    }

    /** Returns a survey of the running task's rows, which is collected when the task ends unless it is empty. */
    PartitionSurvey surveyOfTask(RowTask settings) {
        PartitionSurvey survey = new PartitionSurvey(TaskContext.getPartitionId(), settings);
        TaskContext.get().addTaskCompletionListener((TaskCompletionListener) context -> {
            // One task may read held-out rows too, whose empty survey must not replace that of its training rows.
            if (!survey.isEmpty()) {
                surveys.add(survey);
            }
        });
        return survey;
    }

    /**
     * Returns the warnings about the columns and rows; call it on the driver after the job.
     *
     * @param rules those of the model that reads the rows, if any
     * @param locations a {@link RowLocation#resolver}
     * @throws org.waggle.common.failure.RunException if the meaning of a detected label is ambiguous
     */
    public List<Warning> warnings(
            RowTask settings, RequiredColumns required, Optional<DataRules> rules, Function<Row, String> locations) {
        Consumers consumers = required.consumers();
        PartitionSurvey survey = survey(settings);
        survey.classes().refuse(settings);
        List<Warning> warnings = unread(survey, settings, required, rules, locations);
        survey.prompts().warning().ifPresent(warnings::add);
        warnings.addAll(survey.rewards().warnings(consumers.train().rewards()));
        warnings.addAll(survey.labels().warnings(consumers.phases()));
        warnings.addAll(survey.hints().warnings(locations));
        return warnings;
    }

    /** Returns a stop if long documents hold much of a plain text; call it on the driver after the job. */
    public Optional<Warning> lostText(RowTask settings) {
        return survey(settings).texts().warning();
    }

    /** Returns the summary's lines about what the rewards score; call it on the driver after the job. */
    public List<String> rewardLines(RowTask settings) {
        return survey(settings).rewards().lines();
    }

    /** Returns the limits for inference that the completions need, given the model's context length, if any. */
    public Optional<CompletionLimits> limits(RowTask settings, int context) {
        return survey(settings).longest().limits(context);
    }

    private PartitionSurvey survey(RowTask settings) {
        // A partition that was computed twice counts once.
        Map<Integer, PartitionSurvey> distinct = new TreeMap<>();
        surveys.value().forEach(survey -> distinct.put(survey.partition(), survey));
        PartitionSurvey all = new PartitionSurvey(0, settings);
        distinct.values().forEach(all::addAll);
        return all;
    }

    private static List<Warning> unread(
            PartitionSurvey survey,
            RowTask settings,
            RequiredColumns required,
            Optional<DataRules> rules,
            Function<Row, String> locations) {
        Consumers consumers = required.consumers();
        CodeReaders code = new CodeReaders(consumers);
        List<Warning> warnings = new ArrayList<>();
        // Spark's binaryFile source names the file that the images' column holds.
        Predicate<String> isFileName = column -> column.equals("path")
                && PromptImageColumn.FILE_CONTENT.equals(settings.columns().get(RowTask.IMAGES));
        UnreadColumns columns = new UnreadColumns(
                settings,
                consumers.imitate(),
                required.reply() || required.pair(),
                rules.map(DataRules::content).equals(Optional.of(RowContent.TEXT_WITH_IMAGES)),
                code.or(consumers.newDataColumn()::equalsIgnoreCase).or(isFileName));
        warnings.addAll(
                rules.filter(DataRules::surveysTexts).isPresent()
                        ? columns.of(
                                survey.columns(),
                                survey.findings(),
                                survey.prompts().areShared())
                        : columns.splits(survey.columns()).stream().toList());
        warnings.addAll(survey.findings().warnings(locations, code));
        return warnings;
    }

    /** Returns the merged schema; call it on the driver after the job. */
    public Schema merged() {
        Schema schema = new Schema();
        partitions.value().stream()
                .sorted()
                .map(JsonNodeFactory.instance::textNode)
                .map(CellJson::parsed)
                .forEach(schema::add);
        return schema;
    }
}
