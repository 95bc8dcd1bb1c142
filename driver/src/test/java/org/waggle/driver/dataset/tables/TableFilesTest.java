package org.waggle.driver.dataset.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.SimpleGroup;
import org.apache.parquet.hadoop.ParquetWriter;
import org.apache.parquet.hadoop.example.ExampleParquetWriter;
import org.apache.parquet.io.LocalOutputFile;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.MessageTypeParser;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.driver.spark.SparkSessions;

@Tag("slow")
class TableFilesTest {
    private final Storage storage = new Storage(new Configuration());
    private final List<Warning> warnings = new ArrayList<>();

    @TempDir
    private Path folder;

    @Test
    void pendingChangesAreFoundBehindASymbolicLink() throws IOException {
        Path file = Files.writeString(folder.resolve("live.db"), "SQLite format 3\0");
        Path links = Files.createDirectory(folder.resolve("links"));
        Path link = Files.createSymbolicLink(links.resolve("shop.sqlite"), file);
        SqliteSource source = new SqliteSource(storage, links.toString());
        assertThat(source.databases()).containsOnlyKeys("shop");

        Files.writeString(folder.resolve("live.db-wal"), "changes");

        assertThatThrownBy(source::databases).hasMessageContaining("it has changes in its -wal file");
        assertThatThrownBy(new SqliteSource(storage, link.toString())::file)
                .hasMessageContaining("it has changes in its -wal file");
    }

    @Test
    void nanosecondTimestampsStayTimestamps() throws IOException {
        write("NANOS");
        try (JavaSparkContext context = SparkSessions.open("test", "local[1]", Map.of("spark.ui.enabled", "false"))) {
            SparkSession spark = SparkSession.builder()
                    .config(context.getConf())
                    .getOrCreate()
                    .newSession();
            spark.conf().set("spark.sql.session.timeZone", "Asia/Tokyo");
            TableSource table = new TableSource(folder.toString());

            assertThat(table.rows(spark, storage, warnings::add)
                            .selectExpr("string(`a.b`)", "string(utc)")
                            .first()
                            .mkString("|"))
                    .isEqualTo("1969-12-31 23:59:59.999999|2001-09-09 10:46:40.123456");
            write("MICROS");
            assertThatThrownBy(() -> table.rows(spark, storage, warnings::add))
                    .hasMessageContaining("its files differ");
        }
    }

    @Test
    void aTableWithRemovedRowsIsNotReadAsItsFiles() throws IOException {
        write("MICROS");
        Files.createFile(Files.createDirectory(folder.resolve(".hoodie")).resolve("hoodie.properties"));
        try (JavaSparkContext context = SparkSessions.open("test", "local[1]", Map.of("spark.ui.enabled", "false"))) {
            SparkSession spark =
                    SparkSession.builder().config(context.getConf()).getOrCreate();

            assertThatThrownBy(() -> new TableSource(folder.toString()).rows(spark, storage, warnings::add))
                    .hasMessageContainingAll("is a table in the hudi format", "use its name in a catalog");
        }
    }

    @Test
    void withoutItsConnectorOnlyADeltaPartitionIsCopiedAndTheCopyKeepsTheWarning() throws IOException {
        write("MICROS");
        Path table = Files.createDirectory(folder.resolve("sales"));
        Path partition = Files.createDirectory(table.resolve("day=1"));
        Files.move(folder.resolve("MICROS.parquet"), partition.resolve("a.parquet"));
        Files.createFile(Files.createDirectory(table.resolve("_delta_log")).resolve("00000000000000000000.json"));
        TableCopy copy = new TableCopy(storage, partition.toString(), storage.qualified(folder + "/copies"));
        try (JavaSparkContext context = SparkSessions.open("test", "local[1]", Map.of("spark.ui.enabled", "false"))) {
            SparkSession spark =
                    SparkSession.builder().config(context.getConf()).getOrCreate();

            copy.write(spark, 10);

            assertThat(copy.warnings()).extracting(Warning::name).containsExactly("table-read-as-files");
            assertThatThrownBy(() -> new TableSource(table.toString()).rows(spark, storage, warnings::add))
                    .hasMessageContainingAll("which needs its own reader", "--packages io.delta:delta-spark_");
        }
    }

    private void write(String unit) throws IOException {
        MessageType type = MessageTypeParser.parseMessageType(
                "message m { required int64 a.b (TIMESTAMP(%s,false)); required int64 utc (TIMESTAMP(%<s,true)); }"
                        .formatted(unit));
        try (ParquetWriter<Group> writer = ExampleParquetWriter.builder(
                        new LocalOutputFile(folder.resolve(unit + ".parquet")))
                .withType(type)
                .build()) {
            writer.write(new SimpleGroup(type).append("a.b", -1L).append("utc", 1_000_000_000_123_456_789L));
        }
    }
}
