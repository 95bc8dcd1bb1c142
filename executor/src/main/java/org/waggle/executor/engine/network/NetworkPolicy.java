package org.waggle.executor.engine.network;

import ai.djl.ndarray.NDList;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Precision;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.executor.engine.ActivationReuse;
import org.waggle.executor.engine.EncoderTokens;
import org.waggle.executor.engine.FlatVector;
import org.waggle.executor.engine.PackedTokens;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.WeightSource;
import org.waggle.executor.engine.decoding.GeneratingPolicy;
import org.waggle.executor.engine.decoding.RolloutActivations;
import org.waggle.executor.engine.image.ImageTable;
import org.waggle.executor.engine.loaded.Adapter;
import org.waggle.executor.engine.loaded.PolicyTensors;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchArchive;
import org.waggle.executor.engine.runtime.TorchArguments;
import org.waggle.executor.engine.runtime.TorchRuntime;
import org.waggle.executor.engine.runtime.TorchScript;

/** A policy whose architecture's script runs through network_api.py. */
final class NetworkPolicy extends GeneratingPolicy {
    private final NetworkShape shape;
    private final TorchScript script;
    private final Map<String, PtNDArray> namedWeights;
    private final Map<String, PtNDArray> scriptSettings = new LinkedHashMap<>();
    private final PtNDArray frequencies;
    private final NDList parameters;
    private final NDList constants;
    private final Optional<ImageTable> images;
    private volatile @Nullable RolloutActivations rolloutActivations;

    private NetworkPolicy(NetworkShape shape, PolicyTensors tensors) {
        super(tensors);
        PtNDManager manager = tensors.manager();
        this.shape = shape;
        this.script = TorchRuntime.instance()
                .script(TorchArchive.NETWORK_API, shape.network().script())
                .on(settings().device());
        this.namedWeights = named(tensors.weights(), layout(), shape.lmHead());
        NetworkSettings numbers = new NetworkSettings(shape.network(), settings());
        numbers.values().forEach((key, values) -> scriptSettings.put(key, Tensors.doubles(manager, values)));
        layout().groups().stream()
                .filter(group -> group.size() > 1 && group.get(0).isLinear())
                .forEach(this::describeJoined);
        float[] inverse = numbers.frequencies();
        this.frequencies = onDevice(Tensors.floats(manager, inverse, inverse.length));
        this.parameters = TorchScript.dictionary("weights", namedWeights)
                .addAll(TorchScript.dictionary("extras", tensors.extras()));
        this.constants = TorchScript.dictionary("settings", scriptSettings).addAll(new NDList(frequencies));
        this.images = Optional.ofNullable(shape.network().images()).map(input -> new ImageTable(input, shape.hidden()));
        boolean isRecurrent = shape.network().layers().stream().anyMatch(layer -> layer.state() > 0);
        if (isRecurrent && settings().gpu().isPresent()) {
            LinearAlgebra.load(engineScript(), frequencies);
        }
    }

    /** Tells the script the rows of each part of a joined matrix, by which it finds those of their adapters. */
    private void describeJoined(List<Parameter> group) {
        double[] rows = group.stream().mapToDouble(Parameter::rows).toArray();
        scriptSettings.put(
                "rows." + shape.moduleInScript(group), Tensors.doubles(tensors().manager(), rows));
    }

    static NetworkPolicy open(NetworkShape shape, PolicyTensors tensors) {
        return open(tensors, own -> new NetworkPolicy(shape, own));
    }

    @Override
    public NetworkShape shape() {
        return shape;
    }

    @Override
    public Policy adapted(Lora lora, WeightSource source) {
        return open(shape, tensors().adapted(lora, source));
    }

    @Override
    public Optional<ImageTable> images() {
        return images;
    }

    @Override
    protected boolean hasStandardLayers() {
        return shape.network().hasStandardLayers();
    }

