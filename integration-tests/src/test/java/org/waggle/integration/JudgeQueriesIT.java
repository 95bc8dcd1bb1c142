package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.driver.train.phase.PhasePlugin;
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
}
