package org.waggle.curation.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.storage.Json;
import org.waggle.driver.cli.Said;

@Tag("slow")
class RewardMathTest {
    private static final List<String> ROWS = List.of(
            row("1+1", "['Add.', '2']", "chosen"),
            row("2+2", "'5'", "rejected"),
            row("1+1", "'3'", "rejected"),
            row("2+2", "'4'", "chosen"),
            row("2+2", "'6'", "rejected"),
            row("1+1", "'11'", "rejected"));

    @TempDir
    Path folder;

    private static String row(String problem, String solution, String type) {
        return "{'problem': '%s', 'eval_solution': %s, 'solution_type': '%s'}"
                .formatted(problem, solution, type)
                .replace('\'', '"');
    }

    private Said evaluate(String content, String... options) throws IOException {
        Path file = Files.writeString(folder.resolve("solutions.json"), content);
        return Said.to(
                "",
                Stream.concat(
                                Stream.of("evaluate", "--ranked", file.toString(), "--by-solution", "--json"),
                                Stream.of(options))
                        .toArray(String[]::new));
    }

    private String reward(String scores) throws IOException {
        Path file =
                Files.writeString(folder.resolve("judge.py"), "def reward(completions, **_):\n    return " + scores);
        return "--reward={type: trl, file: '%s'}".formatted(file);
    }

    private static List<Double> accuracyAndMrr(Said said) throws IOException {
        assertThat(said.code()).as(said.err()).isZero();
        JsonNode measured = Json.parse(said.out());
        return List.of(
                measured.path("accuracy").doubleValue(), measured.path("mrr").doubleValue());
    }

    @Test
    void solutionsAreGroupedByProblemFromAnArrayOrFromLines() throws IOException {
        String reward = reward("[{'Add.\\n2': 1, '4': 1, '6': 2}.get(text, 0) for text in completions]");

        assertThat(accuracyAndMrr(evaluate(ROWS.toString(), reward))).containsExactly(0.5, 0.75);
        assertThat(accuracyAndMrr(evaluate(String.join("\n", ROWS), reward, "--pairwise")))
                .containsExactly(0.5, 0.75);
    }

    @Test
    void aJudgeThatPrefersTheFirstOfTwoWinsHalfOfThePairsAndNoProblem() throws IOException {
        assertThat(accuracyAndMrr(evaluate(ROWS.toString(), reward("[1, 0]"), "--pairwise")))
                .containsExactly(0.0, 0.5);
    }

    @Test
    void invalidRowsAndOptionsAreNamed() throws IOException {
        String twice = String.join("\n", ROWS) + row("1+1", "'two'", "chosen");

        assertThat(evaluate(ROWS.get(0) + row("1+1", "'3'", "bad"), "--reward=finished")
                        .err())
                .contains("must be chosen or rejected", "row 2");
        assertThat(evaluate("[\n1]", "--reward=finished").err()).contains("solutions.json line 2");
        assertThat(evaluate(twice, "--reward=finished", "--pairwise").err())
                .contains("row 1 pairwise: it has 2 correct");
        assertThat(evaluate(twice).err()).contains("Missing value: --reward");
        assertThat(evaluate(twice, "--reward=finished", "--pairwise", "--threshold=1")
                        .err())
                .contains("Invalid --threshold");
    }
}
