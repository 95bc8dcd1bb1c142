package org.waggle.integration.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Allocator;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.dryrun.RunPlan;
import org.waggle.driver.recipe.ShippedRecipe;
import org.waggle.driver.run.memory.PlacedRun;
import org.waggle.driver.run.memory.estimate.RunMemory;
import org.waggle.executor.rollout.allocator.Fixed;

class RunPlanTest {
    private static List<String> plan(String... overrides) throws IOException {
        return planOf("arithmetic-grpo.yaml", overrides);
    }

    private static List<String> planOf(String recipe, String... overrides) throws IOException {
        return text(new ShippedRecipe(recipe).read(List.of(overrides))).lines().toList();
    }

    private static String text(Recipe recipe) {
        Storage storage = new Storage(new Configuration());
        return RunPlan.of(
                PlacedRun.fromSettings(RunMemory.of(recipe, storage), new SparkConf(false).setMaster("yarn")), storage);
    }

    @Test
    @Tag("slow")
    void completionsAreCounted() throws IOException {
        assertThat(plan())
                .contains(
                        "# phase         warm-up: 300 steps of 512 problems and 1 updates",
                        "# phase         grpo: 30 steps of 256 problems, 2,048 completions and 4 updates",
                        "# total         330 steps, 61,440 completions");
    }

    @Test
    void whatAnAllocatorDecidesOnTheWayIsNotCounted() throws IOException {
        @SuppressWarnings("UnnecessaryMethodReference") // It drops the group size that Fixed declares.
        Allocator undeclaredSize = new Fixed(8)::next;
        Recipe recipe = (Recipe) Components.replace(
                new ShippedRecipe("arithmetic-grpo.yaml").read(List.of()), Allocator.class, any -> undeclaredSize);

        assertThat(text(recipe).lines())
                .contains(
                        "# phase         grpo: 30 steps of 256 problems, a variable number of completions and 4 updates",
                        "# total         330 steps");
    }

    @Test
    void aJudgeTakesMemoryOfItsOwn() throws IOException {
        assertThat(planOf("uneven-sums-judge.yaml"))
                .containsOnlyOnce("# judge         judge: 204,672 parameters, 0.8 MiB per scoring process (float32)");
    }

    @Test
    @Tag("slow")
    void everyModelOfAShippedRecipeIsInItsPlan() throws IOException {
        int planned = 0;
        try (Stream<Path> files = Files.list(Path.of("../recipes"))) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".yaml")).toList()) {
                Recipe recipe = new ShippedRecipe(file).read(List.of());
                if (recipe.parts().size() > 1
                        && recipe.models().values().stream().noneMatch(ModelRecipe.Pretrained.class::isInstance)) {
                    String plan = text(recipe);
                    recipe.phases()
                            .forEach(phase ->
                                    assertThat(plan).containsOnlyOnce("# model         " + phase.model() + ":"));
                    assertThat(plan).as(file.toString()).doesNotContain("context length");
                    planned++;
                }
            }
        }
        assertThat(planned).isPositive();
    }
}
