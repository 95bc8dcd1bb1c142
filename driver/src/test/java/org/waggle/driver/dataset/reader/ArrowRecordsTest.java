package org.waggle.driver.dataset.reader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.storage.Storage;

/**
 * The files were written by save_to_disk of Hugging Face datasets, with messages as structs and as its Json feature.
 */
class ArrowRecordsTest {
    @TempDir
    private Path folder;

    private static byte[] fixture(String name) throws IOException {
        try (InputStream in = Objects.requireNonNull(ArrowRecordsTest.class.getResourceAsStream("/datasets/" + name))) {
            return in.readAllBytes();
        }
    }

    private List<String> rows(byte[] bytes) throws IOException {
        Path file = Files.write(folder.resolve("data.arrow"), bytes);
        List<String> rows = new ArrayList<>();
        try (ArrowRecords reader = ArrowRecords.open(
                new PackedFile(new Storage(new Configuration()), new org.apache.hadoop.fs.Path(file.toUri())))) {
            for (DataRecord row = reader.next(); row != null; row = reader.next()) {
                rows.add(LineDecoder.JSON.readTree(row.text()).toString().replace('"', '\''));
            }
        }
        return rows;
    }

    @ParameterizedTest
    @ValueSource(strings = {"structs.arrow", "json-feature.arrow"})
    void rowsComeBackWithTheirTypes(String name) throws IOException {
        List<String> rows = rows(fixture(name));

        assertThat(rows).hasSize(2);
        assertThat(rows.get(0))
                .contains("'content':'Grüße'")
                .endsWith("'nums':[3,4],'score':0.5,'ok':true}")
                .doesNotContain("tool_calls");
        assertThat(rows.get(1)).contains("'arguments':{'room':'hall'}").endsWith("'nums':[],'score':null,'ok':false}");
    }

    @Test
    void aTruncatedFileIsRefused() throws IOException {
        byte[] bytes = fixture("structs.arrow");

        assertThatThrownBy(() -> rows(Arrays.copyOf(bytes, bytes.length - 40)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("end of input");
    }
}
