package org.waggle.integration.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.driver.recipe.ShippedRecipe;

/** Parses the recipe fragments that the guides show. */
class GuideRecipesTest {
    private static final Path DOCS = Path.of("..", "docs");
    private static final List<String> REQUIRED = List.of("models: {policy: model}", "task: a.jsonl", "rewards: math");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "guides/training",
                "guides/evaluation",
                "guides/datasets",
                "guides/chat-templates",
                "guides/rewards",
                "guides/rollouts",
                "guides/search",
                "guides/diffusion",
                "deploy/scheduled-runs",
                "deploy/vllm",
                "../plugins/flow/README",
                "../plugins/gym/README",
                "../plugins/search/README",
                "../plugins/research/docs/self-improvement"
            })
    void yamlExamplesAreValid(String page) throws IOException {
        assertThat(find("(?s)```yaml\n((?:models|task|rewards|phases|evaluators|scheduled):.*?)```", page + ".md"))
                .isNotEmpty()
                .allSatisfy(yaml -> assertThat(read(yaml).phases()).isNotEmpty());
    }

    @Test
    void eachEquivalentOfATrlSettingChangesThePhase() throws IOException {
        Recipe defaults = read("phases: [grpo]");

        assertThat(find("`((?:objective|advantage|correction|selector): [^`]+)`", "guides/trl.md"))
                .isNotEmpty()
                .allSatisfy(setting -> assertThat(
                                read("phases: [{type: grpo, " + setting + "}]").phases())
                        .isNotEqualTo(defaults.phases()));
    }

    private static Recipe read(String fragment) {
        StringBuilder yaml = new StringBuilder(fragment);
        for (String entry : REQUIRED) {
            String key = entry.substring(0, entry.indexOf(' '));
            if (fragment.lines().noneMatch(line -> line.startsWith(key))) {
                yaml.append('\n').append(entry);
            }
        }
        return new RecipeReader(ShippedRecipe.REGISTRY, new ShippedRecipe("my.yaml"))
                .read("my.yaml", yaml.toString(), List.of());
    }

    private static List<String> find(String pattern, String page) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(DOCS.resolve(page)))
                .results()
                .map(match -> match.group(1))
                .toList();
    }
}
