package org.waggle.common.recipe.resolve;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.waggle.common.recipe.TestRecipes;

/** Text that is no YAML, or more of YAML than a recipe may use. */
class RecipeSyntaxTest {
    private static final String RECIPE_OR_MESSAGE = "^not refused: Recipe|recipe\\.yaml";

    private final TestRecipes sound = TestRecipes.sound();

    @Test
    void emptyFileIsRefused() {
        String message = "Cannot read recipe.yaml: it is empty (start from one of recipes/)";

        assertThat(new TestRecipes("").refusal()).isEqualTo(message);
        assertThat(new TestRecipes("# nothing yet\n").refusal()).isEqualTo(message);
    }

    @Test
    void fileThatIsNoMapIsRefused() {
        assertThat(new TestRecipes("hello\n").refusal())
                .isEqualTo("Invalid recipe: hello (must be a map of name, seed, models, task, environment, episodes,"
                        + " rewards, evaluators, validation, engine, checkpoints, nodes, exchange, scheduled, trackers,"
                        + " rollouts, warnings, tuning, phases), recipe.yaml line 1");
    }

    @Test
    void duplicateKeyIsRefusedOnItsLine() {
        assertThat(sound.with("seed: 1\n", "seed: 1\nseed: 2\n").refusal())
                .isEqualTo("Duplicate key: seed (keep one; the first is recipe.yaml line 2), recipe.yaml line 3");
    }

    @Test
    void secondDocumentIsRefused() {
        assertThat(new TestRecipes(sound.text() + "---\nname: other\n").refusal())
                .isEqualTo("Cannot read recipe.yaml line 76: it has more than one YAML document (remove '---')");
    }

    @Test
    void tabIsRefused() {
        assertThat(sound.with("  policy:", "\tpolicy:").refusal())
                .isEqualTo("Cannot read recipe.yaml line 4: found character '\\t(TAB)' that cannot start any token"
                        + " (indent with spaces, not with tabs)");
    }

    @Test
    void wrongIndentationIsRefused() {
        assertThat(sound.with("    batch-size", "     batch-size").refusal())
                .isEqualTo("Cannot read recipe.yaml line 32: mapping values are not allowed here"
                        + " (check indentation, colons, brackets and quotes there and just before)");
    }

    @Test
    void unclosedBracketIsRefused() {
        assertThat(sound.with("ks: [1, 4]", "ks: [1, 4").refusal())
                .isEqualTo("Cannot read recipe.yaml line 24: expected ',' or ']', but got :"
                        + " (check indentation, colons, brackets and quotes there and just before)");
    }

    @Test
    void anAliasIsACopyOfWhatItsAnchorNames() {
        TestRecipes written = sound.with("steps: 20", "steps: &steps 20").with("steps: 10", "steps: *steps");

        assertThat(written.read())
                .isEqualTo(sound.with("steps: 10", "steps: 20").read());
        assertThat(written.read("phases[0].steps=7").phases().get(1).steps()).isEqualTo(20);
    }

    @Test
    void aMapTakesOverTheKeysOfAnother() {
        String checkpoints = "{every: 10, keep-last: 2, best: held-out/pass@1, keep-rollouts: 0}";
        String merged = "{<<: [{every: 10, best: x}, {best: held-out/pass@1, keep-rollouts: 0}],"
                + " best: held-out/pass@1, keep-last: 2}";

        assertThat(sound.with(checkpoints, merged).read()).isEqualTo(sound.read());
        assertThat(sound.with(checkpoints, "{<<: often}").refusal())
                .isEqualTo("Invalid <<: often (must be a map, or a list of maps), recipe.yaml line 26");
    }

    @Test
    void anAnchorThatHoldsItselfIsRefused() {
        assertThat(sound.with("ks: [1, 4]", "ks: &ks [1, *ks]").refusal())
                .isEqualTo("Invalid anchor: &ks (it refers to itself), recipe.yaml line 23");
    }