    @Override
    public synchronized void keepActivations(ActivationReuse reuse) {
        if (rolloutActivations == null && usesKernels() && hasStandardLayers()) {
            long width = new StandardActivationMemory(shape, Precision.FLOAT32, true).reusedWidth(reuse.extent());
            int layers = shape.network().layers().size();
            rolloutActivations = new RolloutActivations(layers, reuse.tokens(), width);
        }
    }

    @Override
    public synchronized void close() {
        rolloutActivations().ifPresent(RolloutActivations::close);
        rolloutActivations = null;
        super.close();
    }

    @Override
    protected Optional<RolloutActivations> rolloutActivations() {
        return Optional.ofNullable(rolloutActivations);
    }

    @Override
    public TorchScript script() {
        return script;
    }

    @Override
    protected TorchArguments network(TorchArguments arguments) {
        return network(arguments, tensors().extras());
    }

    private TorchArguments network(TorchArguments arguments, Map<String, PtNDArray> extras) {
        return arguments.dictionary(namedWeights).dictionary(extras).dictionary(scriptSettings);
    }

    @Override
    protected PtNDArray frequencies() {
        return frequencies;
    }

    @Override
    protected NDList tokens(TokenBatch batch, PtNDManager scope) {
        requireReadable(batch.tokens());
        if (batch.longest() > shape.maxPositions() && shape.hasLearnedPositions()) {
            throw RunException.input(
                    "Invalid sequence: %d tokens (must be at most %d, the model's context length)",
                    batch.longest(), shape.maxPositions());
        }
        EncoderTokens encoded = shape.isEncoder() ? EncoderTokens.of(batch) : null;
        NDList tokens = encoded == null
                ? packed(scope, batch.plan(), batch.sizes(), batch.selection())
                : packed(scope, encoded.packed().plan(), encoded.packed().sizes(), encoded.selection());
        int[] types = encoded == null ? new int[batch.computed()] : encoded.types();
        tokens.add(Tensors.longs(scope, types, types.length));
        return tokens;
    }

    @Override
    protected TorchArguments model(TorchArguments arguments, Map<String, PtNDArray> extras) {
        return network(arguments, extras).tensor(frequencies);
    }

    @Override
    protected Map<String, PtNDArray> extras(TokenBatch batch, PtNDManager scope) {
        if (!batch.dropout().isOn()) {
            return rolloutActivations().map(kept -> kept.extras(batch, scope)).orElse(Map.of());
        }
        if (!shape.isEncoder()) {
            return dropout(batch.dropout(), batch.plan(), batch.sizes(), scope);
        }
        PackedTokens packed = EncoderTokens.of(batch).packed();
        return dropout(batch.dropout(), packed.plan(), packed.sizes(), scope);
    }

    @Override
    protected NDList parameters() {
        return parameters;
    }

    @Override
    protected NDList constants() {
        return constants;
    }

    @Override
    protected PtNDArray reals(PtNDManager scope, double temperature) {
        return Tensors.doubles(scope, temperature, adapterScale());
    }

    @Override
    protected NDList gradients(FlatVector gradient, PtNDManager owner) {
        Adapter adapter = adapter();
        ParameterLayout layout = adapter == null ? layout() : adapter.layout().withoutPrefix();
        Optional<String> head = shape.lmHead().filter(name -> adapter == null || !adapter.untiesHead());
        return TorchScript.dictionary("gradients", named(gradient.shaped(layout, owner), layout, head));
    }

    /**
     * Returns a tensor for each of a layout's groups by its name in the script. The parameter that is named
     * {@code head} is also the LM head.
     */
    private Map<String, PtNDArray> named(List<PtNDArray> views, ParameterLayout layout, Optional<String> head) {
        Map<String, PtNDArray> named = new LinkedHashMap<>();
        for (int i = 0; i < views.size(); i++) {
            List<Parameter> group = layout.groups().get(i);
            PtNDArray view = views.get(i);
            named.put(shape.nameInScript(group), view);
            if (head.equals(Optional.of(group.get(0).name()))) {
                // A second view, because a tensor can carry only one name to the script.
                named.put(ParameterLayout.HEAD, view.reshape(view.getShape()));
            }
        }
        return named;
    }
}
