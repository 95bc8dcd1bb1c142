package org.waggle.executor.engine.loaded;

import ai.djl.ndarray.NDList;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.FlatVector;
import org.waggle.executor.engine.ModelShape;
import org.waggle.executor.engine.NativeModel;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.VectorDivision;
import org.waggle.executor.engine.WeightSource;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchArchive;
import org.waggle.executor.engine.runtime.TorchRuntime;
import org.waggle.executor.engine.runtime.TorchScript;

/**
 * A {@link ModuleDefinition} with its weights in native memory: how plugins compute with libtorch. Tensors go in and
 * out as float32 arrays, and autograd derives the gradients. Immutable and thread-safe.
 */
public final class TorchModule implements NativeModel {
    private final ModuleDefinition definition;
    private final ComputeSettings settings;
    private final ParameterLayout layout;
    private final PtNDManager manager;
    private final TorchScript script;
    private final FlatVector weights;
    private final NDList model;
    private @Nullable Adapter adapter;

    private TorchModule(ModuleDefinition definition, ComputeSettings settings, PtNDManager manager) {
        this.definition = definition;
        this.settings = settings;
        this.manager = manager;
        this.layout = definition.layout();
        this.script = TorchRuntime.instance()
                .script(TorchArchive.MODULE_API, definition.script())
                .on(settings.device());
        this.weights = new FlatVector(manager, settings.threads(), settings.precision(), layout.size());
        Map<String, PtNDArray> numbers = new LinkedHashMap<>();
        definition
                .settings()
                .forEach((key, values) -> numbers.put(
                        key,
                        Tensors.doubles(
                                manager,
                                values.stream().mapToDouble(Double::doubleValue).toArray())));
        this.model = TorchScript.dictionary("weights", weights.named(layout, manager))
                .addAll(TorchScript.dictionary("settings", numbers));
        addExtras(Map.of("dtype", computeType()));
    }

    private PtNDArray computeType() {
        return new FlatVector(manager, 1, settings.precision(), 0).tensor();
    }

    /** Appends the script's dictionary argument {@code extras}; see operands.py. */
    private void addExtras(Map<String, PtNDArray> extras) {
        model.addAll(TorchScript.dictionary("extras", extras));
    }

    private void roundAsWithLora() {
        addExtras(Map.of("lora", Tensors.doubles(manager, 1)));
    }

    /**
     * Loads the weights.
     *
     * @param source provides each value of {@link ModuleDefinition#layout} once
     */
    public static TorchModule open(ModuleDefinition definition, ComputeSettings settings, WeightSource source) {
        return initialized(definition, settings, module -> module.weights.load(source));
    }

    /**
     * Like {@link #open}, for an adapter's base model. The output is bitwise equal to the output with a newly
     * initialized adapter.
     */
    public static TorchModule openBase(ModuleDefinition definition, ComputeSettings settings, WeightSource source) {
        return initialized(definition, settings, module -> {
            module.weights.load(source);
            module.roundAsWithLora();
        });
    }

    /** Opens a copy with a LoRA adapter; see {@link Policy#adapted}. */
    public TorchModule adapted(ModelShape shape, Lora lora, WeightSource source) {
        return initialized(definition, settings, module -> {
            AdapterLayout own = AdapterLayout.of(shape, lora);
            FlatVector values = new FlatVector(module.manager, settings.threads(), Precision.FLOAT32, own.size());
            values.load(source);
            module.weights.load(weights.asSource());
            module.add(new Adapter(shape, lora, own, values, settings.threads()));
        });
    }

    /**
     * Attaches an adapter. In float32 on a CPU it is merged into the weights, which is faster. Otherwise it stays
     * separate, because bfloat16, and TF32 on a GPU, would round a small update away.
     */
    private void add(Adapter added) {
        adapter = added;
        if (settings.precision() == Precision.FLOAT32 && settings.gpu().isEmpty()) {
            added.addTo(weights);
        } else {
            roundAsWithLora();
            addExtras(added.factors(
                    layout, group -> layout.groups().get(group).get(0).module(), computeType()));
        }
    }

