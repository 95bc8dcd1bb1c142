package org.waggle.executor.model.storage;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.hadoop.fs.Path;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.model.fourbit.FourBitReader;
import org.waggle.executor.model.fourbit.PackedTensor;
import org.waggle.executor.model.policy.InitialWeights;
import org.waggle.executor.model.policy.ModelSpec;

/**
 * Identifies the base model of an adapter by hashes of the first values of a few dozen tensors. The values are hashed
 * as float32, so a base's location, sharding and lossless changes of dtype do not matter. The cost does not grow with
 * the model. {@code waggle.trl._base_fingerprint} computes the same hashes.
 *
 * @param tensors the hashes by parameter name; none for an adapter that has recorded nothing, which fits any base
 */
public record BaseFingerprint(Map<String, String> tensors) {
    /** Name of the file in an adapter's folder. PEFT would warn of a further key in its own configuration. */
    public static final String FILE = "waggle_base.json";

    private static final int VALUES = 1 << 14;
    private static final int DIGITS = 16;
    private static final int REMEMBERED_BASES = 64;

    /** A run opens its models many times, and on an object store each hash costs a request. */
    private static final Map<Object, Map<String, String>> HASHED = new ConcurrentHashMap<>();

    public BaseFingerprint {
        tensors = new TreeMap<>(tensors);
    }

    /** Returns a model that saves the fingerprint of this base with its adapter, if it has one. */
    public static ModelSpec recorded(ModelSpec spec, InitialWeights base) {
        if (!(spec.adapter() instanceof Lora && base instanceof StoredWeights stored)) {
            return spec;
        }
        return spec.with(spec.adapter(), of(spec, stored, sample(spec)).into(spec.files()));
    }

    /**
     * Reads the fingerprint in an adapter's folder.
     *
     * @throws RunException if its file is damaged
     */
    public static BaseFingerprint read(Storage storage, Path adapter) {
        Path file = new Path(adapter, FILE);
        return storage.exists(file)
                ? parse(new String(storage.read(file), StandardCharsets.UTF_8), Storage.shown(file))
                : new BaseFingerprint(Map.of());
    }

    /**
     * Returns the resized copy of its base that {@code waggle.trl} trained an adapter on, if any. Such an adapter names
     * the original model, which PEFT resizes by itself.
     */
    public static Optional<String> resizedBase(Storage storage, Path adapter) {
        return Optional.of(new Path(adapter, FILE))
                .filter(storage::exists)
                .flatMap(file -> Json.tryParse(new String(storage.read(file), StandardCharsets.UTF_8)))
                .map(root -> root.path("resized_base").textValue());
    }

    /** Fails if a model's base has been replaced since the model was opened, which did not load its weights. */
    public static void requireUnchanged(ModelSpec spec, InitialWeights base) {
        Optional.ofNullable(spec.files().get(FILE))
                .ifPresent(json -> parse(json, FILE).require(spec, base, spec.name()));
    }

    /**
     * Fails unless a base has the recorded weights.
     *
     * @param adapter its name or folder, for the message
     */
    public void require(ModelSpec spec, InitialWeights base, String adapter) {
        if (!tensors.isEmpty() && base instanceof StoredWeights stored && !equals(of(spec, stored, tensors.keySet()))) {
            throw RunException.input(
                    "Cannot use the adapter %s: its base model in %s has other weights than it was trained on (restore"
                            + " that model; or, in a copy of the adapter's folder, set base_model_name_or_path in"
                            + " adapter_config.json to where it is now, or delete %s to accept other weights)",
                    adapter, Storage.shown(new Path(stored.file()).getParent()), FILE);
        }
    }

    /** Returns a model's files with this fingerprint among them. */
    public Map<String, String> into(Map<String, String> files) {
        Map<String, String> all = new TreeMap<>(files);
        if (!tensors.isEmpty()) {
            all.put(FILE, new String(Json.page(this), StandardCharsets.UTF_8));
        }
        return all;
    }

    private static BaseFingerprint parse(String json, String file) {
        JsonNode hashes = Json.tryParse(json)
                .map(root -> root.path("tensors"))
                .filter(JsonNode::isObject)
                .orElseThrow(() -> RunException.input(
                        "Cannot read %s: it is damaged (restore it, or delete it to leave the base model unchecked)",
                        file));
        return new BaseFingerprint(hashes.properties().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, hash -> hash.getValue().asText())));
    }

    /**
     * A fine-tune may change only some kinds of tensor, or only some layers. So each kind is taken from the last layer
     * and from two others, which differ by kind. A value head is the adapter's own, and an export shifts a routing
     * bias.
     */
    private static List<String> sample(ModelSpec spec) {
        Map<String, List<String>> kinds = spec.shape().layout().parameters().stream()
                .filter(parameter -> !parameter.isValueHead() && parameter.role() != Role.ROUTING_BIAS)
                .map(Parameter::name)
                .collect(Collectors.groupingBy(
                        name -> name.replaceAll("\\.\\d+\\.", "."), LinkedHashMap::new, Collectors.toList()));
        List<String> names = new ArrayList<>();
        int index = 0;
        for (List<String> kind : kinds.values()) {
            int early = kind.size() * index++ / (2 * kinds.size());
            names.addAll(List.of(kind.get(early), kind.get(early + kind.size() / 2), kind.get(kind.size() - 1)));
        }
        return names;
    }

    /** Leaves out the parameters that the base lacks. It may store the others under different names. */
    private static BaseFingerprint of(ModelSpec spec, StoredWeights base, Collection<String> names) {
        Map<Long, Parameter> byOffset =
                base.parameters().stream().collect(Collectors.toMap(Parameter::offset, Function.identity()));
        if (HASHED.size() > REMEMBERED_BASES) {
            HASHED.clear();
        }
        Map<String, String> hashes = new HashMap<>();
        try (WeightFiles files = base.open()) {
            Map<String, String> known = HASHED.computeIfAbsent(files.versions(), any -> new ConcurrentHashMap<>());
            for (Parameter parameter : spec.shape().layout().parameters()) {
                Parameter stored = byOffset.get(parameter.offset());
                if (stored != null && names.contains(parameter.name())) {
                    hashes.put(parameter.name(), known.computeIfAbsent(stored.name(), any -> hash(files, stored)));
                }
            }
        }
        return new BaseFingerprint(hashes);
    }

    private static String hash(WeightFiles files, Parameter stored) {
        float[] values = new float[(int) Math.min(VALUES, stored.size())];
        if (PackedTensor.isPacked(files, stored.name())) {
            new FourBitReader(files, stored, Quantization.NONE).read(0, values, 0, values.length);
        } else {
            files.read(stored.name(), 0, values, 0, values.length);
        }
        ByteBuffer bytes = ByteBuffer.allocate(Float.BYTES * values.length).order(ByteOrder.LITTLE_ENDIAN);
        bytes.asFloatBuffer().put(values);
        return DigestUtils.sha256Hex(bytes.array()).substring(0, DIGITS);
    }
}
