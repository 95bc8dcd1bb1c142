package org.waggle.integration.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.recipe.resolve.JobRecipes;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.driver.recipe.ShippedRecipe;
import org.waggle.driver.report.compare.Arm;
import org.waggle.driver.report.compare.ArmsFile;

@Tag("slow")
class ShippedArmsTest {
    private static final Path FOLDER = ShippedRecipe.FOLDER.resolve("arms");

    @ParameterizedTest
    @MethodSource("files")
    void everyArmIsARecipeThatCanBeRead(Path file) throws IOException {
        String text = Files.readString(file);
        ArmsFile arms = new RecipeReader(ShippedRecipe.REGISTRY)
                .read(ArmsFile.class, file.toString(), text, any -> Optional.empty());

        assertThat(text).startsWith("# ").contains("#   ./waggle compare recipes/arms/" + file.getFileName());
        assertThat(arms.name() + ".yaml")
                .isEqualTo(file.getFileName().toString().replace(".yaml", "-arms.yaml"));
        for (Arm arm : arms.arms()) {
            assertThat(steps(FOLDER.resolve(arm.recipe()), arm.set()))
                    .as(arm.name())
                    .isPositive();
        }
    }

    private static int steps(Path recipe, List<String> overrides) throws IOException {
        String text = Files.readString(recipe);
        return JobRecipes.isJob(recipe.toString(), text)
                ? new JobRecipes(ShippedRecipe.REGISTRY)
                        .read(recipe.toString(), text, overrides)
                        .job()
                        .steps()
                : new ShippedRecipe(recipe).read(overrides).totalSteps();
    }

    static List<Path> files() throws IOException {
        try (Stream<Path> files = Files.list(FOLDER)) {
            return files.sorted().toList();
        }
    }
}
