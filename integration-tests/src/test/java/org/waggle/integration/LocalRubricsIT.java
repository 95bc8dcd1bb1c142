package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A judge on the executors writes the rubrics that it then trains on. */
@Tag("slow")
@ExtendWith(SharedSpark.class)
class LocalRubricsIT {
    private static final Path TESTBEDS = Path.of("..", "recipes", "testbeds").toAbsolutePath();
    private static final String ARMS = """
            name: rubrics
            seeds: [1]
            metric: pair_accuracy/judge
            columns: []
            arms:
              # An untrained judge writes no well-formed rubric, and what it makes of its own depends on rounding.
              - name: fixed-principle
                recipe: %1$s
                set:
                  - phases.learn.steps=1
                  - phases.test.rewards.judge.criteria=false
                  - phases.test.rewards.judge.criteria-prompt=''
                  - phases.test.rewards.judge.prompt='d={completion}{question}'
              - {name: trained, recipe: %1$s, set: []}
            """;

    @Test
    void aJudgeLearnsHiddenPrinciplesFromItsOwnRubrics(@TempDir Path folder) throws IOException {
        RunFiles start =
                Waggle.trained(TESTBEDS.resolve("principles-start.yaml").toString(), folder.resolve("start"));
        Path arms = Files.writeString(
                folder.resolve("arms.yaml"), ARMS.formatted(TESTBEDS.resolve("principles-rubrics.yaml")));

        Waggle.Outcome outcome = Waggle.spark(
                "local[2]",
                "compare",
                arms.toString(),
                "--run",
                folder.resolve("compared").toString(),
                "--set",
                "models.judge.path=" + start.checkpoint(700).resolve("judge"));

        assertThat(outcome.code()).as(outcome.err()).isZero();
        JsonNode results = new ObjectMapper()
                .readTree(folder.resolve("compared/comparison.json").toFile())
                .get("arms");
        // One principle for all topics ranks 7 of 16 pairs correctly.
        assertThat(results.get(0).at("/after/mean").doubleValue()).isBetween(0.2, 0.7);
        assertThat(results.get(1).at("/after/mean").doubleValue()).isGreaterThan(0.75);
    }
}
