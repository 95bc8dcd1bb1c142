package org.waggle.integration.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.waggle.common.recipe.JobRecipe;
import org.waggle.common.recipe.Names;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.migration.RecipeMigration;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.yaml.RecipeSchema;
import org.waggle.common.recipe.yaml.RecordReader;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.common.recipe.yaml.YamlText;
import org.waggle.driver.train.phase.PhasePlugin;

/** Fails when a change to a key or its default would change a stored run, until {@code migration.yaml} has its row. */
class AbsentKeysTest {
    private static final Path PINNED = Path.of("src/test/resources/released/keys.yaml");
    private static final String ALWAYS = "always";

    private final RecipeSchema schema = new RecipeSchema(PhasePlugin.components());
    private final RecipeMigration migration = new RecipeMigration(schema);
    private final Map<String, Class<?>> declared = new TreeMap<>();
    private final Map<String, RecipeSchema.Key> keys = new TreeMap<>();
    private Map<String, YamlNode> pinned = Map.of();

    @BeforeEach
    void listTheKeys() throws IOException {
        pinned = ((YamlNode.Mapping) RecipeReader.parsed(PINNED.toString(), Files.readString(PINNED))).values();
        visit(Recipe.class);
        visit(JobRecipe.class);
    }

    @Test
    void everyKeyIsPinned() {
        assertThat(keys.keySet().stream().filter(name -> !pinned.containsKey(name)))
                .as(
                        "new keys: give each a line in %s, with the value at which stored runs behave as they did, or"
                                + " with `always` if its component is new too",
                        PINNED)
                .isEmpty();
    }

    @Test
    void aRunThatLacksAKeyGetsThePinnedValue() {
        List<String> rows = keys.keySet().stream()
                .filter(name ->
                        pinned.containsKey(name) && !pinned(name).shown().equals(ALWAYS))
                .filter(name -> !migrated(name, Map.of())
                        .map(value -> read(name, value))
                        .equals(Optional.of(read(name, pinned(name)))))
                .map(name -> name + ": " + YamlText.of(pinned(name)).strip())
                .toList();

        assertThat(rows).as("rows that old-values in migration.yaml lacks").isEmpty();
    }

    @Test
    void aKeyThatIsGoneIsMigratedAway() {
        assertThat(pinned.keySet().stream()
                        .filter(name -> !keys.containsKey(name))
                        .filter(name -> !isMigratedAway(name)))
                .as("keys of stored runs that need a row among the changes in migration.yaml")
                .isEmpty();
    }

    private boolean isMigratedAway(String name) {
        YamlNode owner = migratedOwner(name, Map.of(RecordReader.lastKey(name), pinned(name)));
        String type = YamlPath.text(owner, "type");
        return YamlPath.child(owner, RecordReader.lastKey(name)).isEmpty()
                || (!type.isEmpty() && keys.containsKey(name.replaceFirst("\\..*\\.", "." + type + ".")));
    }

    private Optional<YamlNode> migrated(String name, Map<String, YamlNode> stored) {
        return YamlPath.child(migratedOwner(name, stored), RecordReader.lastKey(name));
    }

    /** Migrates the section or component of {@code SECTION.KEY} or {@code AXIS.TYPE.KEY}, which has only some keys. */
    private YamlNode migratedOwner(String name, Map<String, YamlNode> stored) {
        String[] steps = name.split("\\.", -1);
        Map<String, YamlNode> values = new LinkedHashMap<>(stored);
        if (steps.length == 3) {
            values.put("type", new YamlNode.Scalar(steps[1], false, name));
        }
        Class<?> type = Objects.requireNonNull(declared.get(steps[0] + steps.length), name);
        return migration.part(type, new YamlNode.Mapping(values, name), 0);
    }

    private Object read(String name, YamlNode value) {
        Type type = Objects.requireNonNull(keys.get(name)).component().getGenericType();
        return new RecordReader(schema).read(type, migration.part(type, value.copy(), 0), name);
    }

    private YamlNode pinned(String name) {
        return Objects.requireNonNull(pinned.get(name));
    }

    private void visit(Type type) {
        if (type instanceof ParameterizedType generic) {
            List.of(generic.getActualTypeArguments()).forEach(this::visit);
        } else if (type instanceof Class<?> axis && axis.isInterface()) {
            if (declared.put(Names.ofAxis(axis) + 3, axis) == null) {
                schema.components(axis).forEach((name, record) -> visit(Names.ofAxis(axis) + "." + name, record));
            }
        } else if (type instanceof Class<?> record && record.isRecord()) {
            String name = record == Recipe.class ? "recipe" : Names.ofAxis(record);
            Class<?> namesake = declared.put(name + 2, record);
            if (namesake == null) {
                visit(name, record);
            } else {
                assertThat(namesake).as("two sections would share their rows").isEqualTo(record);
            }
        }
    }

    private void visit(String name, Class<?> record) {
        String origin =
                record.getProtectionDomain().getCodeSource().getLocation().toString();
        if (!origin.matches(".*(test-classes/|-tests\\.jar)")) {
            for (RecipeSchema.Key key : RecipeSchema.keys(record)) {
                keys.put(name + "." + key.name(), key);
                visit(key.component().getGenericType());
            }
        }
    }
}
