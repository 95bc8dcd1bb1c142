package org.waggle.executor.engine.loaded;

import ai.djl.ndarray.NDList;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.waggle.executor.engine.FlatVector;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchArguments;
import org.waggle.executor.engine.runtime.TorchScript;

/** The arguments by which network_api.py takes a model: its weights by name, extras, settings and RoPE frequencies. */
public final class ModelArguments {
    private final PolicyTensors tensors;
    private final ScriptNames names;
    private final Map<String, PtNDArray> weights;
    private final Map<String, PtNDArray> settings = new LinkedHashMap<>();
    private final PtNDArray frequencies;
    private final NDList parameters;
    private final NDList constants;

    /** Creates the arguments, which are closed with the tensors. */
    ModelArguments(PolicyTensors tensors) {
        PtNDManager manager = tensors.manager();
        this.tensors = tensors;
        this.names = new ScriptNames(tensors.shape().network());
        this.weights =
                named(tensors.weights(), tensors.layout(), tensors.shape().lmHead());
        NetworkSettings numbers = new NetworkSettings(names.network(), tensors.part(), tensors.settings());
        numbers.values().forEach((key, values) -> settings.put(key, Tensors.doubles(manager, values)));
        tensors.layout().groups().stream()
                .filter(group -> group.size() > 1 && group.get(0).isLinear())
                .forEach(this::describeJoined);
        float[] inverse = numbers.frequencies();
        this.frequencies = Tensors.floats(manager, inverse, inverse.length).toDevice(manager.getDevice(), false);
        this.parameters =
                TorchScript.dictionary("weights", weights).addAll(TorchScript.dictionary("extras", tensors.extras()));
        this.constants = TorchScript.dictionary("settings", settings).addAll(new NDList(frequencies));
    }

    /** Tells the script the rows of each part of a joined matrix, by which it finds those of their adapters. */
    private void describeJoined(List<Parameter> group) {
        double[] rows = group.stream().mapToDouble(Parameter::rows).toArray();
        settings.put("rows." + names.module(group), Tensors.doubles(tensors.manager(), rows));
    }

    /**
     * Appends the weights, extras and settings of a call without gradients. The LM head is {@code lm_head.weight} even
     * if it is tied.
     *
     * @param more the extras of this call alone
     */
    public TorchArguments appendTo(TorchArguments arguments, Map<String, PtNDArray> more) {
        Map<String, PtNDArray> extras = new LinkedHashMap<>(tensors.extras());
        extras.putAll(more);
        return arguments.dictionary(weights).dictionary(extras).dictionary(settings);
    }

    /** Returns the inverse frequencies of RoPE, on the policy's device. */
    public PtNDArray frequencies() {
        return frequencies;
    }

    /** Returns the weights and extras, with {@code more} of those, named for {@link TorchScript#withGradients}. */
    NDList parameters(Map<String, PtNDArray> more) {
        return new NDList(parameters).addAll(TorchScript.dictionary("extras", more));
    }

    /** Returns the settings and frequencies, named for {@link TorchScript#withGradients}. */
    NDList constants() {
        return new NDList(constants);
    }

    /** Returns the argument {@code reals}: the temperature, and the scale of LoRA. */
    PtNDArray reals(PtNDManager scope, double temperature) {
        Adapter adapter = tensors.adapter();
        return Tensors.doubles(scope, temperature, adapter == null ? 0 : adapter.scale());
    }

    /** Returns the gradients as the script takes them: views of a vector that has a value for each trained one. */
    NDList gradients(FlatVector gradient, PtNDManager owner) {
        Adapter adapter = tensors.adapter();
        ParameterLayout layout =
                adapter == null ? tensors.layout() : adapter.layout().withoutPrefix();
        Optional<String> head = tensors.shape().lmHead().filter(name -> adapter == null || !adapter.untiesHead());
        // DJL cannot pass an empty dictionary, and an adapter may leave a part of the model alone.
        return TorchScript.dictionary(
                "gradients",
                layout.size() == 0
                        ? Map.of("none", Tensors.doubles(owner))
                        : named(gradient.shaped(layout, owner), layout, head));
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
            named.put(names.weight(group), view);
            if (head.equals(Optional.of(group.get(0).name()))) {
                // A second view, because a tensor can carry only one name to the script.
                named.put(ParameterLayout.HEAD, view.reshape(view.getShape()));
            }
        }
        return named;
    }
}