    @Test
    void aliasesOfAliasesAreBounded() {
        StringBuilder bomb = new StringBuilder("a0: &a0 [1, 1, 1, 1, 1, 1, 1, 1, 1, 1]\n");
        for (int i = 1; i < 20; i++) {
            String before = "*a" + (i - 1);
            bomb.append("a%d: &a%d [%s]\n".formatted(i, i, String.join(", ", Collections.nCopies(10, before))));
        }

        assertThat(new TestRecipes(bomb.toString()).refusal())
                .isEqualTo("Cannot read recipe.yaml: its aliases expand to more than 10000 values (too large for a"
                        + " recipe)");
    }

    @Test
    void aliasWithoutAnAnchorIsRefused() {
        assertThat(sound.with("engine: {lanes: 2", "engine: {lanes: *two").refusal())
                .isEqualTo("Cannot read recipe.yaml line 25: found undefined alias two (define the anchor with &"
                        + " first, or quote a string that starts with *)");
    }

    @Test
    void tagIsRefused() {
        assertThat(sound.with("seed: 1", "seed: !!int 1").refusal())
                .isEqualTo(
                        "Invalid tag: tag:yaml.org,2002:int (YAML tags are not supported: remove it), recipe.yaml line"
                                + " 2");
    }

    @Test
    void keyThatIsNoWordIsRefused() {
        assertThat(sound.with("seed: 1", "[seed]: 1").refusal())
                .isEqualTo("Invalid key (must be a word in kebab-case), recipe.yaml line 2");
    }

    @Test
    void controlCharacterIsRefused() {
        assertThat(sound.with("seed: 1", "seed: \u0007").refusal())
                .isEqualTo("Cannot read recipe.yaml line 2: character U+0007"
                        + " (recipes are plain UTF-8 text: write \"\\u0007\" in quotes)");
    }

    @Test
    void bottomlessNestingIsRefused() {
        assertThat(sound.with("ks: [1, 4]", "ks: " + "[".repeat(60) + "]".repeat(60))
                        .refusal())
                .isEqualTo(
                        "Cannot read recipe.yaml: Nesting Depth exceeded max 50 (too large or too deeply nested for a"
                                + " recipe)");
    }

    @Test
    void lineEndsOfWindowsAndAByteOrderMarkChangeNothing() {
        assertThat(new TestRecipes("\uFEFF" + sound.text().replace("\n", "\r\n")).read())
                .isEqualTo(sound.read());
    }

    @Test
    @Tag("slow")
    void aRecipeCutAnywhereGivesARecipeOrOneMessage() {
        String text = sound.text();
        for (int length = 0; length < text.length() - 1; length += 3) {
            assertThat(new TestRecipes(text.substring(0, length)).refusal()).containsPattern(RECIPE_OR_MESSAGE);
        }
    }

    @Test
    void aRecipeWithoutAnyOneOfItsLinesTakesADefaultOrIsRefusedWithALine() {
        List<String> lines = sound.text().lines().toList();
        for (int gone = 0; gone < lines.size(); gone++) {
            List<String> rest = new ArrayList<>(lines);
            rest.remove(gone);
            assertThat(new TestRecipes(String.join("\n", rest)).refusal())
                    .as("without line %d: %s", gone + 1, lines.get(gone))
                    .containsPattern("^not refused: Recipe|recipe\\.yaml line \\d+");
        }
    }

    @Test
    @Tag("slow")
    void aStrayCharacterAnywhereGivesARecipeOrOneMessage() {
        String text = sound.text();
        String strays = ":-#'\"[]{}&*!|>%@`\t,?~\\ \n";
        for (int at = 0; at < text.length(); at += 3) {
            String stray = strays.substring(at / 3 % strays.length(), at / 3 % strays.length() + 1);
            String message = new TestRecipes(text.substring(0, at) + stray + text.substring(at)).refusal();
            assertThat(message).containsPattern(RECIPE_OR_MESSAGE);
        }
    }
}
