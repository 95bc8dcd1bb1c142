package org.waggle.driver.spark.state;

import java.io.Closeable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.fs.Path;
import org.waggle.common.storage.ChecksummedFile;
import org.waggle.common.storage.Storage;
import org.waggle.common.weights.TensorSpec;
import org.waggle.common.weights.WeightFiles;
import org.waggle.common.weights.WeightFilesWriter;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.model.storage.FrozenTensors;
import org.waggle.executor.model.storage.StoredWeights;
import org.waggle.executor.policy.ModelSpec;

/** Writes a model's trainable weights in flat-vector order, in the format that {@link StoredWeights#of} reads. */
public final class TrainedWeightsWriter implements Closeable {
    private final WeightFilesWriter model;
    private final WeightFilesWriter critic;
    private final FrozenTensors frozen;
    private long missing;

    private TrainedWeightsWriter(WeightFilesWriter model, WeightFilesWriter critic, FrozenTensors frozen, long bytes) {
        this.model = model;
        this.critic = critic;
        this.frozen = frozen;
        this.missing = bytes;
    }

    /**
     * Opens a model's weight files for writing.
     *
     * @param checkpoint folder of the checkpoint
     * @param folder the model's folder within it
     * @param frozen copied into the model's file
     */
    public static TrainedWeightsWriter create(
            Storage storage, Path checkpoint, String folder, ModelSpec spec, FrozenTensors frozen) {
        // The critic's rows are the last of the vector.
        return new TrainedWeightsWriter(
                writer(
                        storage,
                        checkpoint,
                        folder + "/" + StoredWeights.file(spec),
                        frozen.after(StoredWeights.tensors(spec.published()))),
                writer(storage, checkpoint, folder + "/" + WeightFiles.CRITIC, StoredWeights.tensors(spec.critic())),
                frozen,
                spec.published().stream().mapToLong(Parameter::size).sum() * Float.BYTES);
    }

    private static WeightFilesWriter writer(Storage storage, Path folder, String name, List<TensorSpec> tensors) {
        return WeightFilesWriter.create(storage, folder, name, tensors, WeightFilesWriter.LARGEST_FILE_BYTES);
    }

    /** Writes the next values, little-endian float32. */
    public void write(ByteBuffer bytes) {
        int end = bytes.limit();
        bytes.limit((int) Math.min(end, bytes.position() + missing));
        missing -= bytes.remaining();
        model.write(bytes);
        bytes.limit(end);
        critic.write(bytes);
    }

    /** Appends the frozen tensors, completes the files and returns them with their checksums. */
    public List<ChecksummedFile> finish() {
        frozen.copyTo(model);
        List<ChecksummedFile> files = new ArrayList<>(model.finish());
        files.addAll(critic.finish());
        return files;
    }

    @Override
    public void close() {
        model.close();
        critic.close();
    }
}
