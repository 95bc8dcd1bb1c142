package org.waggle.common.recipe;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.spi.ComponentRegistry;

/** A valid test recipe, which tests edit to introduce errors. */
public record TestRecipes(String text) {
    /** Loads {@code recipe/sound.yaml}. */
    public static TestRecipes sound() {
        try (InputStream file = TestRecipes.class.getResourceAsStream("/recipe/sound.yaml")) {
            if (file == null) {
                throw new IllegalStateException("recipe/sound.yaml is not on the class path");
            }
            return new TestRecipes(new String(file.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Replaces the first occurrence of a substring. */
    public TestRecipes with(String part, String replacement) {
        int at = text.indexOf(part);
        if (at < 0) {
            throw new IllegalArgumentException("not in the recipe: " + part);
        }
        return new TestRecipes(text.substring(0, at) + replacement + text.substring(at + part.length()));
    }

    /** What it says. */
    public Recipe read(String... overrides) {
        return new RecipeReader(ComponentRegistry.of(new RecipeTestPlugin()))
                .read("recipe.yaml", text, List.of(overrides));
    }

    /** Returns the error message from reading this recipe. */
    public String refusal(String... overrides) {
        try {
            Recipe recipe = read(overrides);
            return "not refused: " + recipe;
        } catch (RunException e) {
            return e.kind() == FailureKind.INPUT ? String.valueOf(e.getMessage()) : "wrong kind: " + e.kind();
        }
    }
}
