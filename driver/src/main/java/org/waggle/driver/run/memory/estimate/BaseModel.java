package org.waggle.driver.run.memory.estimate;

import java.util.OptionalInt;
import org.waggle.common.weights.Dtype;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.policy.InitialWeights;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.storage.AbsentWeights;
import org.waggle.executor.model.storage.StoredWeights;

/**
 * A model's shape, and the facts about its base weights that memory planning needs.
 *
 * @param identity equal for models that can share one copy of frozen base weights
 * @param mappedBytes bytes per parameter in the weight files; empty if they cannot be memory-mapped
 */
public record BaseModel(ModelSpec spec, String identity, OptionalInt mappedBytes, ModelSizes sizes) {
    public BaseModel(ModelSpec spec, String identity, OptionalInt mappedBytes) {
        this(spec, identity, mappedBytes, ModelSizes.of(spec));
    }

    /** Describes an opened model without loading its weights. */
    public static BaseModel of(Model model) {
        InitialWeights base = model.base();
        // A configuration may misstate the files' dtype, and a refusal must not rest on that.
        OptionalInt mapped = base instanceof AbsentWeights
                ? OptionalInt.of(Short.BYTES)
                : base.regions().values().stream()
                        .mapToInt(region -> region.dtype() == Dtype.F32 ? Float.BYTES : Short.BYTES)
                        .max();
        return new BaseModel(
                model.spec(),
                base instanceof StoredWeights stored
                        ? stored.file()
                        : String.valueOf(base.identity().hashCode()),
                mapped);
    }

    BaseModel with(ModelSpec other) {
        return other.equals(spec) ? this : new BaseModel(other, identity, mappedBytes);
    }
}
