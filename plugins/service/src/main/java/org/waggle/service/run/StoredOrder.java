package org.waggle.service.run;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.functions;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.LiteralPaths;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.Umask;
import org.waggle.common.warning.Warning;
import org.waggle.driver.cli.option.RecipeText;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.files.ParquetFolder;
import org.waggle.driver.table.TableViews;

/**
 * The order of a run that has not been prepared, in the run's folder. With it, the run outlasts its client's session
 * and a restart of the server.
 */
record StoredOrder(SparkSession spark, Path run) {
    private static final String FOLDER = ".waggle-order";
    private static final String FILE = FOLDER + "/order.json";
    private static final String TABLE = "table";
    private static final String POSITION = "waggle_position";

    /** Each table is a folder of Parquet files. A script has no recipe, and a command has one. */
    record Content(List<RecipeText> recipes, List<String> overrides, List<Warning> warnings, List<String> tables) {}

    static boolean isIn(Storage storage, Path run) {
        return storage.exists(new Path(run, FILE));
    }

    static void delete(Storage storage, Path run) {
        storage.delete(new Path(run, FOLDER));
    }

    void write(Order order) {
        Storage storage = HadoopSettings.storage(spark);
        Map<String, Dataset<Row>> tables = new TreeMap<>(order.views());
        Stream.ofNullable(order.table()).forEach(table -> tables.put(TABLE, table));
        try (TableViews views = new TableViews(spark)) {
            tables.forEach((name, table) -> {
                // The table's own session may end at any time.
                String view = TableViews.newName();
                views.add(view, table);
                storage.delete(path(name));
                new ParquetFolder(storage, path(name))
                        .write(spark.table(view)
                                .withColumn(POSITION, functions.monotonically_increasing_id())
                                .write());
            });
        }
        storage.makeFolder(new Path(run, FOLDER));
        // The recipe and the overrides may hold secrets, and only the server reads them.
        storage.replace(
                new Path(run, FILE),
                Json.page(new Content(
                        Stream.ofNullable(order.recipe()).toList(),
                        order.overrides(),
                        order.warnings(),
                        List.copyOf(tables.keySet()))),
                Umask.PRIVATE);
    }

    Order read() {
        Path file = new Path(run, FILE);
        Content content = Storage.reading(
                file, () -> Json.as(Json.parse(HadoopSettings.storage(spark).read(file)), Content.class));
        Map<String, Dataset<Row>> views = new TreeMap<>();
        content.tables()
                .forEach(name -> views.put(
                        name,
                        spark.read()
                                .parquet(LiteralPaths.glob(path(name)))
                                .orderBy(POSITION)
                                .drop(POSITION)));
        Dataset<Row> table = views.remove(TABLE);
        return new Order(
                Order.Kind.TRAIN,
                Order.Attendance.NONE,
                run.toString(),
                false,
                content.overrides(),
                table,
                views,
                null,
                content.warnings(),
                List.of(),
                null,
                null,
                null,
                content.recipes().stream().findFirst().orElse(null));
    }

    private Path path(String table) {
        return new Path(run, FOLDER + "/" + table);
    }
}
