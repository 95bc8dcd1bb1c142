package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.waggle.integration.RunFiles.floats;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * LoRA runs of commit cba419e4, which merged the adapter into its base: one for each engine path, after step 2 of 4.
 */
@ExtendWith(SharedSpark.class)
@Tag("slow")
@Tag("slice")
class ReleasedLoraIT {
    private static final Path RELEASED =
            Path.of("src/test/resources/released-lora").toAbsolutePath();

    @ParameterizedTest
    @CsvSource({"llama, old.yaml", "gpt2, run/recipe.yaml"})
    void aRunResumesToTheAdapterThatTheReleaseTrained(String model, String recipe, @TempDir Path folder)
            throws IOException {
        Path stored = RELEASED.resolve(model);
        RunFiles run = RunFiles.copyOf(stored.resolve("run"), folder.resolve("run"));
        for (String file : List.of("old.yaml", "run/given.yaml", "run/recipe.yaml")) {
            Files.writeString(
                    folder.resolve(file),
                    Files.readString(stored.resolve(file)).replace("/tmp/released-lora", RELEASED.toString()));
        }

        Waggle.Outcome resumed = Waggle.spark(
                "local[2]",
                "train",
                folder.resolve(recipe).toString(),
                "--resume",
                "auto",
                "--run",
                run.root().toString());

        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(resumed.out()).contains("the last 2 of 4 steps");
        // A step moves a weight by up to the learning rate, 1e-2.
        assertThat(floats(run.adapter(4)))
                .containsExactly(floats(stored.resolve("adapter-step-4.safetensors")), within(1e-5f));
    }
}
