package org.waggle.executor.model.peft;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.UserEnvironment;
import org.waggle.executor.engine.ModelShape;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.host.hub.HubId;
import org.waggle.executor.model.lora.LoraCheck;
import org.waggle.executor.model.lora.LoraTargets;
import org.waggle.executor.model.policy.Modality;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.storage.MultimodalNames;
import org.waggle.executor.model.storage.StoredTensors;

/**
 * PEFT's {@code adapter_config.json}.
 *
 * @param root its validated content
 * @param path the file, for messages
 */
public record AdapterConfig(JsonNode root, String path) {
    /** Name of the file. */
    public static final String FILE = "adapter_config.json";

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String TYPE = "LORA";
    private static final String INIT = "init_lora_weights";
    private static final String BASE = "base_model_name_or_path";

    /** Advice in error messages about an adapter that is not a plain LoRA. */
    public static final String MERGE = "merge it into its base model with PEFT's merge_and_unload, and use that model";

    /**
     * Keys of unsupported LoRA variants. Any value but false, null, 0, empty or "none" changes what an adapter
     * computes.
     */
    private static final List<String> UNSUPPORTED = List.of(
            "use_dora",
            "use_qalora",
            "use_bdlora",
            "lora_bias",
            "bias",
            "layer_replication",
            "trainable_token_indices",
            "alora_invocation_tokens",
            "arrow_config",
            "kasa_config",
            "monteclora_config");

    /**
     * Configuration keys that are accepted with any value. They describe training, provenance, scaling, or facts that
     * can be read from the adapter's tensors.
     */
    private static final Set<String> HARMLESS = Set.of(
            "target_modules",
            "exclude_modules",
            "layers_pattern",
            AdapterModules.LAYERS,
            "use_rslora",
            "inference_mode",
            "init_lora_weights",
            "auto_mapping",
            "runtime_config",
            "loftq_config",
            "eva_config",
            "corda_config",
            "astra_config",
            "lora_ga_config",
            "velora_config",
            "megatron_config",
            "merge_weights",
            "ensure_weight_tying",
            "modules_to_tie",
            // PEFT corrects it to what the base model's layers need.
            "fan_in_fan_out");

    /** Initializations that leave the base weights unchanged; others move part of those weights into A and B. */
    private static final Set<String> PLAIN_INITS = Set.of("gaussian", "eva", "orthogonal", "mica", "nora");

    private static final String PLAIN = "one that does not modify the base model; save it with PEFT's"
            + " path_initial_model_for_weight_conversion, or merge it where it was trained";

    private static final String SAVED = "modules_to_save";
    private static final String DROPOUT = "lora_dropout";
    private static final String TYING = "ensure_weight_tying";

    /** The module names under which PEFT saves a classification head, across architectures. */
    private static final Set<String> HEADS = Set.of("score", "classifier", "pre_classifier", "pooler");

    private static final String PARAMETERS = "target_parameters";

    private static final String UNKNOWN = "off: this option is not implemented; " + MERGE;

    /** Returns a model's config and tokenizer files plus the {@code adapter_config.json} of an adapter on it. */
    public static Map<String, String> beside(
            Map<String, String> files, Lora lora, Path base, Optional<HubId> hub, Modality modality) {
        Map<String, String> all = new TreeMap<>(files);
        all.put(FILE, json(lora, base, hub, modality));
        return all;
    }

    /**
     * Reads a file.
     *
     * @throws RunException if it isn't JSON, or describes an adapter that isn't a plain LoRA
     */
    public static AdapterConfig read(String json, String path) {
        JsonNode root = parsed(json, path);
        require(TYPE.equals(root.path("peft_type").asText()), path, "peft_type", root, TYPE);
        require(root.path("r").isInt(), path, "r", root, "an integer");
        require(root.path("lora_alpha").isNumber(), path, "lora_alpha", root, "a number");
        require(isName(root.path(BASE)), path, BASE, root, "a folder");
        require(leavesTheBase(root.path(INIT)), path, INIT, root, PLAIN);
        AdapterConfig config = new AdapterConfig(root, path);
        root.fieldNames().forEachRemaining(key -> require(config.isSupported(key), path, key, root, UNKNOWN));
        return config;
    }

