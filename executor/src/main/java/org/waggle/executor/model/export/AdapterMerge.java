package org.waggle.executor.model.export;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.waggle.common.data.Seed;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.weights.Dtype;
import org.waggle.common.weights.Narrowing;
import org.waggle.common.weights.TensorSpec;
import org.waggle.common.weights.WeightFilesWriter;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.LowRankUpdate;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.SavedModules;
import org.waggle.executor.model.Model;

/**
 * Writes W + scale B A one matrix at a time. The sum is computed in float32, and rounded once. Single use.
 *
 * <p>If W has 16 bits itself, the value nearest to W plus a small update is W again. Such a block of weights is rounded
 * stochastically, which keeps the update in expectation, and adds noise of the order of any rounding's.
 */
final class AdapterMerge {
    /** The share of an update that rounding to the nearest value must keep. */
    private static final double ENOUGH_KEPT = 0.9;

    private final Model model;
    private final List<Parameter> parameters;
    private final Optional<Parameter> untiedHead;
    private final Map<Parameter, Parameter> wholes;
    private final Map<Parameter, AdapterLayout.Target> targets;
    private final WeightStream base;
    private final WeightStream adapter;
    private final double scale;

    AdapterMerge(Model model, Lora lora) {
        AdapterLayout layout = AdapterLayout.of(model.spec().shape(), lora);
        this.model = model;
        this.parameters = model.spec().shape().layout().parameters();
        this.untiedHead = new SavedModules(model.spec().shape(), lora).untiedHead();
        this.wholes =
                layout.wholes().stream().collect(Collectors.toMap(AdapterLayout.Whole::base, AdapterLayout.Whole::own));
        this.targets =
                layout.targets().stream().collect(Collectors.toMap(AdapterLayout.Target::base, target -> target));
        this.base = new WeightStream(model.base(), parameters);
        this.adapter = new WeightStream(model.weights(), layout.parameters());
        this.scale = lora.scale();
    }

    /** Writes every parameter of the model, and then an LM head that the adapter has untied. */
    void write(TensorDtypes dtypes, WeightFilesWriter writer) {
        for (Parameter parameter : parameters) {
            AdapterLayout.Target target = targets.get(parameter);
            if (target != null) {
                merge(target, dtypes.tensor(parameter), writer);
            } else if (wholes.containsKey(parameter)) {
                base.skip(parameter.size());
                whole(parameter).copy(dtypes.tensor(parameter), writer);
            } else {
                base.copy(dtypes.tensor(parameter), writer);
            }
        }
        untiedHead.ifPresent(head -> whole(head).copy(dtypes.tensor(head), writer));
    }

    /** Reads the adapter's copy of a parameter, or else the base's values. */
    private WeightStream whole(Parameter parameter) {
        Parameter copy = wholes.get(parameter);
        return copy == null ? WeightStream.of(model.base(), parameter) : WeightStream.of(model.weights(), copy);
    }

    private void merge(AdapterLayout.Target target, TensorSpec tensor, WeightFilesWriter writer) {
        float[] a = adapter.next(target.a().size());
        float[] b = adapter.next(target.b().size());
        long size = target.base().size();
        Seed seed = new Seed(0).at(target.base().name());
        try (LowRankUpdate product = new LowRankUpdate(target, a, b, scale)) {
            for (long from = 0; from < size; from += WeightStream.BLOCK) {
                float[] values = base.next(Math.min(WeightStream.BLOCK, size - from));
                float[] update = product.read(from, values.length);
                boolean isKept = tensor.dtype() == Dtype.F32 || survivesRounding(tensor.dtype(), values, update);
                for (int i = 0; i < values.length; i++) {
                    float sum = values[i] + update[i];
                    values[i] = isKept
                            ? sum
                            : Narrowing.roundedStochastically(
                                    tensor.dtype(), sum, seed.at(from + i).uniform());
                }
                writer.write(Narrowing.bytes(tensor, values));
            }
        }
    }

    /** Returns whether the share (round(W + U) − round(W)) · U / (U · U) of an update U is enough. */
    private static boolean survivesRounding(Dtype dtype, float[] values, float[] update) {
        double projection = 0;
        double squaredNorm = 0;
        for (int i = 0; i < values.length; i++) {
            double change = Narrowing.rounded(dtype, values[i] + update[i]) - Narrowing.rounded(dtype, values[i]);
            projection += change * update[i];
            squaredNorm += (double) update[i] * update[i];
        }
        return projection >= ENOUGH_KEPT * squaredNorm;
    }
}
