package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.driver.recipe.ShippedRecipe;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.executor.prompt.task.Query;
import org.yaml.snakeyaml.Yaml;

/** The training data that the methods for self-judging policies select from a given rollouts table. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class JudgeQueriesIT {

    /** Runs a method's query on rows of step, phase, prompt, completion and reward; a prompt is one group. */
    private static List<String> selected(String method, String rows) {
        Object file = new Yaml()
                .load(Objects.requireNonNull(
                        ComponentRegistry.of(new PhasePlugin()).methods().get(method)));
        String sql = new ObjectMapper().valueToTree(file).findValue("sql").textValue();
        return SharedSpark.session().sql("""
            WITH rollouts AS (
              SELECT *, prompt AS group_id, length(completion) AS sample, '' AS chat, '7' AS answer,
                'end_of_sequence' AS stop_reason, map('correct', reward) AS rewards
              FROM VALUES %s AS given(step, phase, prompt, completion, reward))
            SELECT * FROM (%s)\
            """.formatted(rows, sql)).collectAsList().stream()
                .map(row -> row.mkString("|"))
                .toList();
    }

    @Test
    void theCurrentJudgeDecidesWhichPastCompletionIsRejected() {
        assertThat(selected("temporal-self-rewarding", """
            (1, 'present-1', 'q', 'old', 0D), (1, 'present-1', 'q', 'poor', 9D), (2, 'future-1', 'q', 'stale', 9D),
            (3, 'present-2', 'q', 'good', 4D), (3, 'present-2', 'q', 'fair', 3D),
            (4, 'rescore-2', 'q', 'old', 8D), (4, 'rescore-2', 'q', 'poor', 1D),
            (5, 'future-2', 'q', 'next', 5D), (5, 'future-2', 'q', 'bad', 0D)\
            """)).containsExactly("q||next|poor");
    }

    @Test
    void mixedGroupsArePairedAndIncorrectCompletionsAreReflectedOn() {
        // The MD5 hash of a begins with 0, that of b with 9.
        String rows = """
            (1, 'rl-1', 'd', 'old', 0D), (1, 'rl-1', 'd', '7', 1D), (2, 'rl-2', 'a', '7', 1D),
            (2, 'rl-2', 'a', 'so\\n8', 0D), (2, 'rl-2', 'b', 'so\\n9\\n', 0D), (2, 'rl-2', 'c', '7', 1D)\
            """;
        String reflection = "%s\n\nThis earlier answer is incorrect:\n%s\n\nFind the mistake, then answer again.||7";

        assertThat(selected("spark-pairwise", rows)).containsExactly("a||7|so\n8");
        assertThat(selected("spark-reflect", rows))
                .containsExactlyInAnyOrder(reflection.formatted("a", "so\n8"), reflection.formatted("b", "9"));
    }

    @Test
    void aWrongAnswerInTheRightFormatIsRejected() {
        Recipe recipe = new RecipeReader(ShippedRecipe.REGISTRY, new ShippedRecipe("arithmetic-grpo.yaml"))
                .read("my.yaml", """
                    {models: {policy: ./small}, task: addition, rewards: {correct: math, format: format-tags},
                     phases: [grpo, {type: spark-pairwise, task: {judge: {type: judge, model: policy, question: q, compares: true}}}]}
                    """, List.of());
        String sql = Components.find(recipe.lastPhase(), Query.class).get(0).sql();

        assertThat(SharedSpark.session().sql("""
            WITH rollouts AS (
              SELECT *, 1 AS step, 'rl' AS phase, 'q' AS prompt, 'g' AS group_id, '' AS chat, 'stop_string' AS stop_reason,
                1D AS reward, map('correct', correct, 'format', 1 - correct) AS rewards
              FROM VALUES (0, 'tagged', 0D), (1, 'plain', 1D), (2, 'unchecked', double('NaN'))
                AS given(sample, completion, correct))
            SELECT * FROM (%s)\
            """.formatted(sql)).first().mkString("|"))
                .isEqualTo("q||plain|tagged");
    }
}
