package org.waggle.driver.dataset.lake;

import java.util.List;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.functions;
import org.waggle.common.message.Term;
import org.waggle.common.warning.Warning;

/** Delta Lake's connector. */
record DeltaConnector() implements Connector {
    private static final String EXTENSIONS = "spark.sql.extensions";
    private static final String EXTENSION = "io.delta.sql.DeltaSparkSessionExtension";
    private static final String CATALOG = "spark.sql.catalog.spark_catalog";
    private static final String OPEN_SOURCE = "org.apache.spark.sql.delta.";

    /** A vendor's own Delta is built into its Spark, and needs no settings. */
    @Override
    public boolean isReady(SparkSession spark) {
        return Connector.source(TableFormat.DELTA)
                .filter(source -> !source.getClass().getName().startsWith(OPEN_SOURCE) || isConfigured(spark))
                .isPresent();
    }

    private static boolean isConfigured(SparkSession spark) {
        return spark.conf().get(EXTENSIONS, "").contains(EXTENSION)
                && spark.conf().getAll().contains(CATALOG);
    }

    @Override
    public String advice(String release) {
        String artifact = switch (release) {
            case "3.5" -> "2.12:3.3.3";
            case "4.0" -> "4.0_2.13:4.1.0";
            case "4.1", "4.2" -> release + "_2.13:4.4.1";
            default -> "4.3_2.13:4.5.0";
        };
        return "add %s %s=%s %s=%scatalog.DeltaCatalog"
                .formatted(
                        Term.PACKAGES.of("io.delta:delta-spark_" + artifact),
                        Term.CONF.of(EXTENSIONS),
                        EXTENSION,
                        Term.CONF.of(CATALOG),
                        OPEN_SOURCE);
    }

    @Override
    public Dataset<Row> load(SparkSession spark, TableFolder table) {
        return spark.read().format("delta").load(table.root().toString());
    }

    @Override
    public List<Warning> warnings(TableFolder table) {
        return List.of();
    }

    @Override
    public Column file() {
        return functions.col("_metadata.file_path");
    }

    @Override
    public String spelled(Path path) {
        return new Path(path.toString()).toUri().getRawPath();
    }
}
