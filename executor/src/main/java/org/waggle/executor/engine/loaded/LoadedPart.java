package org.waggle.executor.engine.loaded;

import ai.djl.ndarray.NDList;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.waggle.common.architecture.Network;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.runtime.GpuLocks;
import org.waggle.executor.engine.runtime.TorchArchive;
import org.waggle.executor.engine.runtime.TorchArguments;
import org.waggle.executor.engine.runtime.TorchRuntime;
import org.waggle.executor.engine.runtime.TorchScript;

/**
 * One part of a policy, ready for the calls of network_api.py.
 *
 * @param model the tensors as that script takes them
 * @param script that script, on the part's device
 * @param lane the GPUs of all parts
 */
record LoadedPart(PolicyTensors tensors, ModelArguments model, TorchScript script, List<Integer> lane) {

    /**
     * A batch as a part takes it. Only a teacher's tensors are on a GPU, and only the last part reads those.
     *
     * @param tokens the arguments from {@code plan} to {@code types}
     * @param extras the entries that the batch adds to the script's {@code extras}
     */
    record Inputs(NDList tokens, Map<String, PtNDArray> extras, PtNDArray reals) {
        /** Returns these inputs with what another part has sent (parts.py). */
        Inputs receiving(List<PtNDArray> sent) {
            Map<String, PtNDArray> more = new HashMap<>(extras);
            for (int i = 0; i < sent.size(); i++) {
                more.put("received." + i, sent.get(i));
            }
            return new Inputs(tokens, more, reals);
        }
    }

    static LoadedPart of(PolicyTensors tensors, List<Integer> lane) {
        Network network = tensors.shape().network();
        ComputeSettings settings = tensors.settings();
        TorchRuntime runtime = TorchRuntime.instance();
        ModelArguments model = new ModelArguments(tensors);
        boolean isRecurrent = network.layers().stream().anyMatch(layer -> layer.state() > 0);
        if (isRecurrent && settings.gpu().isPresent()) {
            LinearAlgebra.load(runtime.script().on(settings.device()), model.frequencies());
        }
        TorchScript script = runtime.script(TorchArchive.NETWORK_API, network.script());
        return new LoadedPart(tensors, model, script.on(settings.device()), lane);
    }

    /** Returns a new tensor manager on the part's device. */
    PtNDManager scope() {
        return TorchRuntime.instance().manager(tensors.settings().device());
    }

    /** Runs a pass once no other micro-batch of a divided model is on this part's GPU. */
    <R> R alone(Supplier<R> pass) {
        return GpuLocks.holding(lane, tensors.part().gpu(), pass);
    }

    /** Appends the leading arguments of a forward pass without gradients, from {@code plan} to {@code reals}. */
    TorchArguments appendTo(TorchArguments arguments, Inputs inputs) {
        inputs.tokens().forEach(tensor -> arguments.tensor((PtNDArray) tensor));
        return model.appendTo(arguments, inputs.extras())
                .tensor(model.frequencies())
                .tensor(inputs.reals());
    }

    /** Returns the script for forward passes, which are reproducible with any of libtorch's algorithms. */
    TorchScript forward() {
        return script.besideBackwardPasses();
    }

    /** Runs a part before the last without gradients, and returns what it sends to the next. */
    List<PtNDArray> passOn(Inputs inputs, PtNDManager owner) {
        try (TorchArguments arguments = new TorchArguments()) {
            appendTo(arguments, inputs);
            return alone(() -> forward().tensors(threads(), "pass_on", arguments, owner));
        }
    }

    /** Calls {@code forward_pass}; the returned tensors belong to the owner. */
    List<PtNDArray> forwardPass(Inputs inputs, PtNDArray scores, PtNDManager owner) {
        NDList arguments = new NDList(inputs.tokens())
                .addAll(model.parameters(inputs.extras()))
                .addAll(model.constants())
                .addAll(new NDList(inputs.reals(), scores));
        return switch (tensors.settings().activations()) {
            case KEPT -> forward().withGradients(threads(), "forward_pass", arguments, owner);
            case RECOMPUTED -> forward().withoutGradients(threads(), "forward_pass", arguments, owner);
        };
    }

    /** Calls {@code backward_pass}, and returns what it sends to the previous part. */
    List<PtNDArray> backwardPass(
            List<PtNDArray> saved, Inputs inputs, PtNDArray derivatives, NDList gradients, PtNDManager owner) {
        saved.forEach(tensor -> tensor.setName("kept[]"));
        NDList arguments = new NDList(saved.toArray(PtNDArray[]::new))
                .addAll(inputs.tokens())
                .addAll(new NDList(derivatives))
                .addAll(model.parameters(inputs.extras()))
                .addAll(gradients)
                .addAll(model.constants())
                .addAll(new NDList(inputs.reals()));
        // All that CPUs compute is reproducible anyway.
        boolean isOrdered = !lane.isEmpty() && tensors.settings().deterministic();
        return (isOrdered ? script.deterministic() : script)
                .withGradients(threads(), "backward_pass", arguments, owner);
    }

    private int threads() {
        return tensors.settings().threads();
    }
}
