package org.waggle.flow.folder;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.flow.network.PartReader;
import org.waggle.flow.network.PythonJson;
import org.waggle.flow.schedule.BetaScheduler;

/**
 * The components' configurations as they are once diffusers has loaded the pipeline, which overrides some stored
 * values, and with DDIM in place of other solvers. Sampling, checkpoints and exports all use these.
 */
final class ComponentConfigs {
    private static final String CLASS = "_class_name";
    private static final String TEXT_CONFIG = "text_config";
    private static final String SAMPLE_SIZE = "sample_size";
    private static final int MIN_OLD_SAMPLE_SIZE = 64;
    private static final Pattern BEFORE_0_9 = Pattern.compile("0\\.[0-8](\\D.*)?");

    private final Map<String, ConfigNode> configs = new TreeMap<>();
    private final Map<String, String> changed = new TreeMap<>();

    ComponentConfigs(PartReader reader, ModelIndex index) {
        for (String component : index.configured()) {
            ConfigNode stored = reader.config(index.stored(ModelIndex.config(component)));
            // transformers reads only the text model's part of a whole CLIP's configuration.
            ObjectNode own = (stored.has(TEXT_CONFIG) ? stored.child(TEXT_CONFIG) : stored)
                    .node()
                    .deepCopy();
            ConfigNode config = new ConfigNode(own, stored.where());
            declareFloat32(own);
            if (component.equals(ModelIndex.SCHEDULER)) {
                own.put(CLASS, index.type(component));
                if (List.of(ModelIndex.SD, ModelIndex.DDPM).contains(index.pipeline())) {
                    BetaScheduler.replaceSolver(config);
                }
            }
            if (index.pipeline().equals(ModelIndex.SD)) {
                updateForStableDiffusion(component, config);
            }
            configs.put(component, config);
            if (!own.equals(stored.node())) {
                changed.put(ModelIndex.config(component), PythonJson.text(own));
            }
        }
    }

    /**
     * Sets any declared dtype to float32. Weights are written in float32, and transformers loads a model in its
     * declared dtype.
     */
    static void declareFloat32(ObjectNode config) {
        Stream.of("dtype", "torch_dtype").filter(config::hasNonNull).forEach(key -> config.put(key, "float32"));
    }

    private static void updateForStableDiffusion(String component, ConfigNode config) {
        if (component.equals(ModelIndex.SCHEDULER)) {
            updateScheduler(config);
        } else if (component.equals("unet")) {
            updateSampleSize(config);
        } else if (component.equals("vae")) {
            // Only later pipelines read these keys.
            Stream.of("shift_factor", "latents_mean", "latents_std")
                    .filter(config::has)
                    .forEach(editable(config)::putNull);
        }
    }

    private static void updateScheduler(ConfigNode config) {
        if (BetaScheduler.clips(config)) {
            editable(config).put("clip_sample", false);
        }
        if (config.integer("steps_offset", 0) != 1
                && config.text("timestep_spacing", "leading").equals("leading")) {
            editable(config).put("steps_offset", 1);
        }
    }

    private static void updateSampleSize(ConfigNode config) {
        JsonNode size = config.node().path(SAMPLE_SIZE);
        if (size.isInt()
                && size.intValue() < MIN_OLD_SAMPLE_SIZE
                && BEFORE_0_9.matcher(config.text("_diffusers_version", "")).matches()) {
            editable(config).put(SAMPLE_SIZE, MIN_OLD_SAMPLE_SIZE);
        }
    }

    private static ObjectNode editable(ConfigNode config) {
        return (ObjectNode) config.node();
    }

    /** Returns the configuration of one of {@link ModelIndex#configured}. */
    ConfigNode of(String component) {
        return Objects.requireNonNull(configs.get(component), component);
    }

    /** Returns the class name of the scheduler that samples. */
    String scheduler() {
        return of(ModelIndex.SCHEDULER).text(CLASS, "");
    }

    /**
     * Returns the JSON of each configuration that differs from the stored file, by its path in diffusers' standard
     * folder layout.
     */
    Map<String, String> changed() {
        return changed;
    }
}
