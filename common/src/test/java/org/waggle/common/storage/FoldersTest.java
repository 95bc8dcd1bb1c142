package org.waggle.common.storage;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.hadoop.fs.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FoldersTest {
    @ParameterizedTest
    @CsvSource({
        "file:/runs/a, file:/runs/a, true",
        "file:/runs/a/, file:///runs/a/checkpoints/step-000001, true",
        "file:/, file:/runs, true",
        "s3a://bucket/, s3a://bucket/runs/a, true",
        "file:/runs/a, file:/runs/a-2, false",
        "file:/runs/a, file:/runs, false",
        "s3a://bucket/runs, s3a://other/runs/a, false"
    })
    void aFolderContainsItselfAndWhatIsBelowIt(String folder, String path, boolean expected) {
        assertThat(Folders.contains(new Path(folder), new Path(path))).isEqualTo(expected);
    }
}
