package org.waggle.executor.model;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.architecture.Head;
import org.waggle.common.architecture.Network;
import org.waggle.common.architecture.Weight;
import org.waggle.common.data.Seed;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.config.ClassifierConfig;
import org.waggle.executor.engine.network.NetworkShape;
import org.waggle.executor.model.policy.InitialWeights;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.storage.StoredTensors;
import org.waggle.executor.model.storage.StoredWeights;

/** Gives a model the parts of a classification head that its checkpoint lacks. */
final class ClassifierHead {
    private ClassifierHead() {}

    /** Returns the name of the matrix that computes a classifier's logits, [labels, hidden]. */
    static String output(TextShape shape) {
        return shape instanceof NetworkShape encoder && encoder.network().head() instanceof Head.Classifier head
                ? head.module() + ".weight"
                : ParameterLayout.VALUES;
    }

    /**
     * Returns a shape that counts an encoder's pooler layer as part of the classification head if the pooler is newly
     * initialized. LoRA then trains and saves the pooler, instead of freezing random weights that other libraries could
     * not reproduce.
     *
     * @param isNew tests by name whether a weight is newly initialized
     */
    static TextShape withPooler(TextShape shape, Predicate<String> isNew) {
        if (!(shape instanceof NetworkShape encoder && encoder.network().head() instanceof Head.Classifier head)) {
            return shape;
        }
        Network network = encoder.network();
        Stream<String> pooler = network.outer().weights().stream()
                .filter(weight -> weight.name().contains("pooler.") && isNew.test(weight.name()))
                .map(Weight::module);
        List<String> modules =
                Stream.concat(pooler, head.otherModules().stream()).distinct().toList();
        return new NetworkShape(
                network.with(new Head.Classifier(head.module(), head.inputs(), modules)),
                false,
                shape.values(),
                encoder.valueBias());
    }

    /**
     * Returns an adapter's base model in which a newly initialized pooler layer counts as part of the classification
     * head, because the adapter may hold the pooler's weights. The stored weights are remapped to the changed parameter
     * layout.
     */
    static Model withPooler(Model base, Predicate<String> isNew) {
        ModelSpec spec = base.spec();
        TextShape shape = withPooler(spec.text(), isNew);
        if (shape.equals(spec.shape()) || !(base.weights() instanceof StoredWeights stored)) {
            return base;
        }
        StoredTensors tensors = StoredTensors.of(
                stored.parameters().stream().map(Parameter::name).collect(Collectors.toSet()), shape);
        StoredWeights moved = new StoredWeights(
                stored.hadoop(), stored.file(), tensors.renamed(pretrained(shape, tensors)), stored.quantized());
        return new Model(
                new ModelSpec(spec.name(), shape, spec.files(), spec.prompts(), spec.adapter())
                        .withQuantized(spec.quantized()),
                moved,
                moved,
                base.hints());
    }

    /**
     * Returns the parameters to load from a pretrained checkpoint into a new classifier. This omits the output layer,
     * and any other head weights that the checkpoint lacks.
     */
    static List<Parameter> pretrained(TextShape shape, StoredTensors tensors) {
        String layer = output(shape).replaceFirst("weight$", "");
        return shape.layout().parameters().stream()
                .filter(parameter -> !parameter.name().startsWith(layer))
                .filter(parameter -> !parameter.isValueHead() || tensors.has(parameter.name()))
                .toList();
    }

    /**
     * Initializes the matrices that an encoder's checkpoint lacks as transformers does: normal, with the
     * configuration's {@code initializer_range}. Biases stay 0. Two layers of zeros would never get a gradient.
     */
    static Model seeded(Model model, Seed seed) {
        if (!model.spec().isEncoder() || !(model.weights() instanceof StoredWeights stored)) {
            return model;
        }
        Set<Long> offsets = stored.parameters().stream().map(Parameter::offset).collect(Collectors.toSet());
        List<Parameter> missing = model.spec().trained().stream()
                .filter(parameter -> parameter.isMatrix() && !offsets.contains(parameter.offset()))
                .toList();
        double deviation = ClassifierConfig.of(model.spec().files()).initializerRange();
        return missing.isEmpty()
                ? model
                : new Model(model.spec(), new Seeded(stored, missing, deviation, seed), model.base(), model.hints());
    }

    /**
     * Stored weights plus random values for the missing parameters. Values are seeded by parameter name and index, so
     * they don't depend on sharding.
     */
    private record Seeded(StoredWeights stored, List<Parameter> missing, double deviation, Seed seed)
            implements InitialWeights {
        @Override
        public float[] read(long from, int length) {
            float[] values = stored.read(from, length);
            for (Parameter parameter : missing) {
                Seed named = seed.at(parameter.name());
                long end = Math.min(from + length, parameter.offset() + parameter.size());
                for (long i = Math.max(from, parameter.offset()); i < end; i++) {
                    values[(int) (i - from)] = (float)
                            (deviation * named.at(i - parameter.offset()).normal());
                }
            }
            return values;
        }
    }
}
