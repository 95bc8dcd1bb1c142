package org.waggle.curation.preference;

import static org.apache.spark.sql.functions.col;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.api.java.function.FilterFunction;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Reward;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.snapshot.ReservedQuestions;
import org.waggle.driver.dataset.snapshot.Snapshot;
import org.waggle.driver.dataset.source.DataOrigin;
import org.waggle.driver.dataset.source.DataOrigins;
import org.waggle.driver.dataset.source.Source;
import org.waggle.driver.dataset.source.UnreadFiles;
import org.waggle.driver.dataset.unread.ColumnSurvey;
import org.waggle.driver.dataset.unread.Findings;
import org.waggle.driver.dataset.unread.UnreadColumns;
import org.waggle.driver.dataset.validation.CodeReaders;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.Transfers;
import org.waggle.executor.prompt.task.RowTask;

/**
 * An open preference dataset.
 *
 * @param rows in the schema {@link Rows#READ}
 */
record PairSource(Dataset<Row> rows, PairReader reader, DataOrigin origin) {
    /**
     * Stops at the files and columns at which training would stop. It could not on the result, which has other files
     * and whose task states its columns.
     */
    void requireAllRead(Storage storage) {
        RowTask data = reader.settings();
        List<DataOrigin> origins = Stream.concat(
                        Stream.of(origin), new DataOrigins(rows.sparkSession(), storage).heldOut(data).stream())
                .toList();
        origins.forEach(each -> refuse(each.warnings()));
        if (data instanceof org.waggle.executor.prompt.task.Dataset files) {
            refuse(new UnreadFiles(storage, files).warnings(origins));
        }
        if (UnreadColumns.areSurveyed(data)) {
            PairReader own = reader;
            ColumnSurvey survey = new ColumnSurvey(data.columns().values());
            Transfers.collect(rows.where(col(Rows.FAILURE).isNull())
                            .javaRDD()
                            .mapPartitions(read -> List.of(own.survey(read)).iterator()))
                    .forEach(survey::addAll);
            Predicate<String> isRead = new CodeReaders(reader.required().consumers()).or(PairWriter.COLUMN::equals);
            refuse(new UnreadColumns(data, false, true, false, isRead).of(survey, new Findings(), false));
        }
    }

    private static void refuse(List<Warning> warnings) {
        for (Warning warning : warnings) {
            WarningKind.named(warning.name())
                    .filter(kind -> kind.isRefusal() && !kind.isAllowedInInference())
                    .ifPresent(kind -> {
                        throw RunException.input(
                                "Cannot curate the data: %s; %s", warning.message(), kind.howToAllow());
                    });
        }
    }

    /** Returns whether marks hold out rows. As in training, a mark that all rows have tells none apart. */
    boolean obeysMarks() {
        PairReader own = reader;
        return !rows.filter((FilterFunction<Row>) row -> !own.isMarked(row)).isEmpty();
    }

    /** Opens a dataset with the columns that some rewards need. */
    static PairSource open(
            JavaSparkContext spark, RowTask data, Map<String, Reward> rewards, boolean readsConversations) {
        SparkSession session = SparkSession.builder().getOrCreate();
        Storage storage = HadoopSettings.storage(spark);
        RequiredColumns required = RequiredColumns.of(data, rewards);
        boolean isTyped = required.consumers().selection() == Source.Selection.ALL_TYPED;
        DataOrigin origin = new DataOrigins(session, storage).all(data);
        Source source = Source.open(session, data, origin, isTyped ? Source.Selection.ALL_TYPED : Source.Selection.ALL);
        PairReader reader = new PairReader(
                data,
                source.decoder(),
                required,
                readsConversations,
                new SerializableStorage(HadoopSettings.of(spark)),
                new ReservedQuestions(new Snapshot(spark, data, null, RequiredColumns.NONE), origin)
                        .areAskedBy(source));
        return new PairSource(source.rows().mapPartitions(reader, Encoders.row(Rows.READ)), reader, origin);
    }
}
