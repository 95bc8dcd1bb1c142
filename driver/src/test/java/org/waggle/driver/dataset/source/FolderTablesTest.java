package org.waggle.driver.dataset.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.executor.prompt.task.DataFormat;

/** Table folders without their connectors. The suite {@code tables} reads them with connectors. */
class FolderTablesTest {
    private static final Storage STORAGE = new Storage(new Configuration());

    @TempDir
    private Path folder;

    private void write(String name, String text) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
    }

    private List<Warning> warnings(String path) {
        return FolderTables.of(new DataFiles(STORAGE, DataFormat.PARQUET), folder + "/" + path)
                .asPlainFiles();
    }

    @ParameterizedTest
    @CsvSource({
        "delta, _delta_log/00000000000000000000.json, {\"remove\":{\"path\":\"day=1/a.parquet\"}}, day=1",
        "delta, _delta_log/00000000000000000031.json, {\"add\":{\"path\":\"a\"}}, day=1/hour=2",
        "hudi, .hoodie/hoodie.properties, hoodie.table.name=sales, asia/india",
        "iceberg, metadata/v1.metadata.json, {\"operation\" : \"overwrite\"}, data/day=1",
        "iceberg, metadata/00001-5f2c.gz.metadata.json, compressed, data/day=1"
    })
    void aTableThatMayHaveLostRowsIsNotReadAsItsFiles(String format, String log, String text, String partition)
            throws IOException {
        write("lake/sales/" + log, text);
        write("lake/sales/" + partition + "/a.parquet", "");

        for (String path : List.of("lake", "lake/sales", "lake/sales/" + partition, "lake/sales/" + partition + "*")) {
            assertThatThrownBy(() -> warnings(path))
                    .isInstanceOf(RunException.class)
                    .hasMessageContaining("/lake/sales is a table in the %s format", format);
        }
        assertThat(warnings("lake/sales/" + partition + "/*.parquet"))
                .extracting(Warning::name)
                .containsExactly("table-read-as-files");
    }

    @Test
    void theFilesOfAnUnpartitionedTableAreRecognized() throws IOException {
        write("sales/_delta_log/00000000000000000000.json", "{\"remove\":{\"path\":\"a.parquet\"}}");
        write("sales/a.parquet", "");

        assertThat(warnings("sales/*.parquet"))
                .singleElement()
                .matches(warning ->
                        warning.message().contains("sales is a table in the delta format, but its files are named"));
    }

    @Test
    void aDeltaPartitionWithoutRemovedFilesIsRead() throws IOException {
        write("sales/_delta_log/00000000000000000000.json", "{\"remove\":{\"path\":\"day=1/a.parquet\"}}");
        write("sales/day=1/a.parquet", "");
        write("sales/day=2/b.parquet", "");

        assertThat(warnings("sales/day=2")).extracting(Warning::name).containsExactly("table-read-as-files");
    }

    @ParameterizedTest
    @CsvSource({
        "_delta_log/00000000000000000000.json, {\"add\":{\"path\":\"a\"}}, day=1, io.delta:delta-spark_",
        "metadata/v1.metadata.json, {\"operation\" : \"append\"}, data, org.apache.iceberg:iceberg-spark-runtime-"
    })
    void aTableThatOnlyGrewIsReadAsItsFilesWithAWarning(String log, String text, String data, String connector)
            throws IOException {
        write("lake/sales/" + log, text);
        write("lake/sales/" + data + "/a.parquet", "");

        for (String path : List.of("lake", "lake/sales", "lake/sales/" + data)) {
            assertThat(warnings(path))
                    .extracting(Warning::line)
                    .singleElement()
                    .asString()
                    .startsWith("warning: %s/lake/sales is a table".formatted(folder))
                    .contains("is read as plain files", "--packages " + connector);
        }
    }

    @Test
    void theMetadataOfIcebergAreNeverReadAsRows() throws IOException {
        write("sales/metadata/v1.metadata.json", "{\"format-version\": 2, \"table-uuid\": \"5f2c\"}");
        write("sales/data/a.parquet", "");
        FileSchemaInference inference = new FileSchemaInference(STORAGE, folder + "/sales");

        assertThatThrownBy(() -> inference.columns(inference.format()))
                .hasMessageContainingAll("whose metadata would be read as rows", "--packages org.apache.iceberg:");
    }

    @Test
    void aDatasetWithAMetadataFolderIsNoTable() throws IOException {
        write("sales/metadata/train.metadata.json", "{}");
        write("sales/data/a.parquet", "");

        assertThat(warnings("sales/data")).isEmpty();
    }
}
