package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.driver.dataset.reader.JsonColumns;
import org.waggle.driver.dataset.source.Source;
import org.waggle.driver.table.FileRows;

/** How inference on files reads their numbers. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class FileNumbersIT {
    @Test
    void numbersAreReadAsWrittenAndReturnedAsNumbers(@TempDir Path folder) throws Exception {
        List<String> lines = List.of(
                "{\"answer\":4.0,\"item\":{\"kg\":1.50},\"prompt\":\"Hi\"}",
                "{\"answer\":19.90,\"item\":{\"kg\":2},\"prompt\":\"Ho\"}",
                "{\"answer\":7,\"item\":null,\"prompt\":\"Ha\"}");
        Path file = Files.write(folder.resolve("rows.jsonl"), lines);

        Dataset<Row> rows = new FileRows(SharedSpark.session(), file.toString()).all();

        Source.Encoded encoded = Source.encoded(List.of(), rows.schema(), Source.Selection.ALL);
        List<String> read = new ArrayList<>();
        for (Row row : rows.select(encoded.columns().toArray(Column[]::new)).collectAsList()) {
            read.add(encoded.decoder().decode(row).toString());
        }
        assertThat(read).isEqualTo(lines);
        assertThat(JsonColumns.restored(rows).collectAsList())
                .extracting(row -> row.getDouble(0))
                .containsExactly(4.0, 19.9, 7.0);
    }
}
