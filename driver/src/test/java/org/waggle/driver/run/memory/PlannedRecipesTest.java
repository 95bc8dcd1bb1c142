package org.waggle.driver.run.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.waggle.driver.run.memory.LargeModels.fits;
import static org.waggle.driver.run.memory.LargeModels.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** test_divided_plans.py runs the passes of the same plans on the emulator. */
@Tag("slow")
class PlannedRecipesTest {
    @ParameterizedTest
    @CsvSource({"qwen2.5-1.5b, 4, 22, 1, 48", "qwen2.5-7b, 4, 22, 4, 170", "qwen2.5-32b, 8, 79, 4, 900"})
    void aRecipeForRealHardwareFitsTheMachineThatItNames(
            String shape, int gpus, int gibibytes, int span, long hostGibibytes, @TempDir Path root)
            throws IOException {
        LargeModels models = new LargeModels(root);
        String yaml = Files.readString(Path.of("../recipes", shape + "-grpo.yaml"));
        String task = "task={path: ../recipes/data/products.jsonl, columns: {prompt: q, answer: a}, max-tokens: 512}";

        PlacedRun run =
                models.placedRecipe(yaml, local(gpus, gibibytes), "models.policy.path=" + models.folder(shape), task);

        assertThat(fits(run)).isTrue();
        assertThat(run.recipe().engine().gpusPerLane()).isEqualTo(span);
        assertThat(run.need().heapBytes(1) + run.need().offHeapBytes(1)).isLessThan(hostGibibytes * 0x1p30);
    }
}
