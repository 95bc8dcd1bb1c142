package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No result depends on {@code versions.json}, so damage to it stops nothing. */
@Tag("slow")
@Tag("slow")
class CorruptVersionsIT {
    @Test
    void aRunWithACorruptListOfBuildsResumesToTheSameWeights(@TempDir Path folder) throws IOException {
        RunFiles run = TinyRun.copyTo(folder.resolve("run"));
        String root = run.root().toString();
        byte[] expected = run.model(7);
        run.deleteCheckpoint(7);
        Files.writeString(run.root().resolve("versions.json"), "[{");

        Waggle.Outcome resumed = Waggle.spark("local[2]", "train", "--resume", root);

        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(resumed.out()).containsOnlyOnce("versions.json is corrupt");
        assertThat(run.model(7)).isEqualTo(expected);
        assertThat(run.root().resolve("versions.json.corrupt")).hasContent("[{");
        assertThat(Waggle.run("audit", root).code()).isZero();
    }
}
