package org.waggle.driver.run.memory.estimate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Problem;
import org.waggle.common.recipe.DeferredRecipeError;
import org.waggle.common.recipe.PlacementRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.CompletionReward;
import org.waggle.common.spi.Resource;
import org.waggle.common.spi.Reward;
import org.waggle.common.storage.Storage;
import org.waggle.driver.recipe.ShippedRecipe;
import org.waggle.driver.train.context.Placement;

class JudgePlanTest {
    /** A KL penalty would add the reference model to what the rewards need. */
    private static final String NO_REFERENCE = "phases.grpo.objective.kl-coefficient=0";

    private static final String MODELS = "src/test/resources/reward-models/";

    private final Storage storage = new Storage(new Configuration());

    private JudgePlan plan(String reward) throws IOException {
        return new JudgePlan(
                new ShippedRecipe("arithmetic-grpo.yaml")
                        .read(List.of("evaluators={}", "engine.slots=4", NO_REFERENCE, "rewards.other=" + reward)),
                storage);
    }

    private JudgePlan wrapped(String model) throws IOException {
        return plan("{type: inverted, reward: {type: inverted, reward: {type: model, model: %s}}}"
                .formatted(MODELS + model));
    }

    @Test
    void aWrappedRewardModelIsInThePlanAndInTheGpuBudget() throws IOException {
        JudgePlan plan = wrapped("one-label");

        assertThat(plan.lines(Device.CPU).get(0)).contains("one-label: 8,912 parameters");
        assertThat(addedGpuBytes(plan.recipe())).isEqualTo(8912.0 * Float.BYTES);
        assertThat(plan.findError()).isEmpty();
        assertThat(plan.hints()).isEmpty();
    }

    @Test
    void aWrappedClassifierWithoutALabelIsRejectedBeforeTheRun() throws IOException {
        DeferredRecipeError objection = wrapped("two-labels").findError().orElseThrow();
        assertThat(objection.path()).isEqualTo("rewards.other.reward.reward");
        assertThat(objection.what()).contains("NEGATIVE, POSITIVE");
    }

    @Test
    void anLlmJudgeHasAKvCacheAndAShortContextIsFound() throws IOException {
        JudgePlan plan = plan(
                "{type: judge, model: %sbase, question: 'Right?', sampling: {max-tokens: 4095}}".formatted(MODELS));
        assertThat(plan.lines(Device.CPU).get(1)).contains("KV cache");
        assertThat(plan.shortContexts())
                .singleElement()
                .asString()
                .contains("context length of 4096 tokens", "the verdict 4095");
    }

    @Test
    @Tag("slow")
    void theKvCacheGrowsWithEverythingInTheJudgesPrompt() throws IOException {
        double plain = generationBytes("question: Right");

        assertThat(generationBytes("question: " + "Right ".repeat(300))).isGreaterThan(plain);
        assertThat(generationBytes("question: Right, criteria: true")).isGreaterThan(plain);
        assertThat(generationBytes("question: Right, compares: true, votes: 32"))
                .isGreaterThan(plain);
        assertThat(generationBytes("question: Right, compares: true")).isLessThan(plain);
    }

    private double generationBytes(String settings) throws IOException {
        JudgePlan plan =
                plan("{type: judge, model: %sbase, sampling: {max-tokens: 2500}, %s}".formatted(MODELS, settings));
        return RunMemory.of(plan.recipe(), storage)
                .withEngine("micro-batch-tokens", 1)
                .need(Device.CPU)
                .offHeapBytes(1);
    }

    private double addedGpuBytes(Recipe recipe) throws IOException {
        return RunMemory.of(recipe, storage).need(Device.GPU).gpuBytes(1)
                - RunMemory.of(plan("finished").recipe(), storage)
                        .need(Device.GPU)
                        .gpuBytes(1);
    }

    private record Embedding(@Resource(Resource.Kind.MODEL) String model) implements CompletionReward {
        @Override
        public double score(Problem problem, Completion completion) {
            return 0;
        }
    }

    @Test
    void anyDeclaredModelCountsForMemoryAndKeepsTheGpu(@TempDir Path folder) throws IOException {
        Files.write(folder.resolve("model.onnx"), new byte[4096]);
        Recipe recipe =
                plan("finished").recipe().withRewards(Map.<String, Reward>of("near", new Embedding(folder.toString())));
        SparkConf conf = new SparkConf(false).setMaster("yarn").set("spark.executor.resource.gpu.amount", "1");

        assertThat(addedGpuBytes(recipe)).isEqualTo(4096);
        assertThat(Placement.on(conf, recipe).chosen()).isEqualTo(PlacementRecipe.PLAIN);
    }

    @Test
    void scoringKeepsItsGpuOnlyIfARewardLoadsAModel() throws IOException {
        SparkConf conf = new SparkConf(false).setMaster("yarn").set("spark.executor.resource.gpu.amount", "1");
        assertThat(Placement.on(conf, wrapped("one-label").recipe()).chosen()).isEqualTo(PlacementRecipe.PLAIN);
        assertThat(Placement.on(conf, plan("finished").recipe()).chosen()).isEqualTo(PlacementRecipe.TASK_PROFILES);
    }
}
