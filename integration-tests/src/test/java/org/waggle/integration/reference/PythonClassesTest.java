package org.waggle.integration.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.waggle.driver.recipe.ShippedRecipe;

/** Fails when the generated Python classes are stale; with {@code -Dwaggle.docs.write=true} it writes them first. */
@Tag("slow")
class PythonClassesTest {
    private static final Path PACKAGE = Path.of("..", "python", "src", "waggle");

    @Test
    void theClassesMatchTheMethodFiles() throws IOException {
        for (Map.Entry<String, String> file :
                new PythonClasses(ShippedRecipe.REGISTRY).files().entrySet()) {
            Path path = PACKAGE.resolve(file.getKey());
            if (Boolean.getBoolean("waggle.docs.write")) {
                Files.writeString(path, file.getValue());
            }
            assertThat(Files.readString(path))
                    .as("%s; regenerate with -Dwaggle.docs.write=true", path)
                    .isEqualTo(file.getValue());
        }
    }
}
