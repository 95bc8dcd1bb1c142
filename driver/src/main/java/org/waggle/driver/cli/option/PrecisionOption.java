package org.waggle.driver.cli.option;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Precision;
import org.waggle.executor.rollout.inference.InferenceModel;
import picocli.CommandLine.Option;

/** The {@code --precision} option, which selects the compute dtype. */
public final class PrecisionOption {
    @Option(
            names = "--precision",
            paramLabel = "TYPE",
            description =
                    "Compute dtype: float32 or bfloat16 (default: the run's precision; float32 for a model folder).")
    private @Nullable Precision precision;

    /** Returns the recipe overrides with this option appended, if it is set. */
    public List<String> after(List<String> overrides) {
        List<String> all = new ArrayList<>(overrides);
        if (precision != null) {
            all.add("engine.precision=" + precision.name().toLowerCase(Locale.ROOT));
        }
        return all;
    }

    /** Returns the option's value, else the model's own precision. */
    Precision or(Precision ofModel) {
        return precision == null ? ofModel : precision;
    }

    /** Returns the model in the requested precision; unchanged if none is set. */
    public InferenceModel applyTo(InferenceModel model) {
        return model.in(or(model.precision()));
    }
}
