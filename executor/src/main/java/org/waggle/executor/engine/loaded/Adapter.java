package org.waggle.executor.engine.loaded;

import ai.djl.ndarray.NDList;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.AdapterLayout.Whole;
import org.waggle.executor.engine.FlatVector;
import org.waggle.executor.engine.ModelShape;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.SavedModules;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchArguments;
import org.waggle.executor.engine.runtime.TorchRuntime;
import org.waggle.executor.engine.runtime.TorchScript;

/** A LoRA adapter in native memory. Its values are float32, whatever the model computes in. */
public final class Adapter {
    private final AdapterLayout layout;
    private final SavedModules saved;
    private final FlatVector values;
    private final PtNDArray cuts;
    private final PtNDArray transposed;
    private final PtNDArray wholes;
    private final double scale;
    private final int threads;
    private final PtNDManager manager;

    /** Takes the loaded values of a whole adapter, or of one part's. Their manager owns what is derived from them. */
    Adapter(ModelShape shape, Lora lora, AdapterLayout layout, FlatVector values, int threads) {
        this.layout = layout;
        this.saved = new SavedModules(shape, lora);
        this.manager = values.manager();
        this.threads = threads;
        this.values = values;
        long[] table = layout.cuts();
        this.cuts = Tensors.longs(manager, table, table.length / 9, 9);
        this.transposed = Tensors.longs(manager, layout.transposed(), table.length / 9);
        long[] trained = layout.wholeCuts();
        this.wholes = Tensors.longs(manager, trained, trained.length / 6, 6);
        this.scale = lora.scale();
    }

    /** Returns the offsets of the parameters in {@link #values}. */
    public AdapterLayout layout() {
        return layout;
    }

    /** Returns the trained parameters, in float32. */
    public FlatVector values() {
        return values;
    }

    /**
     * Returns the LoRA factors as the entries {@code NAME.a} and {@code NAME.b} of the script's {@code extras}
     * (operands.py).
     *
     * @param names maps an index in the base's {@link ParameterLayout#groups} to NAME
     * @param like a tensor with the dtype to compute in
     */
    Map<String, PtNDArray> factors(ParameterLayout base, IntFunction<String> names, PtNDArray like) {
        long[] joins = layout.joins(base);
        if (joins.length == 0) {
            return Map.of();
        }
        NDList arguments = new NDList(
                values.tensor(),
                cuts,
                Tensors.longs(manager, joins, joins.length / 3, 3),
                Tensors.doubles(manager, scale),
                like);
        Iterator<PtNDArray> joined = derived("factors", arguments);
        Map<String, PtNDArray> factors = new LinkedHashMap<>();
        IntStream.range(0, joins.length / 3)
                .map(target -> (int) joins[3 * target])
                .distinct()
                .mapToObj(names)
                .forEach(name -> {
                    factors.put(name + ".a", joined.next());
                    factors.put(name + ".b", joined.next());
                });
        return factors;
    }

    private Iterator<PtNDArray> derived(String method, NDList arguments) {
        TorchScript script = TorchRuntime.instance().script().besideBackwardPasses();
        return script.withoutGradients(threads, method, arguments, manager).iterator();
    }

    /** Returns whether the LM head and the embeddings differ, although the base ties them. */
    public boolean untiesHead() {
        return saved.untiedHead().isPresent();
    }

    /**
     * Returns the adapter's copies of {@link SavedModules#copied}, by the parameters that they replace.
     *
     * @param precision the base's, to which they are rounded
     * @param like a tensor with the dtype to compute in
     */
    Map<Parameter, PtNDArray> copies(Precision precision, PtNDArray like) {
        List<Whole> copied = layout.wholes().stream()
                .filter(whole -> !whole.base().isValueHead())
                .toList();
        Map<Parameter, PtNDArray> copies = new HashMap<>();
        if (!copied.isEmpty()) {
            long[] table = copied.stream().flatMapToLong(Adapter::cut).toArray();
            NDList arguments = new NDList(
                    values.tensor(),
                    Tensors.longs(manager, table, copied.size(), 3),
                    Tensors.doubles(manager, Tensors.dtypeCode(precision)),
                    like);
            Iterator<PtNDArray> views = derived("rounded_views", arguments);
            copied.forEach(whole -> copies.put(whole.base(), views.next()));
        }
        return copies;
    }

    /** Returns whether the adapter's copy of a parameter serves as the LM head. */
    boolean isHead(Parameter copied) {
        return copied.role() == Role.LM_HEAD || saved.sharedCopy().equals(Optional.of(copied));
    }

    private static LongStream cut(Whole whole) {
        return LongStream.of(
                whole.own().offset(), whole.own().rows(), whole.own().columns());
    }

    /** Returns the parameters that replace the base's value head. They stay float32, so no update is rounded away. */
    List<PtNDArray> valueHead() {
        ParameterLayout own = layout.withoutPrefix();
        return own.valueHeadGroup() == own.groups().size()
                ? List.of()
                : values.views(own, manager)
                        .subList(own.valueHeadGroup(), own.groups().size());
    }

    /**
     * Merges the adapter into the base weights: adds the scaled products B A and overwrites the fully trained
     * parameters.
     */
    void addTo(FlatVector weights) {
        try (TorchArguments arguments = new TorchArguments()) {
            arguments
                    .tensor(weights.tensor())
                    .tensor(values.tensor())
                    .tensor(cuts)
                    .tensor(transposed)
                    .tensor(wholes)
                    .real(scale)
                    .integer(Tensors.dtypeCode(weights.precision()));
            TorchRuntime.instance().script().on(manager.getDevice()).run(threads, "adapt", arguments);
        }
    }

    /** Returns the LoRA scaling factor of the product B A. */
    double scale() {
        return scale;
    }
}
