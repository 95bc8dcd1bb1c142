package org.waggle.executor.engine.config;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.waggle.common.architecture.Architecture;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Plugin;

/** The architectures that plugins register. One from a user's jar overrides a built-in one of the same model type. */
public final class Architectures {
    private static final String CLASSIFIER = "ForSequenceClassification";

    private Architectures() {}

    /**
     * Returns all architectures by {@code model_type}.
     *
     * @throws RunException if two jars register the same model type
     */
    public static SortedMap<String, Architecture> all() {
        return of(Plugin.installed());
    }

    static SortedMap<String, Architecture> of(List<Plugin> plugins) {
        SortedMap<String, Architecture> all = new TreeMap<>();
        Map<String, Plugin> owners = new HashMap<>();
        for (Plugin plugin : plugins.stream()
                .sorted(Comparator.comparing(Plugin::isReplaceable).reversed())
                .toList()) {
            for (Architecture architecture : plugin.architectures()) {
                Plugin other = owners.put(architecture.modelType(), plugin);
                if (other != null && other.isReplaceable() == plugin.isReplaceable()) {
                    throw RunException.input(
                            "Cannot register architecture %s: both %s and %s define it (remove one)",
                            architecture.modelType(),
                            other.getClass().getName(),
                            plugin.getClass().getName());
                }
                all.put(architecture.modelType(), architecture);
            }
        }
        return all;
    }

    /**
     * Returns the architecture of a configuration.
     *
     * @throws RunException if its model type or class is unsupported
     */
    public static Architecture of(ConfigNode config) {
        SortedMap<String, Architecture> all = all();
        String type = config.text("model_type", "missing");
        Architecture found = all.get(type);
        if (found == null) {
            throw config.unsupported("model_type", type, String.join(", ", all.keySet()));
        }
        for (String name : config.texts("architectures")) {
            if (!found.classes().contains(name)) {
                throw config.unsupported("architecture", name, String.join(", ", found.classes()));
            }
        }
        return found;
    }

    /** Whether a configuration names a sequence classification class. */
    static boolean isClassifier(ConfigNode config) {
        return config.texts("architectures").stream().anyMatch(name -> name.endsWith(CLASSIFIER));
    }

    /** Returns the sequence classification class of a configuration's architecture. */
    static String classifier(ConfigNode config) {
        Architecture architecture = of(config);
        return architecture.classes().stream()
                .filter(name -> name.endsWith(CLASSIFIER))
                .findFirst()
                .orElseThrow(() -> RunException.input(
                        "Cannot train a reward model from model_type %s: it has no %s class (use another model)",
                        architecture.modelType(), CLASSIFIER));
    }
}
