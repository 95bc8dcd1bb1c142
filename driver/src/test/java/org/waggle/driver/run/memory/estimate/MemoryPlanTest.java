package org.waggle.driver.run.memory.estimate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.dryrun.RunPlan;
import org.waggle.driver.recipe.ShippedRecipe;
import org.waggle.driver.run.memory.Hardware;
import org.waggle.driver.run.memory.LargeModels;
import org.waggle.driver.run.memory.PlacedRun;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.runtime.CpuArithmetic;
import org.waggle.executor.model.Models;
import org.waggle.executor.model.policy.ModelSpec;

/** What {@code check} says of memory, for the small model of the arithmetic recipe. */
@Tag("slow")
class MemoryPlanTest {
    private static final String BFLOAT16 = "engine.precision=bfloat16";
    private static final CpuArithmetic KERNELS = new CpuArithmetic(true, false);
    private static final CpuArithmetic AMX = new CpuArithmetic(true, true);

    private final Storage storage = new Storage(new Configuration());

    @Test
    void everyPartIsToldWithWhoHoldsIt() throws IOException {
        // 222,720 parameters: 14 · 96 embeddings, 2 layers of 96 · (192 + 96 + 3 · 256) + 2 · 96, a norm of 96.
        assertThat(plan(List.of()))
                .containsSubsequence(
                        "master weights and moments 2.3 MiB all heaps; float32, in 2 shards; 4 copies during an"
                                + " update with several executors",
                        "gradient reduced gradient 0.8 MiB all heaps; float32; off-heap in a single process",
                        "weights 0.8 MiB per process; float32; twice while lanes use two versions")
                .anySatisfy(line -> assertThat(line).startsWith("generation KV cache"))
                .anySatisfy(line -> assertThat(line).startsWith("total gradient: "));
    }

    @Test
    void theCacheOfBfloat16IsHalfAsLargeOnlyOnACpuThatComputesInIt() throws IOException {
        // Keys and values of 2 layers, 2 heads of 24, 256 slots, 32 places.
        assertThat(plan(List.of()))
                .contains("generation KV cache 6.0 MiB per rollout lane; at most: 256 slots of 11 tokens");
        assertThat(plan(List.of(BFLOAT16), KERNELS))
                .contains("generation KV cache 6.0 MiB per rollout lane; at most: 256 slots of 11 tokens");
        assertThat(plan(List.of(BFLOAT16), AMX))
                .contains("generation KV cache 3.0 MiB per rollout lane; at most: 256 slots of 11 tokens");
    }

    @Test
    void bfloat16WeightsAreWidenedOnlyWithoutKernelsAndInstructions() throws IOException {
        String versions = "; twice while lanes use two versions";

        assertThat(plan(List.of(BFLOAT16), KERNELS)).contains("weights 0.4 MiB per process; bfloat16" + versions);
        assertThat(plan(List.of(BFLOAT16), AMX)).contains("weights 0.4 MiB per process; bfloat16" + versions);
        assertThat(plan(List.of(BFLOAT16), CpuArithmetic.FALLBACK))
                .contains("weights 0.8 MiB per process; bfloat16, held as float32 on this CPU" + versions);
    }

    @Test
    void onlyLibtorchDecodesWithACopyOfTheWeights() throws IOException {
        assertThat(plan(List.of(BFLOAT16), KERNELS)).noneMatch(line -> line.contains("packed"));
        assertThat(plan(List.of(), AMX)).noneMatch(line -> line.contains("packed"));
        assertThat(plan(List.of(BFLOAT16), AMX))
                .contains("generation weights packed for decoding, 16 bits 0.4 MiB per process");
        assertThat(plan(List.of(BFLOAT16), CpuArithmetic.FALLBACK))
                .contains("generation weights packed for decoding, 32 bits 0.8 MiB per process");
    }

    @Test
    void theKernelsMapAWholeFrozenBaseAndExpandNothing(@TempDir Path root) throws IOException {
        Recipe recipe = new LargeModels(root)
                .recipe("qwen3-0.6b", LargeModels.local(0), LargeModels.LORA, "engine.head-chunk-tokens=1024");

        // 151,936 · 1,024 embeddings and 65,536 norm weights in 2 bytes; 384 or 1,024 rows of logits in 4 bytes.
        assertThat(plan(recipe, KERNELS))
                .contains(
                        "base model, other weights 296.9 MiB per process; memory-mapped",
                        "gradient head 222.6 MiB per lane; 384 tokens at once")
                .noneMatch(line -> line.contains("expanded") || line.contains("packed"));
        assertThat(plan(recipe, CpuArithmetic.FALLBACK))
                .contains(
                        "base model, other weights 593.8 MiB per process; bfloat16, held as float32 on this CPU",
                        "gradient head 593.5 MiB per lane; 1,024 tokens at once")
                .anyMatch(line -> line.contains("expanded"));
    }

    @Test
    void checkpointingHoldsLess() throws IOException {
        double all = activations(plan(List.of("engine.gradient-checkpointing=false")));
        double some = activations(plan(List.of("engine.gradient-checkpointing=true")));
        assertThat(some).isPositive().isLessThan(all);
    }

    @Test
    void aGpuNeedsTheBoundOfAMicroBatchBesideWeightsAndGradients() throws IOException {
        Recipe recipe = new ShippedRecipe("arithmetic-grpo.yaml")
                .read(List.of("engine.micro-batch-tokens=8192", "engine.gradient-checkpointing=true"));
        ModelSpec spec = Models.ofNodes(recipe, storage).get(0).spec();
        long bound = spec.shape()
                .gpuMemory(recipe.engine().precision())
                .training(Activations.RECOMPUTED, 8192, recipe.engine().headChunkTokens());
        assertThat(RunMemory.of(recipe, storage).need(Device.GPU).gpuBytes(1))
                .isEqualTo(8.0 * spec.parameters() + bound);
    }

    @Test
    void aSequenceThatExceedsTheLimitSetsTheSizeOfAMicroBatch() throws IOException {
        // The longest sequence has 11 tokens, and a value head would score one more.
        assertThat(plan(List.of("engine.micro-batch-tokens=4"), 80))
                .anyMatch(line -> line.endsWith("per lane on a GPU; at most: activations and logits of 12 tokens"));
    }

    private static double activations(List<String> lines) {
        return lines.stream()
                .filter(line -> line.startsWith("gradient activations"))
                .mapToDouble(line -> Double.parseDouble(line.split(" ")[2].replace(",", "")))
                .sum();
    }

    private List<String> plan(List<String> overrides) throws IOException {
        return plan(overrides, 0);
    }

    private List<String> plan(List<String> overrides, int gpuGibibytes) throws IOException {
        Recipe recipe = new ShippedRecipe("arithmetic-grpo.yaml").read(overrides);
        return lines(PlacedRun.fromSettings(RunMemory.of(recipe, storage), LargeModels.local(gpuGibibytes)));
    }

    private List<String> plan(List<String> overrides, CpuArithmetic cpu) throws IOException {
        return plan(new ShippedRecipe("arithmetic-grpo.yaml").read(overrides), cpu);
    }

    private List<String> plan(Recipe recipe, CpuArithmetic cpu) {
        Hardware hardware = new Hardware(1L << 32, 1L << 36, 0, 8, 1L << 40, cpu);
        return lines(new PlacedRun(RunMemory.of(recipe, storage), LargeModels.local(0), 1, hardware));
    }

    private List<String> lines(PlacedRun run) {
        return RunPlan.of(run, storage)
                .lines()
                .map(line -> line.replaceAll("^#", "").strip().replaceAll(" +", " "))
                .toList();
    }
}
