package org.waggle.driver.dataset.source;

import com.google.common.collect.Lists;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.api.java.function.FlatMapFunction;
import org.apache.spark.sql.Encoders;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.imagefolder.ImageColumns;
import org.waggle.driver.dataset.imagefolder.ImageRow;
import org.waggle.driver.dataset.layout.DataFile;
import org.waggle.driver.dataset.reader.FileRecords;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.Transfers;
import org.waggle.executor.prompt.task.Dataset;
import org.waggle.executor.prompt.task.RowTask;

/**
 * Gives Spark the rows of an image folder. The driver lists them; executors read the caption files.
 *
 * @param promptColumn the column that the recipe takes prompts from
 */
record ImageRecords(String promptColumn, SerializableStorage hadoop) implements FlatMapFunction<List<ImageRow>, Row> {
    /** The maximum rows per Spark task. It is small because validation decodes every image. */
    private static final int MAX_TASK_ROWS = 1000;

    /** Returns the rows of the given files, which are in the dataset's folder or its held-out folder. */
    static org.apache.spark.sql.Dataset<Row> rows(SparkSession spark, Dataset settings, List<FileStatus> files) {
        JavaSparkContext context = JavaSparkContext.fromSparkContext(spark.sparkContext());
        SerializableStorage hadoop = new SerializableStorage(HadoopSettings.of(spark));
        List<ImageRow> rows = listed(hadoop.open(), settings, files);
        int size = Math.min(MAX_TASK_ROWS, rows.size() / context.defaultParallelism() + 1);
        List<List<ImageRow>> tasks =
                Lists.partition(rows, size).stream().map(List::copyOf).toList();
        ImageRecords records =
                new ImageRecords(settings.columns().getOrDefault(RowTask.PROMPT, ImageColumns.TEXT), hadoop);
        return spark.createDataset(
                Transfers.parallelize(context, tasks).flatMap(records).rdd(), Encoders.row(FileRecords.SCHEMA));
    }

    private static List<ImageRow> listed(Storage storage, Dataset settings, List<FileStatus> files) {
        Set<String> paths = new LinkedHashSet<>(List.of(settings.path()));
        paths.addAll(settings.heldOut().paths());
        Set<Path> wanted = files.stream().map(FileStatus::getPath).collect(Collectors.toSet());
        // The first folder that has all the files: a held-out folder may lie within the training folder.
        return paths.stream()
                .map(new DataFiles(storage, settings.format())::images)
                .filter(layout -> layout.files().stream()
                                .filter(file -> file.use() != DataFile.Use.NO_DATA)
                                .filter(file -> wanted.contains(file.status().getPath()))
                                .count()
                        == wanted.size())
                .findFirst()
                .orElseThrow(() -> RunException.input(
                        "Cannot read data %s: its files changed while they were read (try again)", settings.path()))
                .rows(wanted);
    }

    @Override
    public Iterator<Row> call(List<ImageRow> task) throws IOException {
        Storage storage = hadoop.open();
        List<Row> rows = new ArrayList<>();
        for (ImageRow row : task) {
            rows.add(row.read(storage, promptColumn));
        }
        return rows.iterator();
    }
}
