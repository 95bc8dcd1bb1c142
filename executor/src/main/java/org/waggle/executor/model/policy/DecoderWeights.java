package org.waggle.executor.model.policy;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.waggle.common.weights.FileRegion;
import org.waggle.executor.engine.ParameterLayout.Parameter;

/**
 * The weights of a decoder that was saved without its model's frozen tensors, as a run's reference policy is.
 *
 * @param base the weights in the folder that has those tensors
 */
public record DecoderWeights(InitialWeights decoder, InitialWeights base) implements InitialWeights {
    @Override
    public float[] read(long from, int length) {
        return decoder.read(from, length);
    }

    @Override
    public Object identity() {
        return List.of(decoder.identity(), base.identity());
    }

    @Override
    public Map<Long, FileRegion> regions() {
        return decoder.regions();
    }

    @Override
    public InitialWeights beside(List<Parameter> others, Function<String, List<String>> spellings) {
        return base.beside(others, spellings);
    }
}
