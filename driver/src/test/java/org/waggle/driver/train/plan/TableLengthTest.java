package org.waggle.driver.train.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.driver.recipe.ShippedRecipe;
import org.waggle.executor.OfflineContext;

class TableLengthTest {
    private static final String TABLE = "{path: a.jsonl, format: jsonl, columns: {prompt: p, answer: a}}";
    private static final String QUERY = "{type: query, sql: TABLE a, columns: {prompt: p, completion: c}}";

    private static PhaseRecipe phase(String task, String phase) {
        return phase("{type: random-llama, alphabet: '0123456789+='}", task, phase);
    }

    private static PhaseRecipe phase(String model, String task, String phase) {
        String yaml = """
                models: {policy: %s}
                task: %s
                rewards: exact-match
                phases: [%s]
                """.formatted(model, task, phase);
        return new RecipeReader(ShippedRecipe.REGISTRY, new ShippedRecipe("my.yaml"))
                .read("my.yaml", yaml, List.of())
                .lastPhase();
    }

    @ParameterizedTest
    @CsvSource({
        "sft, 3, 10",
        "sft, 96, 30",
        "sft, 2000, 200",
        "sft, 47554, 1487",
        "sft, 3200000, 100000",
        "grpo, 3, 200",
        "grpo, 96, 200",
        "grpo, 2000, 200",
        "grpo, 47554, 1487",
        "grpo, 3200000, 2000",
        "'{type: sft, batch-size: 8}', 96, 120",
        "score, 40, 1",
        "score, 47554, 186",
        "'{type: score, steps: 2}', 47554, 2",
        "'{type: sft, task: " + QUERY + "}', 40, 13",
        "'{type: sft, task: " + QUERY + "}', 47554, 1487",
        "'{type: sft, passes: 2, task: " + QUERY + "}', 96, 6",
        "'{type: sft, steps: 7}', 47554, 7",
        "'{type: sft, passes: 2}', 96, 6"
    })
    void theLengthFollowsTheRowsUnlessItIsStated(String given, long rows, long steps) {
        PhaseRecipe phase = phase(TABLE, given);

        assertThat(Lengths.NONE.withRows(phase, rows).steps(phase)).isEqualTo(steps);
    }

    @ParameterizedTest
    @CsvSource({
        "grpo, 1.5e-5",
        "'{type: grpo, steps: 20}', 2.8e-5",
        "'{type: grpo, passes: 1}', 2.8e-5",
        "'{type: grpo, optimizer: {learning-rate: 1e-6}}', 1e-6",
        "sft, 3.8e-4"
    })
    void rlOfTheTablesLengthHasALowerRate(String given, double rate) {
        assertThat(phase("smollm2", TABLE, given).optimizer().learningRate()).isEqualTo(rate);
    }

    @ParameterizedTest
    @CsvSource({"5, 200", "47554, 1487"})
    void aDiffusionModelSeesEveryImageAndTakesAtLeastTheUsualSteps(long images, long steps) {
        OfflineContext context = new OfflineContext() {
            private final ShippedRecipe shipped = new ShippedRecipe("my.yaml");

            @Override
            public Cluster cluster() {
                return shipped.cluster();
            }

            @Override
            public Checkpoint checkpoint(String folder) {
                return shipped.checkpoint(folder);
            }

            @Override
            public String format(String path) {
                return shipped.format(path);
            }

            @Override
            public Map<String, String> columns(String path, String format) {
                return shipped.columns(path, format);
            }

            @Override
            public Map<String, String> columnsOfTable(String name, String sql) {
                return shipped.columnsOfTable(name, sql);
            }

            @Override
            public Map<String, String> columnsOfSamples(String sql) {
                return shipped.columnsOfSamples(sql);
            }

            @Override
            public boolean generatesImages() {
                return true;
            }
        };
        String yaml = "{models: {policy: {type: random-llama, alphabet: a}}, task: %s, phases: [sft]}".formatted(TABLE);
        PhaseRecipe phase = new RecipeReader(ShippedRecipe.REGISTRY, context)
                .read("my.yaml", yaml, List.of())
                .lastPhase();

        assertThat(Lengths.NONE.withRows(phase, images).steps(phase)).isEqualTo(steps);
    }

    @ParameterizedTest
    @CsvSource({"sft", "grpo"})
    void aGeneratedTaskHasTheUsualLength(String method) {
        assertThat(phase("addition", method).steps()).isEqualTo(200);
    }
}
