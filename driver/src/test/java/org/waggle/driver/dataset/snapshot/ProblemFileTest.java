package org.waggle.driver.dataset.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.apache.parquet.hadoop.metadata.BlockMetaData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.common.storage.Storage;

class ProblemFileTest {
    @TempDir
    private File folder;

    @Test
    void aRowGroupEndsAtAThousandRows() throws IOException {
        assertThat(rowGroups(2001, 1)).containsExactly(1000L, 1000L, 1L);
        assertThat(rowGroups(1000, 1)).containsExactly(1000L);
    }

    @Test
    void aRowGroupEndsAtAMebibyte() throws IOException {
        assertThat(rowGroups(9, 300_000)).containsExactly(4L, 4L, 1L);
    }

    @Test
    void aRowGroupEndsAtAMebibyteOfTextThatCompressesWell() throws IOException {
        assertThat(rowGroups(250, 10_000)).containsExactly(105L, 105L, 40L);
    }

    private List<Long> rowGroups(int rows, int promptLength) throws IOException {
        Storage storage = new Storage(new Configuration());
        Path path = new Path(folder.toString(), "train.parquet");
        try (RowGroupWriter file = new RowGroupWriter(storage, path)) {
            for (int i = 0; i < rows; i++) {
                file.write(new Problem("id" + i, i + "p".repeat(promptLength), new Chat(""), "a", Map.of()));
            }
            file.finish();
        }
        return ProblemReader.open(storage, path).footer().getBlocks().stream()
                .map(BlockMetaData::getRowCount)
                .toList();
    }
}
