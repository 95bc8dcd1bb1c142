package org.waggle.flow.network;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.ShortList;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.loaded.ModuleDefinition;
import org.waggle.executor.model.ModelFolder;

/**
 * Reads configurations and weights from a model folder.
 *
 * @param random seed of random weights, which replace those in the folder
 */
public record PartReader(ModelFolder folder, Optional<Seed> random) {
    /** The names of attention's projections in early releases of diffusers. */
    private static final Map<String, String> OLD_NAMES =
            Map.of(".to_q.", ".query.", ".to_k.", ".key.", ".to_v.", ".value.", ".to_out.0.", ".proj_attn.");

    private static final int MAX_FILES = 1000;

    /** Parses one of the folder's JSON files. */
    public ConfigNode config(String file) {
        String where = Storage.shown(path(file));
        if (!folder.has(file)) {
            throw RunException.input("Cannot read model %s: it has no %s", Storage.shown(folder.folder()), file);
        }
        try {
            JsonNode root = PythonJson.parse(folder.text(file));
            if (!root.isObject()) {
                throw RunException.input("Cannot read %s: not a JSON object", where);
            }
            if (root.hasNonNull("quantization_config")) {
                throw RunException.input(
                        "Cannot read %s: unsupported quantization_config: %s (use the unquantized model; only language and reward models of text can be quantized)",
                        where,
                        root.path("quantization_config").path("quant_method").asText("no quant_method"));
            }
            return new ConfigNode(root, where);
        } catch (JsonProcessingException e) {
            throw RunException.input("Cannot read %s: not JSON (%s)", where, e.getOriginalMessage());
        }
    }

    /** Returns the files that a weights path refers to: a single file, or an index and its shards. */
    public List<String> weightFiles(String file) {
        String directory = file.substring(0, file.lastIndexOf('/') + 1);
        try (WeightFiles files = WeightFiles.open(folder.storage(), path(file))) {
            return Stream.concat(
                            files.fileNames().stream().map(directory::concat),
                            Stream.of(file, file + WeightFiles.INDEX).filter(folder::has))
                    .distinct()
                    .toList();
        }
    }

    /**
     * Returns a network with the weights in a file.
     *
     * @throws RunException if a weight is missing or has the wrong shape
     */
    public Part read(String file, ModuleDefinition module) {
        if (random.isPresent()) {
            Seed seed = random.get().at(file);
            return new Part(module, new RandomInitialization(module, seed), seed + "/" + module.hashCode());
        }
        if (!WeightFiles.exist(folder.storage(), path(file))) {
            throw RunException.input(
                    "Cannot read model %s: it has no %s (%s)", Storage.shown(folder.folder()), file, remedy(file));
        }
        try (WeightFiles files = WeightFiles.open(folder.storage(), path(file))) {
            Set<String> names = files.names();
            List<Parameter> stored = module.layout().parameters().stream()
                    .map(own -> new Parameter(storedName(own.name(), names), own.shape(), own.offset(), own.role()))
                    .toList();
            OptionalLong written =
                    folder.storage().writtenMillis(path(weightFiles(file).get(0)));
            String id = "%s/%s/%d".formatted(path(file), written, module.hashCode());
            return new Part(module, folder.stored(file, stored, "config.json"), id);
        }
    }

    private String remedy(String missing) {
        return folder.storage().listSome(path(missing).getParent(), MAX_FILES).stream()
                .map(file -> file.getPath().getName())
                .filter(name -> name.endsWith(".bin"))
                .min(String::compareTo)
                .map(name -> name + " is a pickle, which is not read; load the model with from_pretrained, and write"
                        + " safetensors with save_pretrained")
                .orElse("download its safetensors weights, or use type: from-config for random weights");
    }

    /** Returns a hint if a file that {@link #read} accepts has tensors that the network does not use. */
    public Optional<Warning> unusedHint(String file, ModuleDefinition module) {
        try (WeightFiles files = WeightFiles.open(folder.storage(), path(file))) {
            Set<String> names = files.names();
            Set<String> unused = new TreeSet<>(names);
            module.layout().parameters().forEach(own -> unused.remove(storedName(own.name(), names)));
            // A constant that transformers 4 saved.
            unused.removeIf(name -> name.endsWith("embeddings.position_ids"));
            return unused.stream()
                    .findAny()
                    .map(any -> WarningKind.UNUSED_TENSORS.of(
                            "the model's %s has tensors that its config.json does not use; they are not loaded or exported: %s"
                                    .formatted(file, ShortList.of(unused, 1))));
        }
    }

    private static String storedName(String name, Set<String> stored) {
        Stream<String> old = OLD_NAMES.entrySet().stream().map(each -> name.replace(each.getKey(), each.getValue()));
        // transformers 5 saves a CLIPTextModel without the prefix.
        return Stream.concat(Stream.of(name, name.replaceFirst("^text_model\\.", "")), old)
                .filter(stored::contains)
                .findFirst()
                .orElse(name);
    }

    private Path path(String file) {
        return new Path(folder.folder(), file);
    }
}
