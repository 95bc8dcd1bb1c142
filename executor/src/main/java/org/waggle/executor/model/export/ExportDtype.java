package org.waggle.executor.model.export;

import java.util.function.Function;
import java.util.stream.Stream;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.common.weights.Dtype;
import org.waggle.executor.model.Model;

/** The dtype of exported weights. */
public enum ExportDtype {
    /** The dtype of the master weights, so nothing is rounded. */
    FLOAT32,
    /** Half the size, with 8 significant bits. */
    BFLOAT16,
    /** Half the size, with 11 significant bits and values up to 65,504. */
    FLOAT16,
    /** Each tensor gets the dtype that it had in the model that training started from. */
    BASE;

    /**
     * Parses a name such as {@code bfloat16}.
     *
     * @throws RunException if it is unknown
     */
    public static ExportDtype parse(String name) {
        return Stream.of(values())
                .filter(dtype -> dtype.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() ->
                        RunException.input("Invalid dtype: %s (must be float32, bfloat16, float16 or base)", name));
    }

    /** Returns the dtypes of a model's weight files, by their paths in its folder. */
    Function<String, TensorDtypes> resolve(Storage storage, Model model) {
        return switch (this) {
            case FLOAT32 -> file -> TensorDtypes.all(Dtype.F32);
            case BFLOAT16 -> file -> TensorDtypes.all(Dtype.BF16);
            case FLOAT16 -> file -> TensorDtypes.all(Dtype.F16);
            case BASE -> OriginalModel.of(storage, model)::dtypes;
        };
    }
}
