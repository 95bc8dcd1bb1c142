package org.waggle.executor.model.export;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.hadoop.fs.Path;
import org.waggle.common.storage.ChecksummedFile;
import org.waggle.common.storage.Storage;
import org.waggle.common.weights.Dtype;
import org.waggle.common.weights.TensorSpec;
import org.waggle.common.weights.WeightFilesWriter;
import org.waggle.executor.model.policy.MediaShape;
import org.waggle.executor.model.policy.ModelSpec;

/** Writes the files with the untrained weights of a {@link MediaShape}, which make its folder a complete model. */
public final class FrozenFiles {
    private FrozenFiles() {}

    /**
     * Writes a model's frozen weight files in float32; a language model has none.
     *
     * @param prefix path from {@code root} to the model's folder, with a trailing slash unless it is empty
     * @return the files, by their paths below {@code root}
     */
    public static List<ChecksummedFile> write(ModelSpec model, Storage storage, Path root, String prefix) {
        return write(model, storage, root, prefix, file -> TensorDtypes.all(Dtype.F32));
    }

    /**
     * Writes a model's frozen weight files. {@code dtypes} maps a file's path in the model's folder to the dtypes to
     * write.
     */
    static List<ChecksummedFile> write(
            ModelSpec model, Storage storage, Path root, String prefix, Function<String, TensorDtypes> dtypes) {
        List<ChecksummedFile> written = new ArrayList<>();
        model.modality().frozen().forEach((file, frozen) -> {
            List<TensorSpec> tensors = dtypes.apply(file).tensors(frozen.parameters());
            WeightStream values = new WeightStream(frozen.weights(), frozen.parameters());
            try (WeightFilesWriter writer = WeightFilesWriter.create(
                    storage, root, prefix + file, tensors, WeightFilesWriter.LARGEST_FILE_BYTES)) {
                tensors.forEach(tensor -> values.copy(tensor, writer));
                written.addAll(writer.finish());
            }
        });
        return written;
    }
}
