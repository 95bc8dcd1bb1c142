package org.waggle.executor.engine.loaded;

import ai.djl.ndarray.types.Shape;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.Offload;
import org.waggle.common.recipe.Quantization;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.FlatVector;
import org.waggle.executor.engine.FourBitMatrix;
import org.waggle.executor.engine.FrozenSource;
import org.waggle.executor.engine.ModelPart;
import org.waggle.executor.engine.ModelShape;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchRuntime;

/**
 * The tensors of one part of a policy: of its base model, value head and adapter. They are in the form that the
 * TorchScript code takes: a list of weights, and the {@code extras} dictionary of operands.py, with entries such as
 * block scales and LoRA factors.
 */
public final class PolicyTensors implements AutoCloseable {

    private final TextShape shape;
    private final ScriptNames names;
    private final ModelPart part;
    private final ParameterLayout layout;
    private final ComputeSettings settings;
    private final BaseWeights base;
    private final PtNDManager manager;
    private final List<PtNDArray> weights = new ArrayList<>();
    private final Map<String, PtNDArray> extras = new LinkedHashMap<>();
    private @Nullable Adapter adapter;

    private PolicyTensors(
            TextShape shape, ModelPart part, ComputeSettings settings, BaseWeights base, PtNDManager manager) {
        this.shape = shape;
        this.names = new ScriptNames(shape.network());
        this.part = part;
        this.layout = part.layout();
        this.settings = settings;
        this.base = base;
        this.manager = manager;
    }

    private PolicyTensors(TextShape shape, ModelPart part, ComputeSettings settings, BaseWeights base) {
        this(shape, part, settings, base, TorchRuntime.instance().manager(settings.device()));
    }

    /** Takes over the vector that holds all weights of a part, and its manager. */
    static PolicyTensors flat(TextShape shape, ModelPart part, ComputeSettings settings, FlatVector weights) {
        BaseWeights base = BaseWeights.flat(part.layout(), weights);
        return new PolicyTensors(shape, part, settings, base)
                .filled(false, own -> base.weights().forEach(own::add));
    }

    /**
     * Opens a part's frozen weights, which are shared within the process except for the value head; see
     * {@link ModelShape#openFrozen}.
     */
    static PolicyTensors frozen(
            TextShape shape, ModelPart part, ComputeSettings settings, FrozenSource source, boolean forLora) {
        ParameterLayout layout = part.layout();
        List<List<Parameter>> body = layout.groups().subList(0, layout.valueHeadGroup());
        List<List<Parameter>> head =
                layout.groups().subList(body.size(), layout.groups().size());
        BaseWeights base = BaseWeights.frozen(body, settings, source);
        return new PolicyTensors(shape, part, settings, base).filled(forLora, own -> {
            base.weights().forEach(own::add);
            if (!head.isEmpty()) {
                new FrozenLoader(source, settings, own.manager).load(head).forEach(own::add);
            }
        });
    }

    /**
     * Returns tensors that share these base weights, and take over the vector of this part's adapter and its manager.
     */
    PolicyTensors adapted(Lora lora, AdapterLayout trained, FlatVector values) {
        return new PolicyTensors(shape, part, settings, base.retain(), values.manager()).filled(true, own -> {
            Adapter added = new Adapter(shape, lora, trained, values, settings.threads());
            own.addBody(added);
            added.valueHead().stream().map(LoadedWeight::whole).forEach(own::add);
            own.extras.putAll(added.factors(layout, this::name, own.computeType()));
            own.adapter = added;
        });
    }

