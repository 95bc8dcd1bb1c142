package org.waggle.service.run;

import com.fasterxml.jackson.databind.node.TextNode;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.recipe.RawRecipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.resolve.SetOption;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.common.recipe.yaml.YamlText;
import org.waggle.common.storage.Storage;
import org.waggle.driver.cli.option.RecipeOptions;
import org.waggle.driver.cli.option.RecipeText;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.executor.model.ModelSource;

/** The values of a recipe that has not been resolved, among which are the files and models that it names. */
public record RecipeValues(SparkSession spark, RecipeText recipe, List<String> overrides) {
    /** Keys whose values are words, even if there is a file of that name. */
    private static final Set<String> WORDS = Set.of("name", "type", "columns", "function");

    /** A short form that overrides have added keys to is kept under "=". */
    private static final Pattern MODEL =
            Pattern.compile("(models\\.[^.]+|.*[.-](model|teacher|reference))(\\.path|\\.=)?");

    /** A text and the path of its key, as for {@code --set}. */
    public record Value(String key, String text, boolean isModel) {
        Value(String key, String text) {
            this(key, text, MODEL.matcher(key).matches());
        }
    }

    /** Returns the recipe with its overrides, or throws a {@code RunException} if it is no YAML. */
    public RawRecipe raw() {
        return RecipeOptions.readRaw(
                recipe,
                overrides,
                new RunResolutionContext(
                        HadoopSettings.storage(spark), spark.sparkContext().getConf()));
    }

    /** Returns the values after the overrides. */
    public List<Value> all() {
        return in(raw().text());
    }

    /** Returns the values of the overrides alone. */
    public List<Value> ofOverrides() {
        return overrides.stream()
                .map(SetOption::parse)
                .flatMap(set -> below(String.join(".", set.path().steps()), set.value()))
                .toList();
    }

    static List<Value> in(String yaml) {
        return below("", RecipeReader.parsed("the recipe", yaml)).toList();
    }

    private static Stream<Value> below(String path, YamlNode node) {
        if (node instanceof YamlNode.Scalar scalar) {
            return scalar.missing() ? Stream.empty() : Stream.of(new Value(path, scalar.text()));
        }
        return YamlPath.children(node).stream()
                .filter(step -> !WORDS.contains(step))
                .flatMap(step -> below(
                        path.isEmpty() || step.startsWith("[") ? path + step : path + "." + step,
                        YamlPath.child(node, step).orElseThrow()));
    }

    /**
     * Returns overrides that also replace some values. The recipe's text stays as it is, and so do its line numbers.
     */
    public List<String> replacing(Map<String, String> texts) {
        Stream<String> ofFile = new RecipeValues(spark, recipe, List.of())
                .all().stream()
                        .filter(value -> texts.containsKey(value.text()))
                        .map(value -> value.key() + "=" + new TextNode(texts.get(value.text())));
        return Stream.concat(ofFile, overrides.stream().map(override -> replaced(override, texts)))
                .toList();
    }

    private static String replaced(String override, Map<String, String> texts) {
        SetOption set = SetOption.parse(override);
        YamlNode value = replaced(set.value().copy(), texts);
        return value.equals(set.value())
                        || !Collections.disjoint(WORDS, set.path().steps())
                ? override
                : override.substring(0, override.indexOf('=') + 1)
                        + YamlText.of(value).strip();
    }

    private static YamlNode replaced(YamlNode node, Map<String, String> texts) {
        if (node instanceof YamlNode.Mapping mapping) {
            mapping.values().replaceAll((key, value) -> WORDS.contains(key) ? value : replaced(value, texts));
        } else if (node instanceof YamlNode.Items list) {
            list.items().replaceAll(item -> replaced(item, texts));
        } else if (node instanceof YamlNode.Scalar scalar && texts.containsKey(scalar.text())) {
            return new YamlNode.Scalar(texts.get(scalar.text()), true, node.place());
        }
        return node;
    }

    /** Returns the existing folders that some values name as models. A model of the recipe itself has none. */
    static List<Path> modelFolders(Storage storage, List<Value> values) {
        return values.stream()
                .filter(Value::isModel)
                .filter(value -> value.key().startsWith("models.")
                        || values.stream()
                                .noneMatch(
                                        other -> (other.key() + ".").startsWith("models.%s.".formatted(value.text()))))
                .flatMap(value -> ModelSource.existing(storage, value.text()).stream())
                .distinct()
                .toList();
    }
}
