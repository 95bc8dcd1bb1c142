package org.waggle.executor.engine.tuned;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.runtime.TorchArchive;
import org.waggle.executor.engine.runtime.TorchRuntime;

/** Builds the script's argument {@code numbers} by name; the class {@code Numbers} in model.py defines its order. */
public final class ScriptNumbers {
    private static final Pattern CLASS = Pattern.compile("(?ms)^class Numbers\\(.*?^(?=\\w)");
    private static final Pattern FIELD = Pattern.compile("(?m)^ +(\\w+): (?:int|float)");
    private static final List<String> NAMES = CLASS.matcher(TorchArchive.text("model"))
            .results()
            .flatMap(body -> FIELD.matcher(body.group()).results())
            .map(field -> field.group(1))
            .toList();

    private ScriptNumbers() {}

    /** Returns the values of the fields of {@code Numbers}, followed by each layer's settings. */
    public static double[] of(DecoderShape shape, ComputeSettings settings, DecoderLayout layout) {
        DecoderVariant variant = shape.variant();
        DoubleStream.Builder numbers = DoubleStream.builder();
        NAMES.forEach(name -> numbers.add(of(name, shape, settings, layout)));
        variant.windows().forEach(numbers::add);
        IntStream.range(0, shape.layers())
                .forEach(layer -> numbers.add(flag(!variant.layersWithoutRope().contains(layer))));
        return numbers.build().toArray();
    }

    private static double of(String name, DecoderShape shape, ComputeSettings settings, DecoderLayout layout) {
        return switch (name) {
            case "layers" -> shape.layers();
            case "heads" -> shape.heads();
            case "kv_heads" -> shape.keyValueHeads();
            case "head_size" -> shape.headSize();
            case "head_chunk" -> settings.headChunkTokens();
            case "layer_weights" -> layout.layerStride();
            case "qkv_bias" -> layout.indexInLayer(OptionalParameter.QUERY_KEY_VALUE_BIAS);
            case "output_bias" -> layout.indexInLayer(OptionalParameter.OUTPUT_BIAS);
            case "gate_up_bias" -> layout.indexInLayer(OptionalParameter.GATE_UP_BIAS);
            case "down_bias" -> layout.indexInLayer(OptionalParameter.DOWN_BIAS);
            case "q_norm" -> layout.indexInLayer(OptionalParameter.QUERY_NORM);
            case "k_norm" -> layout.indexInLayer(OptionalParameter.KEY_NORM);
            case "wide_heads" ->
                flag(settings.gpu().isEmpty() && TorchRuntime.instance().widensHeads());
            case "value_heads" -> shape.values();
            case "value_bias" -> flag(shape.valueBias());
            case "lm_head" -> flag(shape.hasLmHead());
            case "embedding_scale" -> shape.variant().multipliers().embedding();
            case "attention_scale" -> shape.variant().multipliers().attention();
            case "residual_scale" -> shape.variant().multipliers().residual();
            case "logit_scale" -> shape.variant().multipliers().logits();
            case "rotary_scale" -> shape.rotary().attentionFactor();
            default -> throw new IllegalStateException("Missing value: Numbers.%s of model.py".formatted(name));
        };
    }

    private static int flag(boolean value) {
        return value ? 1 : 0;
    }
}
