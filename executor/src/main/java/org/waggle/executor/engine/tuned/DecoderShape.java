package org.waggle.executor.engine.tuned;

import java.util.Set;
import org.waggle.common.architecture.Attention;
import org.waggle.common.architecture.RopeScaling;
import org.waggle.common.architecture.RotaryEmbedding;
import org.waggle.common.data.Precision;
import org.waggle.common.failure.Check;
import org.waggle.executor.engine.ActivationMemory;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.DecodingMemory;
import org.waggle.executor.engine.FrozenSource;
import org.waggle.executor.engine.GpuMemory;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.WeightSource;
import org.waggle.executor.engine.loaded.PolicyTensors;
import org.waggle.executor.engine.runtime.CpuArithmetic;

/**
 * The hyperparameters of a decoder with RMSNorm, rotary embeddings, grouped-query attention (arXiv:2305.13245) and
 * SwiGLU, such as Llama (arXiv:2302.13971), Qwen2 (arXiv:2407.10671) and Qwen3 (arXiv:2505.09388).
 *
 * @param vocabulary number of token ids
 * @param hidden width of the residual stream
 * @param intermediate width of the feed-forward layer
 * @param layers number of layers
 * @param heads number of query heads
 * @param keyValueHeads number of key and value heads; divides {@code heads}
 * @param headSize width of a head, even; need not be {@code hidden / heads}
 * @param maxPositions context length in tokens
 * @param rotary the rotary position embedding
 * @param normEpsilon added to the mean square in RMSNorm
 * @param tiedEmbeddings true if the LM head shares the embeddings' weights
 * @param optional which of the optional parameters each layer has
 * @param variant its other differences from Llama
 * @param hasLmHead whether it has an LM head; a reward model has only a value head
 * @param values number of outputs of the value head, a linear layer on the last hidden state; 0 for none
 * @param valueBias whether the value head has a bias
 */
