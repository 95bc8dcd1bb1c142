package org.waggle.common.recipe.resolve;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.migration.RecipeMigration;
import org.waggle.common.recipe.yaml.RecipeSchema;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.common.recipe.yaml.RecordReader;
import org.waggle.common.recipe.yaml.ScalarReader;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.common.recipe.yaml.YamlText;
import org.waggle.common.spi.ComponentRegistry;

/** Reads and writes the prompt settings of a trained model, without needing the components of its recipe. */
public final class StoredPrompts {
    private static final String KEY = "prompts";
    private static final String EXTRACT = "extract";
    private static final String LABEL_TYPE = "label-type";

    private StoredPrompts() {}

    /** Returns the settings as YAML with the single key {@code prompts}. */
    public static String write(PromptRecipe prompts) {
        return YamlText.of(Map.of(KEY, new RecipeWriter(new ComponentRegistry()).value(PromptRecipe.class, prompts)));
    }

    /** Returns the settings for a message. */
    public static String shown(PromptRecipe prompts) {
        YamlNode written = RecipeReader.parsed(KEY, write(prompts));
        return OneLine.of(YamlText.shown(YamlPath.child(written, KEY).orElseThrow()));
    }

    /**
     * Parses what {@link #write} returns.
     *
     * @param source name of the file, for messages
     * @throws RunException if the settings are missing or invalid
     */
    public static PromptRecipe read(String source, String yaml) {
        return prompts(RecipeReader.parsed(source, yaml))
                .orElseThrow(() -> RunException.input("Missing value: %s, %s", KEY, source));
    }

    /**
     * Returns the settings of a node's model in a run's complete recipe; empty if that model has none.
     *
     * @param node name of a node, or of a model in a run without nodes
     */
    public static Optional<PromptRecipe> ofRun(String source, String yaml, String node) {
        return model(source, yaml, node).flatMap(StoredPrompts::prompts);
    }

    /**
     * Returns the folder or Hub id that a node's model started from; empty for random weights. The arguments are as for
     * {@link #ofRun}.
     */
    public static Optional<String> sourceOfRun(String source, String yaml, String node) {
        return model(source, yaml, node)
                .filter(model -> text(model, "type").equals("pretrained"))
                .map(model -> text(model, "path"));
    }

    private static String text(YamlNode parent, String key) {
        return YamlPath.child(parent, key)
                .map(value -> (String) ScalarReader.read(String.class, value, key))
                .orElse("");
    }

    private static Optional<YamlNode> model(String source, String yaml, String node) {
        YamlNode recipe = RecipeReader.parsed(source, yaml);
        String model = modelOf(recipe, "nodes", node);
        // A model of type copy has the settings of its original.
        return entry(recipe, "models", modelOf(recipe, "models", model));
    }

    /** Returns {@code task.columns} of a recipe, by role; empty for a task without columns. */
    public static Map<String, String> columns(String source, String yaml) {
        return columns(YamlPath.at(RecipeReader.parsed(source, yaml), "task.columns"));
    }

    static Map<String, String> columns(Optional<YamlNode> node) {
        Map<String, String> columns = new TreeMap<>();
        if (node.orElse(null) instanceof YamlNode.Mapping roles) {
            roles.values()
                    .forEach((role, column) ->
                            columns.put(role, (String) ScalarReader.read(String.class, column, role)));
        }
        return columns;
    }

    /** Returns {@code task.extract} of a recipe, by role; empty if it has none. */
    public static Map<String, String> extract(String source, String yaml) {
        return columns(YamlPath.at(RecipeReader.parsed(source, yaml), "task." + EXTRACT));
    }

    /** Returns {@code task.label-type} of a recipe; empty if it has none. */
    public static String labelType(String source, String yaml) {
        return YamlPath.text(RecipeReader.parsed(source, yaml), "task." + LABEL_TYPE);
    }

    /** Returns the YAML that {@link #columns}, {@link #extract} and {@link #labelType} parse. */
    public static String writeColumns(Map<String, String> columns, Map<String, String> extract, String labelType) {
        Map<String, Object> task = new TreeMap<>(Map.of("columns", quoted(columns)));
        if (!extract.isEmpty()) {
            task.put(EXTRACT, quoted(extract));
        }
        if (!labelType.isEmpty()) {
            task.put(LABEL_TYPE, new YamlNode.Scalar(labelType, true, ""));
        }
        return YamlText.of(Map.of("task", task));
    }

    private static Map<String, Object> quoted(Map<String, String> texts) {
        Map<String, Object> quoted = new TreeMap<>();
        texts.forEach((role, text) -> quoted.put(role, new YamlNode.Scalar(text, true, "")));
        return quoted;
    }

    private static String modelOf(YamlNode recipe, String section, String name) {
        return entry(recipe, section, name)
                .flatMap(entry -> YamlPath.child(entry, "model"))
                .map(model -> (String) ScalarReader.read(String.class, model, "model"))
                .orElse(name);
    }

    private static Optional<YamlNode> entry(YamlNode recipe, String section, String name) {
        return YamlPath.child(recipe, section).flatMap(entries -> YamlPath.child(entries, name));
    }

    private static Optional<PromptRecipe> prompts(YamlNode parent) {
        RecipeSchema schema = new RecipeSchema(new ComponentRegistry());
        // A model's file of settings has no format number.
        return YamlPath.child(parent, KEY)
                .map(node -> new RecipeMigration(schema).part(PromptRecipe.class, node, 0))
                .map(node -> (PromptRecipe) new RecordReader(schema).read(PromptRecipe.class, node, KEY));
    }
}
