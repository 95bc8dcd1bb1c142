package org.waggle.flow.network;

import java.util.function.LongToDoubleFunction;
import java.util.regex.Pattern;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.data.Seed;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.loaded.ModuleDefinition;
import org.waggle.executor.model.policy.InitialWeights;

/**
 * Random weights: matrices and kernels are normal with variance 1 / inputs, embeddings standard normal, norms 1 and
 * biases 0. As in DiT (arXiv:2212.09748), modulations and a transformer's output start at 0. A value is keyed by its
 * name and index, so any cut into shards gives the same model.
 */
record RandomInitialization(ModuleDefinition module, Seed seed) implements InitialWeights {
    private static final Pattern ZERO = Pattern.compile(".*\\.bias|.*norm\\w*\\.linear\\.weight|proj_out\\.weight");

    @Override
    public float[] read(long from, int length) {
        float[] values = new float[length];
        for (Parameter parameter : module.layout().parameters()) {
            long end = Math.min(from + length, parameter.offset() + parameter.size());
            LongToDoubleFunction value = values(parameter);
            for (long i = Math.max(from, parameter.offset()); i < end; i++) {
                values[(int) (i - from)] = (float) value.applyAsDouble(i - parameter.offset());
            }
        }
        return values;
    }

    private LongToDoubleFunction values(Parameter parameter) {
        if (parameter.name().equals(Sd3Transformer.POSITIONS)) {
            return index -> Sd3Transformer.position(module, parameter.shape().get(2), index);
        }
        if (ZERO.matcher(parameter.name()).matches()) {
            return index -> 0;
        }
        if (!parameter.isMatrix()) {
            return index -> 1;
        }
        Seed own = seed.at(parameter.name());
        double inputs = parameter.role() == Role.EMBEDDING
                ? 1
                : (double) parameter.size() / parameter.shape().get(0);
        return index -> own.at(index).normal() / Math.sqrt(inputs);
    }
}