    /** Returns the folder or hub id of the base model. */
    public String base() {
        return root.path(BASE).textValue();
    }

    /** Returns this configuration with a folder as its base. */
    public AdapterConfig withBase(String folder) {
        return new AdapterConfig(root.<ObjectNode>deepCopy().put(BASE, folder).putNull("revision"), path);
    }

    /** Returns the revision of a base on the hub; empty for the default branch. */
    public String revision() {
        return root.path("revision").asText("");
    }

    /** Returns the settings of single modules. */
    public AdapterModules modules() {
        return new AdapterModules(root, path);
    }

    /** Returns how the adapter's matrices are stored in the tensors with these names. */
    public AdapterTensors tensors(Set<String> stored) {
        Set<String> stacks = new TreeSet<>();
        names(PARAMETERS).forEach(name -> stacks.add(name.substring(name.lastIndexOf('.') + 1)));
        stacks.retainAll(Set.of(AdapterTensors.GATE_UP, AdapterTensors.DOWN));
        return new AdapterTensors(new StoredTensors(stored, Optional.empty()), stacks, modules());
    }

    /**
     * Returns the adapter's LoRA settings.
     *
     * @param adapted full names of the modules that the adapter has tensors for
     * @throws RunException if such a module is not a target of the base model, or a setting is out of range
     */
    public Lora lora(ModelShape base, Set<String> adapted) {
        List<Integer> layers = modules().layers(adapted);
        try {
            Lora lora = new Lora(
                    modules().largestRank(),
                    modules().alpha(),
                    LoraTargets.of(base).in(layers).ofAdapter(adapted, names("target_modules")),
                    Lora.Init.UNIFORM,
                    root.path(DROPOUT).asDouble(),
                    layers,
                    names(SAVED).stream().filter(name -> !HEADS.contains(name)).toList(),
                    root.path(TYING).asBoolean());
            new LoraCheck(base, lora).findError("").ifPresent(message -> {
                throw RunException.input("Cannot read %s: %s", path, message);
            });
            return lora;
        } catch (IllegalArgumentException e) {
            throw RunException.input("Cannot read %s: %s", path, String.valueOf(e.getMessage()));
        }
    }

    /** Returns a model whose adapter has another dropout rate. */
    public static ModelSpec withDropout(ModelSpec spec, double rate) {
        Map<String, String> files = new TreeMap<>(spec.files());
        files.computeIfPresent(
                FILE,
                (name, json) ->
                        ((ObjectNode) parsed(json, name)).put(DROPOUT, rate).toPrettyString() + "\n");
        return spec.with(((Lora) spec.adapter()).withDropout(rate), files);
    }

    private boolean isSupported(String key) {
        JsonNode value = root.path(key);
        return isOff(value)
                || switch (key) {
                    case SAVED -> value.isArray();
                    case PARAMETERS ->
                        value.isArray()
                                && names(key).stream()
                                        .allMatch(
                                                name -> name.matches("(.*\\.)?(gate\\.weight|gate_up_proj|down_proj)"));
                    case AdapterModules.RANKS -> isMapOf(value, rank -> rank.isInt() && rank.intValue() > 0);
                    case AdapterModules.ALPHAS -> isMapOf(value, JsonNode::isNumber);
                    default -> !UNSUPPORTED.contains(key) && isHarmless(key, value);
                };
    }

    private static boolean isMapOf(JsonNode map, Predicate<JsonNode> isValid) {
        return map.isObject() && Json.elements(map).allMatch(isValid);
    }

    /** Returns the names that a key lists. */
    public List<String> names(String key) {
        return Json.elements(root.path(key)).map(JsonNode::asText).toList();
    }

    private static boolean leavesTheBase(JsonNode beginning) {
        return !beginning.isTextual()
                || PLAIN_INITS.contains(beginning.textValue().toLowerCase(Locale.ROOT));
    }

