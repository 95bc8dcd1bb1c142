package org.waggle.flow.folder;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.model.policy.MediaShape.Frozen;
import org.waggle.flow.network.PartReader;
import org.waggle.flow.network.PythonJson;

/**
 * A pipeline's safety checker. It is not run, but checkpoints and exports have it, so that diffusers runs it.
 *
 * @param stored the path of its weights, which may be a variant
 */
record SafetyChecker(PartReader reader, String stored) {
    /** The path of the weights in diffusers' standard folder layout. */
    static final String WEIGHTS = "safety_checker/model.safetensors";

    /** The path of the only variant that published checkers have. */
    static final String HALF = "safety_checker/model.fp16.safetensors";

    private static final String CONFIG = "safety_checker/config.json";
    private static final String PROCESSOR = "feature_extractor/preprocessor_config.json";

    /** Returns the checker if the folder has all its files. Users who do not want it often leave them out. */
    static Optional<SafetyChecker> of(PartReader reader, ModelIndex index) {
        if (!index.namesSafetyChecker() || !Stream.of(CONFIG, PROCESSOR).allMatch(reader.folder()::has)) {
            return Optional.empty();
        }
        return Stream.of(WEIGHTS, HALF)
                .filter(file -> WeightFiles.exist(reader.folder().storage(), path(reader, file)))
                .findFirst()
                .map(file -> new SafetyChecker(reader, file));
    }

    /** Returns the paths of the files that are read. */
    Stream<String> files() {
        return Stream.concat(Stream.of(CONFIG, PROCESSOR), reader.weightFiles(stored).stream());
    }

    /** Returns the texts to write beside the weights, by their paths. */
    Map<String, String> smallFiles() {
        ObjectNode config = reader.config(CONFIG).node().deepCopy();
        ComponentConfigs.declareFloat32(config);
        return Map.of(
                CONFIG, PythonJson.text(config), PROCESSOR, reader.folder().text(PROCESSOR));
    }

    /** Returns the stored tensors, except the position ids, a constant that transformers 4 saved. */
    Frozen weights() {
        List<Parameter> parameters = new ArrayList<>();
        try (WeightFiles files = WeightFiles.open(reader.folder().storage(), path(reader, stored))) {
            long offset = 0;
            for (String name : new TreeSet<>(files.names())) {
                if (!name.endsWith("embeddings.position_ids")) {
                    List<Integer> shape = LongStream.of(files.spec(name).shape())
                            .mapToObj(Math::toIntExact)
                            .toList();
                    Parameter parameter = new Parameter(name, shape, offset, Role.OTHER);
                    parameters.add(parameter);
                    offset += parameter.size();
                }
            }
        }
        return new Frozen(parameters, reader.folder().stored(stored, parameters, CONFIG));
    }

    private static Path path(PartReader reader, String file) {
        return new Path(reader.folder().folder(), file);
    }
}
