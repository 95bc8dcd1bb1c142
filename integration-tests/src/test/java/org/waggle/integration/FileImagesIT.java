package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.TextNode;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.StructType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.driver.dataset.source.MediaReferences;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.table.FileRows;
import org.waggle.ml.PolicyModel;

/** Where inference on files finds their images. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class FileImagesIT {
    @Test
    void theImagesOfContentPartsLieBesideTheDataFile(@TempDir Path folder) throws Exception {
        Path beside = Files.createDirectory(folder.resolve("my data"));
        Files.writeString(
                beside.resolve("train.jsonl"),
                "{'messages': [{'role': 'user', 'content': [{'type': 'image', 'image': 'a.png'}]}]}"
                        .replace('\'', '"'));

        Files.write(beside.resolve("a.png"), new byte[] {1});
        Files.write(folder.resolve("a.png"), new byte[] {2});

        StructType columns =
                new FileRows(SharedSpark.session(), folder.toString()).all().schema();

        assertThat(MediaReferences.ofTable(HadoopSettings.storage(SharedSpark.session()), columns)
                        .bytes(new TextNode("a.png"), "", 10))
                .containsExactly(1);
    }

    @Test
    void theResultOfATextModelDoesNotTellWhereItsDataLay(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("rows.jsonl"), "{\"prompt\": \"Hi\"}");
        Dataset<Row> rows = new FileRows(SharedSpark.session(), file.toString()).all();

        StructType result = new PolicyModel()
                .setSource(VllmRuns.MODEL.toString())
                .transform(rows)
                .schema();

        assertThat(result.json()).doesNotContain(folder.toString());
    }
}
