package org.waggle.common.recipe.yaml;

import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.MethodStatus;
import org.waggle.common.recipe.Purpose;
import org.waggle.common.spi.ComponentRegistry;

/**
 * A named preset of components and hyperparameters for a phase. A recipe can override any key.
 *
 * @param name its {@code type} in {@code phases}
 * @param about one-sentence description
 * @param paper citation
 * @param purpose its group in listings; if empty, that of the {@code Paper} that names it
 * @param status how established it is
 * @param keys the phase's non-default keys, as YAML
 */
public record TrainingMethod(
        String name, String about, String paper, Optional<Purpose> purpose, MethodStatus status, String keys) {
    /** The methods of all plugins, by name. */
    public static SortedMap<String, TrainingMethod> of(ComponentRegistry registry) {
        SortedMap<String, TrainingMethod> methods = new TreeMap<>();
        registry.methods().forEach((name, yaml) -> methods.put(name, read(name, yaml)));
        return methods;
    }

    /** Parses a method's YAML file. */
    public static TrainingMethod read(String name, String yaml) {
        YamlNode root = parsed(name, yaml);
        YamlNode keys = YamlPath.child(root, "keys").orElseThrow(() -> missing(name, "keys"));
        Optional<Purpose> purpose = YamlPath.child(root, "purpose")
                .map(value -> (Purpose) ScalarReader.read(Purpose.class, value, "purpose"));
        MethodStatus status = YamlPath.child(root, "status")
                .map(value -> (MethodStatus) ScalarReader.read(MethodStatus.class, value, "status"))
                .orElse(MethodStatus.STANDARD);
        return new TrainingMethod(
                name, text(root, name, "about"), text(root, name, "paper"), purpose, status, YamlText.of(keys));
    }

    private static String text(YamlNode root, String name, String key) {
        return YamlPath.child(root, key)
                .map(value -> (String) ScalarReader.read(String.class, value, key))
                .orElseThrow(() -> missing(name, key));
    }

    private static RunException missing(String name, String key) {
        return RunException.input("Missing value: %s of method %s (a method has about, paper and keys)", key, name);
    }

    private static YamlNode parsed(String name, String yaml) {
        return new YamlParser(Term.METHOD.of(name), line -> Term.METHOD.of(name) + " line " + line).parse(yaml);
    }

    /** Returns the phase settings that this method presets, as a YAML map without the user's overrides. */
    public YamlNode.Mapping phase() {
        return parsed(name, keys) instanceof YamlNode.Mapping phase
                ? phase
                : new YamlNode.Mapping(Map.of(), Term.METHOD.of(name));
    }
}
