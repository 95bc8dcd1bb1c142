package org.waggle.driver.cli.training;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.waggle.common.recipe.DeferredRecipeError;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.storage.TextFiles;
import org.waggle.driver.cli.option.RecipeText;
import org.waggle.driver.report.compare.Arm;
import org.waggle.driver.report.compare.ArmsFile;
import org.waggle.driver.train.phase.PhasePlugin;

/** The arms file of {@code waggle compare}, and the recipe and overrides of each arm. */
final class ComparisonInput {
    private final Path path;
    private final List<String> overrides;
    private final String text;
    private final ArmsFile file;
    private final Map<Path, RecipeText> recipes = new HashMap<>();

    /** Reads an arms file. The overrides apply to all arms. */
    ComparisonInput(Path path, List<String> overrides) {
        this.path = path;
        this.overrides = overrides;
        this.text = TextFiles.read(path);
        this.file = read(any -> Optional.empty());
    }

    String text() {
        return text;
    }

    ArmsFile file() {
        return file;
    }

    /** Returns the recipes of the arms whose recipe file exists. {@link #validate} reports the missing files. */
    List<RecipeText> existingRecipes() {
        return file.arms().stream()
                .filter(arm -> Files.isRegularFile(path(arm)))
                .map(this::recipe)
                .toList();
    }

    /** Returns an arm's recipe as it was first read, so that editing the file does not change later runs. */
    RecipeText recipe(Arm arm) {
        return recipes.computeIfAbsent(path(arm), at -> new RecipeText(at.toString(), TextFiles.read(at)));
    }

    List<String> overrides(Arm arm, long seed) {
        List<String> all = new ArrayList<>(arm.set());
        all.addAll(overrides);
        all.add("seed=" + seed);
        return all;
    }

    /**
     * Throws for the first arm whose recipe is missing or fails {@code check}. The error cites a line of the arms file.
     */
    void validate(Function<Arm, Optional<DeferredRecipeError>> check) {
        read(parsed -> parsed.arms().stream()
                .map(arm -> Files.isRegularFile(path(arm))
                        ? check.apply(arm)
                        : Optional.of(new DeferredRecipeError(
                                "arms.%s.recipe".formatted(arm.name()),
                                "Cannot read recipe %s: there is no such file".formatted(path(arm)))))
                .flatMap(Optional::stream)
                .findFirst());
    }

    private ArmsFile read(Function<ArmsFile, Optional<DeferredRecipeError>> check) {
        return new RecipeReader(PhasePlugin.components()).read(ArmsFile.class, path.toString(), text, check);
    }

    private Path path(Arm arm) {
        return path.resolveSibling(arm.recipe());
    }
}
