package org.waggle.common.recipe.yaml;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.failure.Secrets;

class RecipeSecretsTest {
    @Test
    void secretsAreMaskedAndReferencesKept() {
        assertThat(RecipeSecrets.redact("recipe.yaml", """
                        # was http://old/score?key=honey
                        rewards:
                          judge:
                            server: https://bee:honey@example.org/v1?key=honey
                            headers: {X-Auth: honey, Authorization: "Bearer ${TOKEN}"}
                            extra-body: {api_key: honey, max_tokens: 5}
                        set: ["rewards.judge.headers.X-Auth=honey"]
                        """))
                .doesNotContain("honey")
                .contains("https://example.org/v1", "X-Auth: \"***\"", "Bearer ${TOKEN}", "max_tokens: 5");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--api-key, honey",
                "'--access-token=honey, too'",
                "--accessToken, honey",
                "-e, GITHUB_TOKEN=honey",
                "--env=GITHUB_TOKEN=honey",
                "-c, 'serve --token honey'",
                "--header, 'X-Auth-Token: honey'",
                "--config, '{\"token\": \"honey\"}'"
            })
    void aSecretArgumentOfACommandIsMaskedAndKeptPrivate(String arguments) {
        String command = "[npx, server, %s, --port, 80]".formatted(arguments);
        String recipe = "environment: {type: mcp, command: %s}".formatted(command);
        String override = "environment.command=" + command;
        String block = YamlText.of(new YamlParser("r", line -> "r").parse(recipe));

        assertThat(List.of(recipe, block, override)).allMatch(RecipeSecrets::holdsSecret);
        assertThat(RecipeSecrets.redact("r", block)).doesNotContain("honey").contains("server", "***", "--port");
        assertThat(RecipeKeys.of("r", block).get("environment.command"))
                .doesNotContain("honey")
                .endsWith("***, --port, 80]");
        assertThat(Secrets.redact(override + " (why)")).doesNotContain("honey").endsWith("***] (why)");
    }

    @Test
    void otherArgumentsAndOtherListsAreKept() {
        String recipe = """
                environment: {command: [sh, --key-file, a, --max-tokens=5, --no-token, --quiet, 'x --token $TOKEN']}
                task: {prompts: [--token, a]}
                """;
        assertThat(RecipeSecrets.redact("r", recipe)).isEqualTo(recipe);
        assertThat(RecipeSecrets.holdsSecret(recipe)).isFalse();
    }

    @Test
    void aRewardMayHaveTheNameOfASecret() {
        String recipe = "# Kept.\nrewards: {answer-key: {type: math}}\n";
        assertThat(RecipeSecrets.redact("recipe.yaml", recipe)).isEqualTo(recipe);
        assertThat(RecipeKeys.of("recipe.yaml", recipe)).containsEntry("rewards.answer-key.type", "math");
    }
}
