package org.waggle.integration.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.BegunRun;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.driver.recipe.ShippedRecipe;
import org.waggle.executor.OfflineContext;

/** Observations have room of their own, unless the user has stated a length. */
class EpisodeContextTest {
    private static final String RECIPE = "{models: a/b, task: sums.jsonl, environment: maze, rewards: environment}";
    private static final String LENGTH = "phases=[{type: grpo, sampler: {settings: {max-tokens: 300}}}]";

    /** A machine with memory for so many tokens in all slots. */
    private record Machine(int tokens) implements OfflineContext {
        @Override
        public Cluster cluster() {
            return new Cluster(1, 2, 0);
        }

        @Override
        public Checkpoint checkpoint(String folder) {
            return ShippedRecipe.SMOLLM2;
        }

        @Override
        public boolean fits(Recipe recipe) {
            return recipe.engine().slots() * recipe.episodes().maxContextTokens() <= tokens;
        }

        @Override
        public String format(String path) {
            return "jsonl";
        }

        @Override
        public Map<String, String> columns(String path, String format) {
            return Map.of("prompt", "question");
        }

        @Override
        public Map<String, String> columnsOfTable(String name, String sql) {
            return columns(name, "");
        }

        @Override
        public Map<String, String> columnsOfSamples(String sql) {
            return columns("", "");
        }
    }

    @Test
    void theDefaultAppliesToEpisodesWithoutAStatedLength() {
        assertThat(context()).isEqualTo(8192);
        assertThat(context("phases=[sft]")).isEqualTo(8192);
        assertThat(context("evaluators.held-out={max-tokens: 6000}")).isEqualTo(2 * (2048 + 6000));
        assertThat(context("environment=none", "rewards=random")).isZero();
    }

    @Test
    void statedLimitsKeepTheirMeaning() {
        assertThat(context(LENGTH)).isZero();
        assertThat(context("phases=[sft]", "evaluators.held-out={max-tokens: 300}"))
                .isZero();
        assertThat(context("episodes.max-context-tokens=0")).isZero();
        assertThat(context(LENGTH, "episodes.max-context-tokens=50000")).isEqualTo(50000);
    }

    @Test
    void lessMemoryFirstCostsSlotsAndThenLength() {
        assertThat(sizes(32 * 8192)).containsExactly(32, 8192);
        assertThat(sizes(16 * 8192 - 1)).containsExactly(16, 4096);
        assertThat(sizes(32 * 8192, "engine.slots=64")).containsExactly(64, 4096);
        assertThat(sizes(0)).containsExactly(64, 2048 + 512);
    }

    @Test
    void aBegunRunKeepsItsLimitsOnAnotherMachine() {
        for (Recipe stored : List.of(read(16 * 4096), read(Integer.MAX_VALUE, "episodes.max-context-tokens=0"))) {
            String yaml = new RecipeWriter(ShippedRecipe.REGISTRY).write(stored);
            BegunRun run = new BegunRun("stored", yaml, Optional.of(RECIPE), false, note -> {});
            RecipeReader reader = reader(Integer.MAX_VALUE).continuing(Optional.of(run));

            assertThat(reader.read("my.yaml", RECIPE, List.of())).isEqualTo(stored);
        }
    }

    private static int context(String... overrides) {
        return read(Integer.MAX_VALUE, overrides).episodes().maxContextTokens();
    }

    private static List<Integer> sizes(int memory, String... overrides) {
        Recipe recipe = read(memory, overrides);
        return List.of(recipe.engine().slots(), recipe.episodes().maxContextTokens());
    }

    private static Recipe read(int memory, String... overrides) {
        return reader(memory).read("my.yaml", RECIPE, List.of(overrides));
    }

    private static RecipeReader reader(int memory) {
        return new RecipeReader(ShippedRecipe.REGISTRY, new Machine(memory));
    }
}
