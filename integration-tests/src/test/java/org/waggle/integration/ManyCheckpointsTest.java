package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import java.util.Set;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.Manifest;
import org.waggle.common.storage.Storage;

class ManyCheckpointsTest {
    private static final int CHECKPOINTS = 40;

    @Test
    void aRunThatKeepsEveryCheckpointLooksEachUpAFewTimes(@TempDir java.nio.file.Path folder) {
        Configuration settings = new Configuration(false);
        settings.set(CountedFileSystem.SETTING, CountedFileSystem.class.getName());
        CheckpointStore store = new CheckpointStore(new Storage(settings), new Path(CountedFileSystem.path(folder)));
        for (int step = 1; step <= CHECKPOINTS; step++) {
            store.begin(step);
            store.commit(new Manifest(
                    Manifest.VERSION,
                    "run",
                    step,
                    step,
                    "sft",
                    "2026-01-01T00:00:00Z",
                    List.of(),
                    JsonNodeFactory.instance.objectNode()));
        }
        long before = CountedFileSystem.LOOKUPS.get();

        store.prune(CHECKPOINTS, Set.of());

        assertThat(store.list()).hasSize(CHECKPOINTS);
        assertThat(store.latest().orElseThrow().step()).isEqualTo(CHECKPOINTS);
        assertThat(CountedFileSystem.LOOKUPS.get() - before).isBetween((long) CHECKPOINTS, 15L * CHECKPOINTS);
    }
}