    /** Adds the weights before the value head, and the LM head if it is no longer what the base would use. */
    private void addBody(Adapter added) {
        Map<Parameter, PtNDArray> copies = added.copies(settings.precision(), computeType());
        for (int group = 0; group < layout.valueHeadGroup(); group++) {
            PtNDArray copy = copies.get(first(group));
            add(copy == null ? base.weights().get(group) : LoadedWeight.whole(copy));
        }
        copies.entrySet().stream()
                .filter(copy -> part.isLast() && added.isHead(copy.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .or(() -> part.isLast() && added.untiesHead() ? Optional.of(lmHead()) : Optional.empty())
                .ifPresent(head -> extras.put("head", view(head, head.getShape())));
    }

    private PolicyTensors filled(boolean forLora, Consumer<PolicyTensors> fill) {
        try {
            extras.put("dtype", computeType());
            extras.put("levels", levelPairs());
            if (forLora) {
                extras.put("lora", Tensors.doubles(manager, 1));
            }
            if (settings.offload() != Offload.NONE) {
                extras.put("offload", Tensors.doubles(manager, 1));
            }
            fill.accept(this);
            return this;
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    /** Returns the levels of each byte's two codes, [formats, 256, 2]. */
    private PtNDArray levelPairs() {
        int formats = Quantization.FOUR_BIT.size();
        FloatBuffer pairs = FloatBuffer.allocate(formats * 256 * 2);
        for (Quantization format : Quantization.FOUR_BIT) {
            float[] levels = FourBitMatrix.levels(format);
            for (int codes = 0; codes < 256; codes++) {
                pairs.put(levels[codes >> 4]).put(levels[codes & 15]);
            }
        }
        return Tensors.floats(manager, pairs.array(), formats, 256, 2).toDevice(settings.device(), false);
    }

    private void add(LoadedWeight loaded) {
        int group = weights.size();
        loaded.parts().forEach((suffix, piece) -> extras.put(name(group) + suffix, view(piece, piece.getShape())));
        weights.add(view(loaded.weight(), FlatVector.inScript(layout.groups().get(group), loaded.weight())));
    }

    /**
     * Returns this policy's own view of a shared tensor. DJL passes a tensor by the name set on it, so policies cannot
     * share views.
     */
    private PtNDArray view(PtNDArray shared, Shape extents) {
        PtNDArray view = shared.reshape(extents);
        view.attach(manager);
        return view;
    }

    private Parameter first(int group) {
        return layout.groups().get(group).get(0);
    }

    private String name(int group) {
        return names.module(layout.groups().get(group));
    }

    private PtNDArray computeType() {
        return new FlatVector(manager, 1, settings.precision(), 0).tensor();
    }

    /** Returns a tensor for each of {@link ParameterLayout#groups}. */
    public List<PtNDArray> weights() {
        return weights;
    }

    /** Returns the script's argument {@code extras}, such as block scales and LoRA factors. */
    public Map<String, PtNDArray> extras() {
        return extras;
    }

    /** Returns the weights of a role, by their names in {@link #extras}. */
    public Map<String, PtNDArray> matrices(Role role) {
        Map<String, PtNDArray> matrices = new LinkedHashMap<>();
        IntStream.range(0, weights.size())
                .filter(group -> first(group).role() == role)
                .forEach(group -> matrices.put(name(group), weights.get(group)));
        return matrices;
    }

    /** Returns the base's LM head, tied or not. An adapter's own is among the {@link #extras}. */
    public PtNDArray lmHead() {
        String tied = shape.tiedHead().orElse("");
        int head = IntStream.range(0, weights.size())
                .filter(group -> first(group).role() == Role.LM_HEAD
                        || first(group).name().equals(tied))
                .findFirst()
                .orElseThrow();
        return base.weights().get(head).weight();
    }

    ModelPart part() {
        return part;
    }

    TextShape shape() {
        return shape;
    }

    ParameterLayout layout() {
        return layout;
    }

    ComputeSettings settings() {
        return settings;
    }

    /** Throws a {@code RunException} if a mapped weight file has changed. */
    public void requireUnchanged() {
        base.requireUnchanged();
    }

    /** Returns the copies of the base's matrices for decoding, which the policies of that base share. */
    public DecodingWeights decodingCopies() {
        return base.decoding();
    }

    @Nullable
    Adapter adapter() {
        return adapter;
    }

    /** Returns the tensor manager, which is closed with this object. */
    public PtNDManager manager() {
        return manager;
    }

    @Override
    public void close() {
        if (manager.isOpen()) {
            manager.close();
            base.release();
        }
    }
}