    /**
     * Returns whether a configuration entry is safe to accept: its key is known, or its value is a number or a string.
     * Newer PEFT versions enable new LoRA variants with a boolean or an object.
     */
    private static boolean isHarmless(String key, JsonNode value) {
        return HARMLESS.contains(key) || value.isNumber() || value.isTextual();
    }

    private static JsonNode parsed(String json, String path) {
        try {
            return JSON.readTree(json);
        } catch (JsonProcessingException e) {
            throw RunException.input("Cannot read %s: it isn't JSON (%s)", path, e.getOriginalMessage());
        }
    }

    private static void require(boolean holds, String path, String key, JsonNode root, String expected) {
        if (!holds) {
            throw RunException.input("Cannot read %s: %s is %s (must be %s)", path, key, root.path(key), expected);
        }
    }

    private static boolean isName(JsonNode value) {
        return value.isTextual()
                && !value.textValue().isBlank()
                && value.textValue().chars().noneMatch(Character::isISOControl);
    }

    private static boolean isOff(JsonNode value) {
        return switch (value.getNodeType()) {
            case MISSING, NULL -> true;
            case BOOLEAN -> !value.booleanValue();
            case NUMBER -> value.doubleValue() == 0;
            case STRING -> value.textValue().equals("none");
            case ARRAY, OBJECT -> value.isEmpty();
            case BINARY, POJO -> false;
        };
    }

    /** Returns the name of a base's folder. It is relative only to the JVM's working folder, which never changes. */
    private static String localName(Path base) {
        String shown = Storage.shown(base);
        return UserEnvironment.current().hasLeftJvmFolder() && !shown.equals(base.toString())
                ? base.toUri().getPath()
                : shown;
    }

    /**
     * Returns the text of {@code adapter_config.json}. A base model from the Hub is named by id and commit, so that the
     * adapter also opens on other machines.
     */
    private static String json(Lora lora, Path base, Optional<HubId> hub, Modality modality) {
        List<Parameter> parameters = modality.shape().layout().parameters();
        ObjectNode root = JSON.createObjectNode();
        root.put(BASE, hub.map(HubId::repository).orElseGet(() -> localName(base)));
        root.put("bias", "none");
        if (MultimodalNames.isMultimodal(parameters)) {
            root.put("exclude_modules", MultimodalNames.OTHER_MODULES);
        }
        root.put("fan_in_fan_out", parameters.stream().anyMatch(weight -> weight.role() == Role.TRANSPOSED_LINEAR));
        root.put("inference_mode", true);
        root.put("init_lora_weights", true);
        root.put("lora_alpha", lora.alpha());
        root.put(DROPOUT, lora.dropout());
        putScope(root, lora, modality);
        root.put("peft_type", TYPE);
        root.put("r", lora.rank());
        hub.ifPresent(id -> root.put("revision", id.revision()));
        lora.targets().forEach(root.putArray("target_modules")::add);
        root.put("task_type", modality.peftTask());
        root.put("use_dora", false);
        root.put("use_rslora", false);
        return root.toPrettyString() + "\n";
    }

    /** Adds the layers that the adapter covers and the modules that it trains in full, unless they are the default. */
    private static void putScope(ObjectNode root, Lora lora, Modality modality) {
        Stream<String> heads = modality.shape().layout().parameters().stream()
                .filter(parameter -> modality.isClassifier() && parameter.isValueHead())
                .map(parameter -> savedModule(parameter.module()));
        List<String> saved =
                Stream.concat(heads, lora.modulesToSave().stream()).distinct().toList();
        if (!saved.isEmpty()) {
            saved.forEach(root.putArray(SAVED)::add);
        }
        if (lora.ensureWeightTying()) {
            root.put(TYING, true);
        }
        if (!lora.layers().isEmpty()) {
            lora.layers().forEach(root.putArray(AdapterModules.LAYERS)::add);
        }
    }

    /**
     * Returns the head that a module belongs to, such as {@code classifier} for {@code classifier.dense}, or else the
     * module itself. PEFT wraps a head as a whole, and cannot also wrap its submodules.
     */
    private static String savedModule(String module) {
        return Stream.of(module.split("\\.", -1))
                .filter(HEADS::contains)
                .findFirst()
                .orElse(module);
    }
}
