package org.waggle.driver.dataset.reader;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.io.compress.BZip2Codec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.data.Seed;
import org.waggle.driver.dataset.schema.SizeLimit;
import org.waggle.executor.prompt.task.DataFormat;

@Tag("slow")
class LinesTest {
    @TempDir
    private Path folder;

    private List<String> rows(DataFormat format, String name, byte[] bytes, int partBytes) throws IOException {
        return new SavedFiles(folder, format, Set.of("text")).rows(name, bytes, partBytes);
    }

    @Test
    void eachLineIsReadOnceWhateverTheLineEndsAndTheParts() throws IOException {
        for (int round = 0; round < 60; round++) {
            Seed seed = new Seed(round);
            List<String> lines = IntStream.range(0, 8)
                    .mapToObj(line -> line + "é".repeat(draw(seed.at("length").at(line), 4)))
                    .toList();
            StringBuilder text = new StringBuilder(round % 2 == 0 ? "\uFEFF" : "");
            for (String line : lines) {
                text.append(line).append(List.of("\n", "\r\n", "\r", "\n\n").get(draw(seed.at(line), 4)));
            }
            byte[] bytes = text.toString().getBytes(UTF_8);
            assertThat(rows(DataFormat.TEXT, "a.txt", bytes, bytes.length)).isEqualTo(lines);
            assertThat(rows(DataFormat.TEXT, "a.txt", bytes, 1 + round % 20)).isEqualTo(lines);
        }
    }

    private static int draw(Seed seed, int bound) {
        return Math.floorMod(seed.bits(), bound);
    }

    @Test
    void theBlocksOfABzip2FileAreReadInParts() throws IOException {
        List<String> lines = IntStream.range(0, 20_000)
                .mapToObj(line -> Long.toHexString(new Seed(1).at(line).bits()))
                .toList();
        Configuration hadoop = new Configuration();
        hadoop.setInt("bzip2.compress.blocksize", 1);
        BZip2Codec codec = new BZip2Codec();
        codec.setConf(hadoop);
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = codec.createOutputStream(packed)) {
            out.write(String.join("\n", lines).getBytes(UTF_8));
        }
        assertThat(rows(DataFormat.TEXT, "a.txt.bz2", packed.toByteArray(), 40_000))
                .isEqualTo(lines);
    }

    @Test
    void anOversizedLineIsInvalidAndTheNextIsRead() throws IOException {
        byte[] bytes = ("a\n" + "x".repeat(SizeLimit.TEXT_BYTES + 1) + "\nb").getBytes(UTF_8);
        for (int partBytes : List.of(bytes.length, bytes.length / 3)) {
            assertThat(rows(DataFormat.TEXT, "a.txt", bytes, partBytes))
                    .satisfiesExactly(
                            row -> assertThat(row).isEqualTo("a"),
                            row -> assertThat(row).endsWith("larger than the limit of 20 MB"),
                            row -> assertThat(row).isEqualTo("b"));
        }
    }

    @Test
    void anOversizedRecordOfACsvFileOrAJsonListNamesItsLine() {
        String value = "x".repeat(25_000_000);
        byte[] csv = ("text\na\n" + value).getBytes(UTF_8);
        assertThatThrownBy(() -> rows(DataFormat.CSV, "a.csv", csv, csv.length))
                .hasMessageStartingWith("the record in line 3 is larger than the limit of 20 MB");
        byte[] list = ("[\n{\"text\": \"" + value + "\"}]").getBytes(UTF_8);
        assertThatThrownBy(() -> rows(DataFormat.JSONL, "a.json", list, list.length))
                .hasMessageStartingWith("the record in line 2 is larger than the limit of 20 MB");
    }
}
