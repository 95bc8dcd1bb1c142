package org.waggle.service.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.status.Labels;
import org.waggle.driver.observe.status.RunState;
import org.waggle.driver.observe.status.Submission;

class FinishedRunTest {

    private final Storage storage = new Storage(new Configuration());

    @TempDir
    private File root;

    private Path storeRecipe(String reward, String length) {
        Path folder = storage.qualified(root.getPath());
        String recipe = "{rewards: {main: {file: %s}}, phases: [{name: grpo, %s}]}".formatted(reward, length);
        storage.replace(new RunFolder(folder).recipe(), recipe.getBytes(StandardCharsets.UTF_8));
        return folder;
    }

    @ParameterizedTest
    @ValueSource(strings = {"steps", "passes"})
    void aRunStaysFinishedAfterACorrectionButNotAfterItIsMadeLonger(String key) {
        Path folder = storeRecipe("first.py", key + ": 2");
        new Submission(RunState.FINISHED, 1, 1, "", List.of(), List.of(), List.of(), Labels.NONE, 1)
                .write(storage, folder);
        FinishedRun run = FinishedRun.in(storage, folder).orElseThrow();

        storeRecipe("fixed.py", key + ": 2");
        assertThat(run.hasSameLength(storage)).isTrue();

        storeRecipe("fixed.py", key + ": 3");
        assertThat(run.hasSameLength(storage)).isFalse();
    }
}
