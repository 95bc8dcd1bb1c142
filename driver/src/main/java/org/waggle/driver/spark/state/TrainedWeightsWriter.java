package org.waggle.driver.spark.state;

import java.io.Closeable;
import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.fs.Path;
import org.waggle.common.storage.ChecksummedFile;
import org.waggle.common.storage.Storage;
import org.waggle.common.weights.TensorSpec;
import org.waggle.common.weights.WeightFiles;
import org.waggle.common.weights.WeightFilesWriter;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.storage.FrozenTensors;
import org.waggle.executor.model.storage.StoredWeights;

/** Writes one part of a model's trainable weights, in the format that {@link StoredWeights#of} reads. */
public final class TrainedWeightsWriter implements Closeable {
    private final WeightFilesWriter model;
    private final WeightFilesWriter critic;
    private final FrozenTensors frozen;
    private final WeightFilePart part;
    private final long criticFrom;

    /**
     * Opens a part's files for writing.
     *
     * @param checkpoint folder of the checkpoint
     * @param folder the model's folder within it
     * @param frozen copied into the model's last files; the same for all parts, whose names count the files
     */
    public TrainedWeightsWriter(
            Storage storage,
            Path checkpoint,
            String folder,
            ModelSpec spec,
            FrozenTensors frozen,
            WeightFilePart part) {
        boolean isLast = part.isLastOf(spec);
        List<TensorSpec> tensors = frozen.after(WeightFilePart.tensors(spec.published(), part.precision()));
        List<TensorSpec> head = WeightFilePart.tensors(isLast ? spec.critic() : List.of(), part.precision());
        String file = folder + "/" + StoredWeights.file(spec);
        this.model = WeightFilesWriter.create(storage, checkpoint, file, tensors, part.largestFileBytes())
                .only(part.file(), isLast ? Integer.MAX_VALUE : part.file() + 1);
        this.critic =
                WeightFilesWriter.create(storage, checkpoint, folder + "/" + WeightFiles.CRITIC, head, Long.MAX_VALUE);
        this.frozen = isLast ? frozen : FrozenTensors.NONE;
        this.part = part;
        // The critic's rows are the last of the vector.
        this.criticFrom = spec.published().stream().mapToLong(Parameter::size).sum();
    }

    /** Writes the values of the next shard that belong to the part. */
    public void write(WeightShard shard) {
        WeightShard values = WeightShard.view(part.precision(), shard.index(), shard.offset(), shard.values());
        write(values, part.from(), Math.min(part.to(), criticFrom), model);
        write(values, criticFrom, part.to(), critic);
    }

    private static void write(WeightShard shard, long from, long to, WeightFilesWriter target) {
        long end = Math.min(to, shard.offset() + shard.length());
        for (long at = Math.max(from, shard.offset()); at < end; at += WeightShard.PIECE) {
            int count = (int) Math.min(WeightShard.PIECE, end - at);
            shard.read((int) (at - shard.offset()), count, target::write);
        }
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
