package org.waggle.executor.policy;

import org.waggle.common.data.Seed;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ModelShape;
import org.waggle.executor.engine.ParameterLayout.Parameter;

/**
 * Initial LoRA weights, which leave the model's output unchanged: A follows {@link Lora.Init}, B is zero, and any value
 * head is copied from the base. Values are seeded by parameter name and index, so they don't depend on sharding.
 */
public record RandomAdapter(ModelShape shape, Lora lora, InitialWeights base, Seed seed) implements InitialWeights {
    private static final String A = ".lora_A.weight";

    @Override
    public float[] read(long from, int length) {
        float[] values = new float[length];
        AdapterLayout layout = AdapterLayout.of(shape, lora);
        for (Parameter parameter : layout.parameters()) {
            long begin = Math.max(from, parameter.offset());
            long end = Math.min(from + length, parameter.offset() + parameter.size());
            if (parameter.name().endsWith(A)) {
                double bound = 1 / Math.sqrt(parameter.shape().get(1));
                Seed name = seed.at(parameter.name());
                for (long i = begin; i < end; i++) {
                    Seed draw = name.at(i - parameter.offset());
                    values[(int) (i - from)] = (float)
                            switch (lora.init()) {
                                case UNIFORM -> bound * (2 * draw.uniform() - 1);
                                case GAUSSIAN -> draw.normal() / lora.rank();
                            };
                }
            }
            if (parameter.isValueHead() && begin < end) {
                // The value head is at the end of both flat vectors.
                long toBase = shape.layout().size() - layout.size();
                float[] own = base.read(begin + toBase, (int) (end - begin));
                System.arraycopy(own, 0, values, (int) (begin - from), own.length);
            }
        }
        return values;
    }
}
