package org.waggle.executor.engine.tuned;

import ai.djl.ndarray.NDList;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.executor.engine.ActivationReuse;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.FlatVector;
import org.waggle.executor.engine.ModelShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.WeightSource;
import org.waggle.executor.engine.decoding.DecodingPath;
import org.waggle.executor.engine.decoding.GeneratingPolicy;
import org.waggle.executor.engine.decoding.RolloutActivations;
import org.waggle.executor.engine.loaded.Adapter;
import org.waggle.executor.engine.loaded.PolicyTensors;
import org.waggle.executor.engine.loaded.WeightKeys;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchArguments;
import org.waggle.executor.engine.runtime.TorchScript;

/** A policy on the tuned path: a Llama-like decoder with the hand-written backward pass of api.py. */
final class DecoderPolicy extends GeneratingPolicy {
    static final WeightKeys WEIGHTS = (index, group) -> String.valueOf(index);

    private final DecoderShape shape;
    private final NDList parameters;
    private final PtNDArray frequencies;
    private final PtNDArray numbers;
    private volatile @Nullable RolloutActivations rolloutActivations;

    private DecoderPolicy(DecoderShape shape, PolicyTensors tensors) {
        super(tensors);
        this.shape = shape;
        PtNDManager manager = tensors.manager();
        this.parameters = new NDList(tensors.weights().toArray(PtNDArray[]::new));
        parameters.forEach(parameter -> parameter.setName("p[]"));
        parameters.addAll(TorchScript.dictionary("extras", tensors.extras()));
        float[] inverse = shape.rotary().inverseFrequencies(shape.headSize());
        this.frequencies = onDevice(Tensors.floats(manager, inverse, inverse.length));
        this.numbers = Tensors.doubles(manager, ScriptNumbers.of(shape, settings(), new DecoderLayout(shape)));
    }

    /** See {@link ModelShape#open}. */
    static DecoderPolicy open(DecoderShape shape, ComputeSettings settings, WeightSource source) {
        return open(shape, PolicyTensors.flat(shape, WEIGHTS, settings, source));
    }

    static DecoderPolicy open(DecoderShape shape, PolicyTensors tensors) {
        return open(tensors, own -> new DecoderPolicy(shape, own));
    }

    @Override
    public DecoderPolicy adapted(Lora lora, WeightSource source) {
        return open(shape, tensors().adapted(lora, source));
    }

    @Override
    public DecoderShape shape() {
        return shape;
    }

    @Override
    protected DecodingPath decoding() {
        return new TunedDecoding(this);
    }

    @Override
    public synchronized void keepActivations(ActivationReuse reuse) {
        if (rolloutActivations == null && usesKernels()) {
            long width = new DecoderActivationMemory(shape, Precision.FLOAT32, true).reusedWidth(reuse.extent());
            rolloutActivations = new RolloutActivations(tensors().manager(), shape.layers(), reuse.tokens(), width);
        }
    }

    @Override
    protected Optional<RolloutActivations> rolloutActivations() {
        return Optional.ofNullable(rolloutActivations);
    }

    @Override
    protected TorchScript script() {
        return engineScript();
    }

    @Override
    protected NDList tokens(TokenBatch batch, PtNDManager scope) {
        requireKnown(batch.tokens());
        return packed(scope, batch.plan(), batch.sizes(), batch.selection());
    }

    /** Appends the model's arguments, without the extras of any batch. */
    TorchArguments model(TorchArguments arguments) {
        return model(arguments, tensors().extras());
    }

    @Override
    protected TorchArguments model(TorchArguments arguments, Map<String, PtNDArray> extras) {
        return arguments
                .list(tensors().weights())
                .dictionary(extras)
                .tensor(frequencies)
                .tensor(numbers);
    }

    @Override
    protected NDList parameters() {
        return parameters;
    }

    @Override
    protected Map<String, PtNDArray> extras(TokenBatch batch, PtNDManager scope) {
        if (batch.dropout().isOn()) {
            return dropout(batch.dropout(), batch.plan(), batch.sizes(), scope);
        }
        return rolloutActivations().map(kept -> kept.extras(batch, scope)).orElse(Map.of());
    }

    @Override
    protected NDList constants() {
        return new NDList(frequencies, numbers);
    }

    @Override
    protected PtNDArray reals(PtNDManager scope, double temperature) {
        return Tensors.doubles(scope, shape.normEpsilon(), temperature, adapterScale());
    }

    @Override
    protected Backward backward(FlatVector gradient, PtNDManager owner) {
        Adapter adapter = adapter();
        if (adapter != null) {
            return new Backward("adapter_backward_pass", adapter.forGradient(gradient, layout(), owner));
        }
        NDList views = new NDList(gradient.views(layout(), owner).toArray(new PtNDArray[0]));
        views.forEach(view -> view.setName("d[]"));
        return new Backward("backward_pass", views);
    }
}
