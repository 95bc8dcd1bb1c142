package org.waggle.common.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;

class RecipeReferenceTest {
    private final Map<String, String> pages = RecipeReference.pages(ComponentRegistry.of(new RecipeTestPlugin()));

    @Test
    void explainsEveryKeyOfTheFile() {
        assertThat(pages.get("recipe.md")).contains("| [Advantages](advantages.md) |", """

                        ## Top-level keys

                        | Key | Type | Default | Description |
                        |---|---|---|---|
                        | `name` | string |  | Run name. The output folder is runs/NAME unless --run is set. \
                        Defaults to the file name, numbered (NAME-2) if that run exists. |
                        | `seed` | integer | `1` | Random seed. The same seed reproduces the run. |
                        | `models` | map of [model](models.md#model) |  | \
                        Models by name. Each phase trains one of them. |
                        """);
    }

    @Test
    void explainsEveryComponentOfAnAxisWithItsKeys() {
        assertThat(pages.get("advantages.md")).contains("""

                        ## advantage

                        `type` is one of `group-mean`, `leave-one-out`, `none`.

                        ### `group-mean`

                        Reward minus the group's mean.

                        | Key | Type | Default | Description |
                        |---|---|---|---|
                        | `divide-by-std` | boolean |  | True divides by the group's deviation. |

                        ### `leave-one-out`

                        Reward minus the mean of the others.

                        ### `none`
                        """);
    }

    @Test
    void explainsSectionsOnceAndListsWords() {
        assertThat(String.join("", pages.values()))
                .containsOnlyOnce("## schedule\n")
                .containsOnlyOnce("## sampling settings\n")
                .contains("| `shape` | `constant`, `linear`, `cosine` | `constant` | Scheduler type after warmup. |")
                .contains("| `ks` | list of integer |  | Numbers of tries. |");
    }

    @Test
    void aNestedTypeJoinsThePageThatUsesIt() {
        assertThat(pages.get("models.md")).contains("[adapter](models.md#adapter)", "\n## adapter\n");
    }

    @Test
    void wrappingNeverStartsAQuote() {
        String start = "x".repeat(114);

        assertThat(Markdown.paragraph(start + " rank, >= 1.")).isEqualTo(start + "\nrank, >= 1.\n");
    }

    @Test
    void aKeyThatNobodyExplainsIsADefect() {
        record Silent(int volume) implements Reward {
            @Override
            public Scores score(Group group, StepContext context) {
                throw new UnsupportedOperationException("only explained");
            }
        }
        ComponentRegistry registry =
                ComponentRegistry.of(new RecipeTestPlugin()).add(Reward.class, "silent", Silent.class);

        assertThatThrownBy(() -> RecipeReference.pages(registry))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageStartingWith("Missing value: @Doc of org.waggle.common.recipe.RecipeReferenceTest");
    }
}
