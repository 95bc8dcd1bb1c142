package org.waggle.driver.run.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.storage.Storage;
import org.waggle.driver.run.journal.VersionHistory.Entry;
import org.waggle.driver.spark.Release;

class VersionHistoryTest {
    private static final Release OLD = new Release("0.2.0", "a");
    private static final Release NEW = new Release("0.3.0", "b");

    @TempDir
    File folder;

    private VersionHistory history() {
        return new VersionHistory(new Storage(new Configuration()), new RunFolder(new Path(folder.toURI())));
    }

    @Test
    void aResumedRunGetsAnEntryOnlyForAnotherBuild() {
        history().begin(0, OLD);
        history().begin(10, OLD);
        history().begin(20, NEW);

        assertThat(history().entries()).containsExactly(new Entry(1, "0.2.0", "a"), new Entry(21, "0.3.0", "b"));
    }

    @Test
    void aBuildWhoseStepsAreRepeatedIsForgotten() {
        history().begin(0, OLD);
        history().begin(20, NEW);
        history().begin(20, OLD);

        assertThat(history().entries()).containsExactly(new Entry(1, "0.2.0", "a"));
    }

    @Test
    void aBuildClaimsNoStepThatWasFinishedBeforeIt() {
        history().begin(7, 7);
        assertThat(history().entries()).isEmpty();

        history().begin(7, 9);
        assertThat(history().entries()).extracting(Entry::step).containsExactly(8);
    }

    @Test
    void aCorruptFileIsKeptAndTheMessageSaysWhatToDo() throws IOException {
        File file = new File(folder, "versions.json");
        Files.writeString(file.toPath(), "[{");

        assertThatThrownBy(() -> history().begin(3, NEW))
                .hasMessageContainingAll("versions.json", "repair or remove it");
        assertThat(file).hasContent("[{");
    }
}
