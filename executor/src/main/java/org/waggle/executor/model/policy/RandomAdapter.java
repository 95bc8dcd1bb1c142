package org.waggle.executor.model.policy;

import org.waggle.common.data.Seed;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ModelShape;
import org.waggle.executor.engine.ParameterLayout.Parameter;

/**
 * Initial LoRA weights, which leave the model's output unchanged: A follows {@link Lora.Init}, B is zero, and what is
 * trained in full is copied from the base. Values are seeded by parameter name and index, so they don't depend on
 * sharding.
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
        }
        layout.wholes().forEach(whole -> copy(whole, from, values));
        return values;
    }

    private void copy(AdapterLayout.Whole whole, long from, float[] values) {
        long offset = whole.own().offset();
        long begin = Math.max(from, offset);
        long end = Math.min(from + values.length, offset + whole.own().size());
        if (begin < end) {
            float[] own = base.read(whole.base().offset() + begin - offset, (int) (end - begin));
            System.arraycopy(own, 0, values, (int) (begin - from), own.length);
        }
    }
}
