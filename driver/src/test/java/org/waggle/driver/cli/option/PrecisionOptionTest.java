package org.waggle.driver.cli.option;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.data.Precision;
import org.waggle.driver.recipe.ShippedRecipe;
import org.waggle.executor.rollout.inference.ModelLoader;
import picocli.CommandLine;

class PrecisionOptionTest {
    @TempDir
    private Path run;

    @BeforeEach
    void recipeWithAComponentOfAJar() throws IOException {
        String recipe = new ShippedRecipe("bench-against-trl.yaml").complete();
        Files.writeString(run.resolve("recipe.yaml"), recipe.replace("exact-match", "of-a-jar"));
    }

    @Test
    void aRunIsOpenedInThePrecisionOfItsRecipe() {
        assertThat(new PrecisionOption().or(own(run))).isEqualTo(Precision.BFLOAT16);
    }

    @Test
    void aFolderOfAModelIsOpenedInFloat32() {
        assertThat(new PrecisionOption().or(own(run.resolve("model")))).isEqualTo(Precision.FLOAT32);
    }

    @Test
    void theOptionSaysOtherwise() {
        PrecisionOption option = CommandLine.populateCommand(new PrecisionOption(), "--precision", "FLOAT32");
        assertThat(option.or(own(run))).isEqualTo(Precision.FLOAT32);
    }

    @Test
    void theOptionReplacesWhatARecipeSays() {
        List<String> before = List.of("engine.precision=float32");
        PrecisionOption option = CommandLine.populateCommand(new PrecisionOption(), "--precision", "BFLOAT16");

        assertThat(option.after(before)).containsExactly("engine.precision=float32", "engine.precision=bfloat16");
        assertThat(new PrecisionOption().after(before)).isEqualTo(before);
    }

    private static Precision own(Path source) {
        return new ModelLoader(Storages.open()).precision(source.toString());
    }
}
