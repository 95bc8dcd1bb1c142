package org.waggle.driver.dataset.lake;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.functions;
import org.waggle.common.message.Term;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;

/** Apache Iceberg's connector. */
record IcebergConnector() implements Connector {
    private static final String VERSION = "1.12.0";
    private static final String DEFAULT_CATALOG = "spark.sql.catalog.default_iceberg";
    private static final String HIVE_CLASS = "org/apache/hadoop/hive/conf/HiveConf.class";

    @Override
    public boolean isReady(SparkSession spark) {
        return Connector.source(TableFormat.ICEBERG).isPresent();
    }

    @Override
    public String advice(String release) {
        String add = "add " + Term.PACKAGES.of("org.apache.iceberg:iceberg-spark-runtime-%s:" + VERSION);
        return switch (release) {
            case "3.5" -> add.formatted("3.5_2.12");
            case "4.0", "4.1" -> add.formatted(release + "_2.13");
            default ->
                "use Spark 4.1, since Iceberg %s does not support %s, and %s"
                        .formatted(VERSION, release, add.formatted("4.1_2.13"));
        };
    }

    @Override
    public Dataset<Row> load(SparkSession spark, TableFolder table) {
        // Iceberg opens a path through its default catalog, which is Hive's unless it is set. The embedded Spark has
        // no Hive.
        if (!spark.conf().getAll().contains(DEFAULT_CATALOG)
                && Thread.currentThread().getContextClassLoader().getResource(HIVE_CLASS) == null) {
            spark.conf().set(DEFAULT_CATALOG, "org.apache.iceberg.spark.SparkCatalog");
            spark.conf().set(DEFAULT_CATALOG + ".type", "hadoop");
            spark.conf().set(DEFAULT_CATALOG + ".warehouse", spark.conf().get("spark.sql.warehouse.dir"));
            spark.conf().set(DEFAULT_CATALOG + ".cache-enabled", "false");
        }
        return spark.read()
                .format("iceberg")
                .load(newestOfCatalog(table).orElse(table.root()).toString());
    }

    @Override
    public List<Warning> warnings(TableFolder table) {
        return newestOfCatalog(table).stream()
                .map(file -> WarningKind.TABLE_VERSION_GUESSED.of(
                        ("%s is read as of its newest metadata file, %s, but only its catalog knows whether that was"
                                        + " committed (configure the catalog, and set task: {type: table, name: TABLE})")
                                .formatted(Storage.shown(table.root()), file.getName())))
                .toList();
    }

    /**
     * Returns the newest metadata file if a catalog keeps the table. Such files are named {@code 00012-UUID…}, and the
     * connector cannot choose among them, as it does among those named {@code v12…}.
     */
    private static Optional<Path> newestOfCatalog(TableFolder table) {
        return table.log().stream()
                .filter(file -> !file.getPath().getName().startsWith("v"))
                .max(Comparator.comparingLong(IcebergConnector::version)
                        .thenComparingLong(FileStatus::getModificationTime))
                .map(FileStatus::getPath);
    }

    private static long version(FileStatus metadata) {
        return Long.parseLong(metadata.getPath().getName().split("[-.]", 2)[0]);
    }

    @Override
    public Column file() {
        return functions.col("_file");
    }

    @Override
    public String spelled(Path path) {
        return path.toUri().getPath();
    }
}
