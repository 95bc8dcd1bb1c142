package org.waggle.common.recipe.yaml;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.recipe.ImageRecipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.spi.ComponentRegistry;

class RecipeSchemaTest {
    interface Sized {
        @Default("1")
        @Doc("Shared.")
        int size();
    }

    record Inheriting(int size) implements Sized {}

    record Overriding(@Default("2") int size) implements Sized {}

    @Test
    void aKeyInheritsTheAnnotationsThatItLacksFromItsInterface() {
        RecipeSchema.Key overriding = RecipeSchema.key(Overriding.class, "size");

        assertThat(RecipeSchema.key(Inheriting.class, "size").documentedDefault())
                .isEqualTo("`1`");
        assertThat(overriding.documentedDefault()).isEqualTo("`2`");
        assertThat(overriding.doc()).isEqualTo("Shared.");
    }

    @Test
    void everyKeyIsWrittenAndAnAbsentOneReadsAsItsDefault() {
        ComponentRegistry none = new ComponentRegistry();
        ImageRecipe images = new ImageRecipe(512, 0, ImageRecipe.Splitting.AUTO, 0, 0);

        String yaml = YamlText.of(new RecipeWriter(none).value(ImageRecipe.class, images));

        assertThat(yaml).startsWith("longest-edge: 512\n").hasLineCount(5);
        assertThat(new RecipeReader(none)
                        .read(ImageRecipe.class, "images", "longest-edge: 512", any -> Optional.empty()))
                .isEqualTo(images);
    }
}
