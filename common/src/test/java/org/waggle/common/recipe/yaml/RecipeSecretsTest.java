package org.waggle.common.recipe.yaml;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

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

    @Test
    void aRewardMayHaveTheNameOfASecret() {
        String recipe = "# Kept.\nrewards: {answer-key: {type: math}}\n";
        assertThat(RecipeSecrets.redact("recipe.yaml", recipe)).isEqualTo(recipe);
        assertThat(RecipeKeys.of("recipe.yaml", recipe)).containsEntry("rewards.answer-key.type", "math");
    }
}
