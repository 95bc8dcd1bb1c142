package org.waggle.common.recipe.resolve;

import java.util.List;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.JobRecipe;
import org.waggle.common.recipe.migration.RecipeMigration;
import org.waggle.common.recipe.yaml.RecipeSchema;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.common.recipe.yaml.RecordReader;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.common.recipe.yaml.YamlText;
import org.waggle.common.spi.ComponentRegistry;

/** Reads and writes {@link JobRecipe}s, with the syntax and the messages of other recipes. */
public final class JobRecipes {
    private static final String KEY = "job";

    private final RecipeSchema schema;
    private final RecipeWriter writer;

    /** Creates a reader and writer for the components of a registry. */
    public JobRecipes(ComponentRegistry registry) {
        this.schema = new RecipeSchema(registry);
        this.writer = new RecipeWriter(registry);
    }

    /**
     * Returns whether a recipe has the key {@code job}.
     *
     * @param source name of the file, for messages
     * @throws RunException if it is not YAML
     */
    public static boolean isJob(String source, String yamlText) {
        return isJob(RecipeReader.parsed(source, yamlText));
    }

    static boolean isJob(YamlNode root) {
        return YamlPath.child(root, KEY).isPresent();
    }

    /**
     * Reads a recipe for which {@link #isJob} holds, and fills in the defaults.
     *
     * @param overrides each {@code path=value}
     * @throws RunException if it is invalid
     */
    public JobRecipe read(String source, String yamlText, List<String> overrides) {
        YamlNode.Mapping root = (YamlNode.Mapping) RecipeReader.parsed(source, yamlText);
        RecipeMigration.ofCopy(schema, source, root);
        root.values().putIfAbsent("name", new YamlNode.Scalar(ShortForms.nameOf(source), true, root.place()));
        overrides.forEach(override -> SetOption.parse(override).applyTo(root, true));
        return read(new DefaultKeys(schema).filled(JobRecipe.class, root, ""));
    }

    /** Reads a run's resolved recipe, to which today's defaults do not apply. */
    public JobRecipe stored(String source, String yamlText) {
        return read(new RecipeMigration(schema).recipe(source, RecipeReader.parsed(source, yamlText)));
    }

    private JobRecipe read(YamlNode root) {
        return (JobRecipe) new RecordReader(schema).read(JobRecipe.class, root, "");
    }

    /** Returns the recipe as a run stores it: its format, and every key. */
    public String write(JobRecipe recipe) {
        return RecipeWriter.FORMAT_LINE + YamlText.of(writer.value(JobRecipe.class, recipe));
    }
}
