package org.waggle.executor.model.lora;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.model.policy.InitialWeights;

/**
 * The weights of an adapter on some layers, as those of one on all layers. The others' A and B are 0, and get no
 * gradient.
 *
 * @param narrow the weights of the adapter on some layers
 * @param own its parameters
 * @param padded the parameters of the adapter on all layers
 */
public record PaddedAdapter(InitialWeights narrow, List<Parameter> own, List<Parameter> padded)
        implements InitialWeights {
    @Override
    public float[] read(long from, int length) {
        Map<String, Long> offsets = own.stream().collect(Collectors.toMap(Parameter::name, Parameter::offset));
        float[] values = new float[length];
        for (Parameter parameter : padded) {
            long begin = Math.max(from, parameter.offset());
            long end = Math.min(from + length, parameter.offset() + parameter.size());
            Long offset = offsets.get(parameter.name());
            if (begin < end && offset != null) {
                float[] part = narrow.read(offset + begin - parameter.offset(), (int) (end - begin));
                System.arraycopy(part, 0, values, (int) (begin - from), part.length);
            }
        }
        return values;
    }
}
