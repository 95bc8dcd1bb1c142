package org.waggle.common.checkpoint;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;

/** Finds where a run's local models were when it started, without the plugins that reading its recipe may need. */
public record RecordedModels(Storage storage, RunFolder run) {
    /**
     * Returns the folder that a relative path in a node's checkpoint referred to. The same path may name another model
     * in the current working folder.
     *
     * @return empty unless the node's model was recorded at a place that ends in this path, and still exists
     */
    public Optional<Path> resolve(String node, String relativePath) {
        return recorded(node)
                .filter(path -> path.startsWith("/") || path.startsWith("file:/"))
                .map(storage::qualified)
                .filter(path -> path.toUri().getPath().endsWith("/" + relativePath) && storage.exists(path));
    }

    private Optional<String> recorded(String node) {
        try {
            Object yaml = new Yaml(new SafeConstructor(new LoaderOptions())).load(run.readPublicRecipe(storage));
            String model = text(yaml, "nodes", node, "model").orElse(node);
            JsonNode absolute =
                    storage.exists(run.paths()) ? Json.parse(storage.read(run.paths())) : MissingNode.getInstance();
            return text(yaml, "models", model, "path")
                    .map(path -> absolute.path(path).asText(path));
        } catch (IOException | YAMLException e) {
            // A checkpoint opens without its run's files.
            return Optional.empty();
        }
    }

    private static Optional<String> text(@Nullable Object root, String... keys) {
        Object value = root;
        for (String key : keys) {
            value = value instanceof Map<?, ?> map ? map.get(key) : null;
        }
        return value instanceof String text ? Optional.of(text) : Optional.empty();
    }
}
