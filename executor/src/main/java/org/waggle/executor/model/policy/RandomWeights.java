package org.waggle.executor.model.policy;

import java.util.Arrays;
import org.waggle.common.data.Seed;
import org.waggle.executor.engine.ModelShape;
import org.waggle.executor.engine.ParameterLayout.Parameter;

/**
 * Random initial weights: matrices are normally distributed with mean 0, and norm weights are 1. Values are seeded by
 * parameter name and index, so they don't depend on sharding.
 *
 * @param deviation standard deviation of the matrices' values
 */
public record RandomWeights(ModelShape shape, double deviation, Seed seed) implements InitialWeights {
    @Override
    public float[] read(long from, int length) {
        float[] values = new float[length];
        for (Parameter parameter : shape.layout().parameters()) {
            long begin = Math.max(from, parameter.offset());
            long end = Math.min(from + length, parameter.offset() + parameter.size());
            if (begin < end) {
                fill(parameter, begin, values, (int) (begin - from), (int) (end - from));
            }
        }
        return values;
    }

    private void fill(Parameter parameter, long begin, float[] values, int from, int to) {
        if (!parameter.isMatrix()) {
            Arrays.fill(values, from, to, 1);
            return;
        }
        Seed name = seed.at(parameter.name());
        for (int i = from; i < to; i++) {
            values[i] = (float)
                    (deviation * name.at(begin - parameter.offset() + i - from).normal());
        }
    }
}
