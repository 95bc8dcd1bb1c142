package org.waggle.driver.cli.training;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.driver.cli.Said;

class CheckCommandTest {
    private static final String RECIPE = """
            models: {policy: {type: random-llama, alphabet: "0123456789+=", hidden-size: 32}}
            task: {type: addition, prompt: "{a}+{b}="}
            rewards:
              service: {type: http, url: "%s", headers: {Authorization: "%s"}}
            evaluators: {}
            phases: [{type: grpo, sampler: {type: plain, settings: {max-tokens: 4}}}]
            """;

    @TempDir
    private Path folder;

    @Test
    @Tag("slow")
    void literalSecretsAreRedactedAndTheOutputIsStillARecipe() throws IOException {
        String printed =
                check(RECIPE.formatted("http://ann:hunter1@judge.invalid/score?key=hunter2", "Bearer hunter3"));

        assertThat(printed).doesNotContain("hunter").contains("http://judge.invalid/score", "***", "are redacted");
        assertThat(check(printed)).contains("http://judge.invalid/score");
    }

    @Test
    void referencesToEnvironmentVariablesAreKept() throws IOException {
        assertThat(check(RECIPE.formatted("http://judge.invalid/score", "Bearer ${TOKEN}")))
                .contains("Bearer ${TOKEN}")
                .doesNotContain("are redacted");
    }

    private String check(String recipe) throws IOException {
        Said result = Said.to(
                "",
                "check",
                Files.writeString(folder.resolve("recipe.yaml"), recipe).toString());
        assertThat(result.code()).as(result.err()).isZero();
        return result.out();
    }
}