public record DecoderShape(
        int vocabulary,
        int hidden,
        int intermediate,
        int layers,
        int heads,
        int keyValueHeads,
        int headSize,
        int maxPositions,
        RotaryEmbedding rotary,
        double normEpsilon,
        boolean tiedEmbeddings,
        Set<OptionalParameter> optional,
        DecoderVariant variant,
        boolean hasLmHead,
        int values,
        boolean valueBias)
        implements TextShape {
    private static final int LARGEST = 1 << 24;
    private static final int MAX_LAYERS = 1 << 12;
    private static final int MAX_VALUES = 1 << 12;
    private static final int PROBE_VOCABULARY = 8_192;
    private static final int PROBE_INTERMEDIATE = 4_096;
    private static final int PROBE_POSITIONS = 64;

    public DecoderShape {
        inRange("vocab-size", vocabulary, LARGEST);
        inRange("hidden-size", hidden, LARGEST);
        inRange("intermediate-size", intermediate, LARGEST);
        requireLayers(layers);
        inRange("heads", heads, LARGEST);
        inRange("key-value-heads", keyValueHeads, LARGEST);
        inRange("max-positions", maxPositions, Integer.MAX_VALUE);
        Check.that(heads % keyValueHeads == 0, "key-value-heads", keyValueHeads, "must divide heads " + heads);
        Check.that(headSize >= 2 && headSize % 2 == 0, "head-size", headSize, "must be even for rotary embeddings");
        Check.that(headSize <= LARGEST / heads, "head-size", headSize, "too large for heads " + heads);
        Check.that(normEpsilon > 0, "norm-epsilon", normEpsilon, "must be > 0");
        Check.that(values >= 0 && values <= MAX_VALUES, "values", values, "must be in [0, %d]".formatted(MAX_VALUES));
        Check.that(hasLmHead || values > 0, "values", values, "must be >= 1 without an LM head");
        Check.that(variant.windows().size() == layers, "windows", variant.windows(), "must be one per layer");
        // Fails now, before any weight is read, if the rotary embedding does not fit the heads.
        rotary.inverseFrequencies(headSize);
        optional = Set.copyOf(optional);
    }

    /** Creates the shape of a language model without a value head. */
    public DecoderShape(
            int vocabulary,
            int hidden,
            int intermediate,
            int layers,
            int heads,
            int keyValueHeads,
            int headSize,
            int maxPositions,
            RotaryEmbedding rotary,
            double normEpsilon,
            boolean tiedEmbeddings,
            Set<OptionalParameter> optional) {
        this(
                vocabulary,
                hidden,
                intermediate,
                layers,
                heads,
                keyValueHeads,
                headSize,
                maxPositions,
                rotary,
                normEpsilon,
                tiedEmbeddings,
                optional,
                DecoderVariant.llama(requireLayers(layers), headSize),
                true,
                0,
                false);
    }

    @Override
    public DecoderShape withValues(int outputs) {
        return with(hasLmHead, outputs, false);
    }

    @Override
    public DecoderShape withValueBias() {
        return with(hasLmHead, values, values > 0);
    }

    @Override
    public DecoderShape asClassifier(int outputs) {
        return with(false, outputs, false);
    }

    @Override
    public DecoderShape probe() {
        return new DecoderShape(
                Math.min(PROBE_VOCABULARY, vocabulary),
                hidden,
                Math.min(PROBE_INTERMEDIATE, intermediate),
                1,
                heads,
                keyValueHeads,
                headSize,
                Math.max(PROBE_POSITIONS, maxPositions),
                rotary,
                normEpsilon,
                tiedEmbeddings,
                optional,
                variant.probe(),
                true,
                0,
                false);
    }

    @Override
    public ParameterLayout layout() {
        return new DecoderLayout(this).parameters();
    }

    @Override
    public ActivationMemory activationMemory(Precision precision, CpuArithmetic cpu) {
        return new DecoderActivationMemory(this, cpu.computed(precision), cpu.kernels());
    }

    @Override
    public GpuMemory gpuMemory(Precision precision) {
        return new GpuMemory(this, precision, new DecoderActivationMemory(this, precision, false).onGpu());
    }

    @Override
    public DecodingMemory decodingMemory(Precision precision) {
        long onlyLookedUp = tiedEmbeddings ? 0 : (long) vocabulary * hidden;
        return new DecodingMemory(
                2L * layers * keyValueHeads * headSize * precision.bytes(),
                0,
                (layout().matrixSize() - onlyLookedUp) * precision.bytes(),
                variant.windows().stream()
                        .map(new Attention(heads, keyValueHeads, headSize)::withWindow)
                        .toList());
    }

    @Override
    public Policy open(ComputeSettings settings, WeightSource source) {
        return DecoderPolicy.open(this, settings, source);
    }

    @Override
    public Policy openFrozen(ComputeSettings settings, FrozenSource source, boolean forLora) {
        return DecoderPolicy.open(this, PolicyTensors.frozen(this, DecoderPolicy.WEIGHTS, settings, source, forLora));
    }

    private DecoderShape with(boolean lmHead, int outputs, boolean biased) {
        return new DecoderShape(
                vocabulary,
                hidden,
                intermediate,
                layers,
                heads,
                keyValueHeads,
                headSize,
                maxPositions,
                rotary,
                normEpsilon,
                tiedEmbeddings,
                optional,
                variant,
                lmHead,
                outputs,
                biased);
    }

    /** A plain Llama: rotary embeddings of the default type, none of the optional parameters. */
    public DecoderShape(
            int vocabulary,
            int hidden,
            int intermediate,
            int layers,
            int heads,
            int keyValueHeads,
            int headSize,
            int maxPositions,
            double ropeTheta,
            double normEpsilon,
            boolean tiedEmbeddings) {
        this(
                vocabulary,
                hidden,
                intermediate,
                layers,
                heads,
                keyValueHeads,
                headSize,
                maxPositions,
                new RotaryEmbedding(ropeTheta, new RopeScaling.None()),
                normEpsilon,
                tiedEmbeddings,
                Set.of());
    }

    /** Returns a number of layers after validating it, for callers that allocate per layer. */
    public static int requireLayers(int layers) {
        inRange("layers", layers, MAX_LAYERS);
        return layers;
    }

    private static void inRange(String key, int value, int max) {
        Check.that(value >= 1 && value <= max, key, value, "must be in [1, %d]".formatted(max));
    }
}
