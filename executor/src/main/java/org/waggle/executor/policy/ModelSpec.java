package org.waggle.executor.policy;

import java.io.Serializable;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Precision;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.AdapterRecipe;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ClassifierConfig;
import org.waggle.executor.engine.ModelShape;
import org.waggle.executor.engine.ParameterLayout.Parameter;

/**
 * A model without its weights: small enough to travel to every executor.
 *
 * @param name its name in the recipe; where it is trained, the node's
 * @param shape the numbers that define it
 * @param files the small files of its folder (configuration, tokenizer, …) by name; carried over to every checkpoint
 * @param prompts how it is given the task's prompts
 * @param adapter what of it is trained
 * @param quantized names of the linear layers' weights that are held in NF4
 */
public record ModelSpec(
        String name,
        ModelShape shape,
        Map<String, String> files,
        PromptRecipe prompts,
        AdapterRecipe adapter,
        Set<String> quantized)
        implements Serializable {
    /** Copies the collections. */
    public ModelSpec {
        files = Collections.unmodifiableMap(new TreeMap<>(files));
        quantized = Collections.unmodifiableSet(new TreeSet<>(quantized));
    }

    /** An unquantized model. */
    public ModelSpec(
            String name, ModelShape shape, Map<String, String> files, PromptRecipe prompts, AdapterRecipe adapter) {
        this(name, shape, files, prompts, adapter, Set.of());
    }

    /** Returns NF4 if any layer is quantized, else NONE. */
    public Quantization quantization() {
        return quantized.isEmpty() ? Quantization.NONE : Quantization.NF4;
    }

    /** Whether a parameter of {@code shape().layout()} is held in NF4. Only a linear layer's weight can be. */
    public boolean isQuantized(Parameter parameter) {
        return parameter.isLinear() && quantized.contains(parameter.name());
    }

    /** Returns its shape, unless it generates text. */
    public Optional<MediaShape> media() {
        return shape instanceof MediaShape media ? Optional.of(media) : Optional.empty();
    }

    /** Returns the media type of what it generates. */
    public String mediaType() {
        return media().map(MediaShape::mediaType).orElse(Attachment.TEXT);
    }

    /** Returns the path of its whole weights' file in a model folder. */
    public String weightsFile() {
        return media().map(MediaShape::weightsFile).orElse(WeightFiles.MODEL);
    }

    /** The parameters that are trained, in the order of their flat vector: those of the adapter, or all. */
    public List<Parameter> trained() {
        return adapter instanceof Lora lora
                ? AdapterLayout.of(shape, lora).parameters()
                : shape.layout().parameters();
    }

    /**
     * What of {@link #trained} is a critic's: the values that a model says which also writes. Others have no place for
     * it, so it lies in a file of its own.
     */
    public List<Parameter> critic() {
        return trained().stream().filter(this::isCritics).toList();
    }

    /** All of {@link #trained} but the critic: what others find in the model's own file. */
    public List<Parameter> published() {
        return trained().stream().filter(parameter -> !isCritics(parameter)).toList();
    }

    private boolean isCritics(Parameter parameter) {
        return shape.hasLmHead() && parameter.isValueHead();
    }

    /** Type that what is trained travels in: an adapter's values are float32 whatever its base computes in. */
    public Precision precision(Precision ofBase) {
        return adapter instanceof Lora ? Precision.FLOAT32 : ofBase;
    }

    /** Number of values that are trained. */
    public long parameters() {
        return trained().stream().mapToLong(Parameter::size).sum();
    }

    /**
     * Describes the total size of models: "12 parameters", or with adapters "2 trainable parameters on a base of 12".
     */
    public static String size(List<ModelSpec> models) {
        long trainable = models.stream().mapToLong(ModelSpec::parameters).sum();
        long frozen = models.stream()
                .filter(model -> model.adapter() instanceof Lora)
                .flatMap(model -> model.shape().layout().parameters().stream())
                .mapToLong(Parameter::size)
                .sum();
        return frozen == 0
                ? "%,d parameters".formatted(trainable)
                : "%,d trainable parameters on a base of %,d".formatted(trainable, frozen);
    }

    /** Whether it is an encoder without a classification head, which only training can add. */
    public boolean isBaseEncoder() {
        return shape.isEncoder() && !ClassifierConfig.of(files).isClassifier();
    }

    /**
     * Validates that the model's attention is causal.
     *
     * @throws RunException for an encoder
     */
    public void requireDecoder() {
        if (shape.isEncoder()) {
            throw RunException.input(
                    "Cannot use model_type %s as a language model: it is an encoder and cannot generate text (use it"
                            + " in a reward of type model, or train it in a reward-model or verifier phase)",
                    ClassifierConfig.of(files).modelType());
        }
    }

    /** The same model by another name. */
    public ModelSpec named(String other) {
        return new ModelSpec(other, shape, files, prompts, adapter, quantized);
    }

    /** The same model, which says values too. */
    public ModelSpec withValues(ValueHead head) {
        return new ModelSpec(name, head.addedTo(shape), files, prompts, adapter, quantized);
    }

    /** The same model, given prompts in another way. */
    public ModelSpec with(PromptRecipe other) {
        ModelShape formatted = shape instanceof MediaShape media ? media.with(other) : shape;
        return new ModelSpec(name, formatted, files, other, adapter, quantized);
    }

    /** The same model with something else of it trained, and the files that go with that. */
    public ModelSpec with(AdapterRecipe other, Map<String, String> otherFiles) {
        return new ModelSpec(name, shape, otherFiles, prompts, other, quantized);
    }
}