    private static TorchModule initialized(
            ModuleDefinition definition, ComputeSettings settings, Consumer<TorchModule> initialize) {
        PtNDManager manager = TorchRuntime.instance().manager(settings.device());
        try {
            TorchModule module = new TorchModule(definition, settings, manager);
            initialize.accept(module);
            return module;
        } catch (RuntimeException e) {
            manager.close();
            throw e;
        }
    }

    /** See {@link Policy#trainedWeights}. */
    public WeightSource trainedWeights() {
        return trained().asSource();
    }

    private FlatVector trained() {
        return adapter == null ? weights : adapter.values();
    }

    /** Returns the output, [rows][values], on the threads for sampling and without gradients. */
    public float[][] infer(List<TensorRows> inputs) {
        try (PtNDManager scope = scope()) {
            NDList arguments = inputs(inputs, scope).addAll(model);
            return TensorRows.of(script.withoutGradients(settings.decodingThreads(), "infer", arguments, scope)
                    .get(0));
        }
    }

    /** Returns the gradient of the first input, given that of the output; both are [rows][values]. */
    public float[][] inputGradient(List<TensorRows> inputs, float[][] outputGradient) {
        try (PtNDManager scope = scope()) {
            NDList arguments = inputs(inputs, scope).addAll(model);
            arguments.add(new TensorRows(outputGradient, outputGradient[0].length).toTensor(scope));
            return TensorRows.of(script.withGradients(settings.decodingThreads(), "input_gradient", arguments, scope)
                    .get(0));
        }
    }

    /** Opens a zeroed gradient of the weights, or of the adapter if there is one. The caller closes it. */
    public Gradient gradient() {
        return new Gradient();
    }

    @Override
    public void close() {
        manager.close();
    }

    private PtNDManager scope() {
        return TorchRuntime.instance().manager(settings.device());
    }

    private static NDList inputs(List<TensorRows> inputs, PtNDManager scope) {
        NDList tensors = new NDList();
        inputs.forEach(input -> tensors.add(input.toTensor(scope)));
        tensors.forEach(tensor -> tensor.setName("inputs[]"));
        return tensors;
    }

    /** A sum of gradients with respect to the trained weights. Not thread-safe. */
    public final class Gradient implements AutoCloseable {
        private final GradientSum sum;
        private final NDList trained;

        private Gradient() {
            ParameterLayout own = adapter == null ? layout : adapter.layout().withoutPrefix();
            this.sum = new GradientSum(List.of(settings), VectorDivision.whole(own.size()));
            this.trained = TorchScript.dictionary("trained", trained().named(own, sum.manager()))
                    .addAll(TorchScript.dictionary("gradients", sum.values(0).named(own, sum.manager())));
            trained.add(Tensors.doubles(sum.manager(), adapter == null ? 0 : adapter.scale()));
        }

        /** Returns the sum so far. */
        public GradientSum sum() {
            return sum;
        }

        /**
         * Runs a forward and a backward pass, and adds the gradient.
         *
         * @param loss is given the output, and returns the loss's gradient with respect to it; both are [rows][values]
         */
        public void add(List<TensorRows> inputs, UnaryOperator<float[][]> loss) {
            try (PtNDManager scope = scope()) {
                List<PtNDArray> saved = script.withGradients(
                        settings.threads(),
                        "forward_pass",
                        inputs(inputs, scope).addAll(model),
                        scope);
                float[][] derivatives = loss.apply(TensorRows.of(saved.get(0)));
                saved.forEach(tensor -> tensor.setName("saved[]"));
                NDList arguments = new NDList(saved.toArray(PtNDArray[]::new))
                        .addAll(model)
                        .addAll(trained);
                arguments.add(new TensorRows(derivatives, derivatives[0].length).toTensor(scope));
                script.withGradients(settings.threads(), "backward_pass", arguments, scope);
            }
        }

        @Override
        public void close() {
            sum.close();
        }
    }
}
