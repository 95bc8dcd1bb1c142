package org.waggle.executor.model.peft;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Set;
import org.waggle.common.architecture.Multimodal;
import org.waggle.common.failure.RunException;
import org.waggle.executor.engine.config.ClassifierConfig;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.storage.MultimodalNames;
import org.waggle.executor.text.tokenizer.UntrustedJson;

/**
 * Decides which class an exported adapter declares to PEFT. An adapter on a multimodal model has that model's module
 * names, which vLLM needs. But the task {@code CAUSAL_LM} makes PEFT load only the text model, or nothing.
 *
 * @param model a text model with an adapter
 */
public record PeftClass(ModelSpec model) {
    /** The families whose text model {@code AutoModelForCausalLM} takes out of a multimodal folder. */
    private static final Set<String> WITH_TEXT_CLASS = Set.of("qwen3_5", "qwen3_5_moe");

    /** Returns whether the adapter belongs to a multimodal model that generates text. */
    public boolean isMultimodal() {
        return !model.isClassifier()
                && MultimodalNames.isMultimodal(model.shape().layout().parameters());
    }

    /** Returns {@code adapter_config.json} for a multimodal adapter that keeps its names. */
    public String multimodalConfig() {
        ObjectNode config =
                UntrustedJson.object(model.files(), AdapterConfig.FILE).putNull("task_type");
        config.putObject("auto_mapping")
                .put("base_model_class", "AutoModelForImageTextToText")
                .put("parent_library", "transformers");
        return config.toPrettyString() + "\n";
    }

    /**
     * Returns {@code adapter_config.json} for a multimodal adapter with {@link #textName}s.
     *
     * @throws RunException if transformers would not load the base as a text model
     */
    public String textConfig() {
        String type = ClassifierConfig.of(model.files()).modelType();
        if (!WITH_TEXT_CLASS.contains(type)) {
            throw RunException.input(
                    "Cannot write the adapter for the text model: AutoModelForCausalLM loads none from a %s folder (write the adapter as it is)",
                    type);
        }
        ObjectNode config = UntrustedJson.object(model.files(), AdapterConfig.FILE);
        config.remove("exclude_modules");
        return textName(config.toPrettyString()) + "\n";
    }

    /** Returns the name that a tensor or a module has in the text model alone. */
    public static String textName(String name) {
        return name.replace(Multimodal.PREFIX, "model.");
    }
}
