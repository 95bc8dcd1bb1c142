package org.waggle.driver.report.track;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.spi.TrackedModel;
import org.waggle.common.storage.Storage;

class ModelFileTest {
    @Test
    void aTrackerGetsTheCriticWithItsModel(@TempDir Path folder) throws IOException {
        Files.createDirectories(folder.resolve("policy/critic"));
        Files.createFile(folder.resolve("policy/config.json"));
        Files.createFile(folder.resolve("policy/critic/critic.safetensors"));
        Storage storage = new Storage(new Configuration());

        assertThat(ModelFile.of(
                        storage, storage.qualified(folder.resolve("policy").toString())))
                .extracting(TrackedModel.File::path)
                .containsExactlyInAnyOrder("policy/config.json", "policy/critic/critic.safetensors");
    }
}
