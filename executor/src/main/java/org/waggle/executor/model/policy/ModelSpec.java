package org.waggle.executor.model.policy;

import java.io.Serializable;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.waggle.common.data.Precision;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.AdapterRecipe;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Quantization;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ModelShape;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.config.ClassifierConfig;

/**
 * A model without its weights, small enough to send to every executor.
 *
 * @param name its name in the recipe; during training, the node's name
 * @param modality its shape, and its behavior as a text or media model
 * @param files the small files of its folder (configuration, tokenizer, …) by name; copied to every checkpoint
 * @param prompts its prompt format
 * @param adapter the adapter to train, if any
 * @param quantized the linear layers that are held in 4 bits
 */
public record ModelSpec(
        String name,
        Modality modality,
        Map<String, String> files,
        PromptRecipe prompts,
        AdapterRecipe adapter,
        QuantizedLayers quantized)
        implements Serializable {
    public ModelSpec {
        files = Collections.unmodifiableMap(new TreeMap<>(files));
    }

    /** An unquantized text model. */
    public ModelSpec(
            String name, TextShape shape, Map<String, String> files, PromptRecipe prompts, AdapterRecipe adapter) {
        this(name, new TextModality(shape), files, prompts, adapter, QuantizedLayers.NONE);
    }

    /** An unquantized media model. */
    public ModelSpec(
            String name, MediaShape shape, Map<String, String> files, PromptRecipe prompts, AdapterRecipe adapter) {
        this(name, new MediaModality(shape), files, prompts, adapter, QuantizedLayers.NONE);
    }

    /** Returns its architecture and sizes. */
    public ModelShape shape() {
        return modality.shape();
    }

    /** Returns the model's text shape, for features that only text models support; see {@link ModelShape#asText}. */
    public TextShape text() {
        return shape().asText();
    }

    /** Whether it scores its input instead of generating, as a reward model does. */
    public boolean isClassifier() {
        return modality.isClassifier();
    }

    /** Whether it is a classifier with bidirectional attention. */
    public boolean isEncoder() {
        return isClassifier() && text().isEncoder();
    }

    /** Returns the format of the quantized layers, or NONE. */
    public Quantization quantization() {
        return quantized.format();
    }

    /** Whether a parameter of {@code shape().layout()} is held in 4 bits. Only a linear layer's weight can be. */
    public boolean isQuantized(Parameter parameter) {
        return quantized.contains(parameter);
    }

    /** Returns the media type of the model's outputs. */
    public String mediaType() {
        return modality.mediaType();
    }

    /** Returns the path of the full weights file within a model folder. */
    public String weightsFile() {
        return modality.weightsFile();
    }

    /**
     * Returns the trainable parameters in flat-vector order: the adapter's if there is an adapter, else all of the
     * model's.
     */
    public List<Parameter> trained() {
        return adapter instanceof Lora lora
                ? AdapterLayout.of(shape(), lora).parameters()
                : shape().layout().parameters();
    }

    /**
     * Returns where the value head starts in the vector of the trained parameters; its length if there is no such head.
     */
    public long valueHeadOffset() {
        return trained().stream()
                .filter(parameter -> !parameter.isValueHead())
                .mapToLong(Parameter::size)
                .sum();
    }

    /**
     * Returns the {@link #trained} parameters of a language model's value head. They are stored in a separate file,
     * because other libraries don't expect them.
     */
    public List<Parameter> critic() {
        return trained().stream().filter(this::isCritics).toList();
    }

    /** Returns the {@link #trained} parameters without the critic's, as stored in the model or adapter file. */
    public List<Parameter> published() {
        return trained().stream().filter(parameter -> !isCritics(parameter)).toList();
    }

    private boolean isCritics(Parameter parameter) {
        return !isClassifier() && parameter.isValueHead();
    }

    /** Returns the dtype in which trainable weights are transferred: always float32 for an adapter. */
    public Precision precision(Precision ofBase) {
        return adapter instanceof Lora ? Precision.FLOAT32 : ofBase;
    }

    /** Returns the number of trainable parameters. */
    public long parameters() {
        return trained().stream().mapToLong(Parameter::size).sum();
    }

    /**
     * Describes the total size of models: "12 parameters", or with adapters "2 trainable parameters on a base of 12".
     * Bases are not added up, because adapters can share one.
     */
    public static String size(List<ModelSpec> models) {
        long trainable = models.stream().mapToLong(ModelSpec::parameters).sum();
        List<String> bases = models.stream()
                .filter(model -> model.adapter() instanceof Lora)
                .map(model -> model.shape().layout().size())
                .distinct()
                .map(size -> "a base of %,d".formatted(size))
                .toList();
        return bases.isEmpty()
                ? "%,d parameters".formatted(trainable)
                : "%,d trainable parameters on %s".formatted(trainable, String.join(" and ", bases));
    }

    /** Whether it is an encoder without a classification head, which only training can add. */
    public boolean isBaseEncoder() {
        return isEncoder() && !ClassifierConfig.of(files).isClassifier();
    }

    /**
     * Validates that the model's attention is causal.
     *
     * @throws RunException for an encoder
     */
    public void requireDecoder() {
        if (isEncoder()) {
            throw RunException.input(
                    "Cannot use model_type %s as a language model: it is an encoder and cannot generate text (use it"
                            + " in a reward of type model, or train it in a reward-model or verifier phase)",
                    ClassifierConfig.of(files).modelType());
        }
    }

    /** Returns a copy with another name. */
    public ModelSpec named(String other) {
        return new ModelSpec(other, modality, files, prompts, adapter, quantized);
    }

    /** Returns a copy with a value head. */
    public ModelSpec withValues(ValueHead head) {
        return new ModelSpec(name, modality.with(head), files, prompts, adapter, quantized);
    }

    /** Returns a copy with another prompt format. */
    public ModelSpec with(PromptRecipe other) {
        return new ModelSpec(name, modality.with(other), files, other, adapter, quantized);
    }

    /** Returns a copy with another adapter and the matching files. */
    public ModelSpec with(AdapterRecipe other, Map<String, String> otherFiles) {
        return new ModelSpec(name, modality, otherFiles, prompts, other, quantized);
    }

    /** Returns a copy in which these layers are held in 4 bits. */
    public ModelSpec withQuantized(QuantizedLayers layers) {
        return new ModelSpec(name, modality, files, prompts, adapter, layers);
    }
}
