package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.driver.cli.Said;

@Tag("slow")
class ProcessRewardIT {
    @TempDir
    private Path folder;

    private static String rows(DataPreview data, String name, String fields) throws IOException {
        return data.file(
                name,
                IntStream.range(0, 8)
                        .mapToObj(i -> "{'prompt':'%d?',%s}".formatted(i, fields.formatted(i % 2 == 0)))
                        .toArray(String[]::new));
    }

    private Path trained(String name, Path model, String keys) throws IOException {
        Path recipe = Files.writeString(folder.resolve(name + ".yaml"), """
            models: {prm: '%s'}
            engine: {lanes: 1, threads-per-lane: 1, shards: 1, precision: float32}
            %s
            """.formatted(model, keys));
        Waggle.trained(recipe.toString(), folder.resolve(name));
        return folder.resolve(name);
    }

    private static String score(Path model, String keys) {
        Said said = Said.to(
                "{\"prompt\": \"1?\", \"completion\": \"a;b;c\"}",
                "reward",
                "{type: model, model: '%s', of-steps: mean, %s}".formatted(model, keys));
        assertThat(said.code()).as(said.err()).isZero();
        return said.out();
    }

    @Test
    void aModelScoresStepsIfItsLatestLabelsWereStepwise() throws IOException {
        DataPreview data = new DataPreview(folder);
        String steps = rows(data, "steps.jsonl", "'completions':['a','b'],'labels':[true,%b]");
        String outcomes = rows(data, "outcomes.jsonl", "'completion':'a','label':%b");
        String verifier = "type: verifier, steps: 1, batch-size: 4, separator: ';'";

        Path process = trained("process", data.model(), "task: %s\nphases: [{%s}]".formatted(steps, verifier));
        Path outcome = trained("outcome", process, "task: %s\nphases: [{%s}]".formatted(outcomes, verifier));
        Path own = trained("own", outcome, "task: %s\nphases: [{%s, task: %s}]".formatted(outcomes, verifier, steps));

        for (Path model : List.of(process, own)) {
            assertThat(score(model, ""))
                    .isEqualTo(score(model, "separator: ';'"))
                    .isNotEqualTo(score(model, "separator: ''"));
        }
        assertThat(score(outcome, "")).isEqualTo(score(outcome, "separator: ''"));
    }
}
