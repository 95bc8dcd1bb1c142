package org.waggle.driver.spark.state;

import java.io.Serializable;
import java.util.List;
import org.apache.hadoop.fs.Path;
import org.waggle.common.storage.ChecksummedFile;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.weights.Dtype;
import org.waggle.common.weights.FloatBytes;
import org.waggle.common.weights.SafetensorsFile;
import org.waggle.common.weights.SafetensorsWriter;
import org.waggle.common.weights.TensorSpec;
import org.waggle.executor.engine.optimizer.OptimizerShard;

/**
 * The AdamW moments in a checkpoint: one file per shard, with PyTorch's tensor names. A file's {@code step} entry is
 * the number of updates accumulated in the moments.
 *
 * @param hadoop Hadoop's settings
 * @param folder folder of the checkpoint
 * @param nodes names of the nodes' models, [nodes]
 * @param layout maps each shard to its node
 */
public record StoredMoments(SerializableStorage hadoop, String folder, List<String> nodes, ShardLayout layout)
        implements Serializable {
    private static final String FIRST = "exp_avg";
    private static final String SECOND = "exp_avg_sq";
    private static final String STEP = "step";

    /** Writes the moments of a shard. */
    public ChecksummedFile write(StateShard shard) {
        OptimizerShard values = shard.values();
        long length = values.weights().length;
        List<TensorSpec> tensors = List.of(
                new TensorSpec(FIRST, Dtype.F32, length),
                new TensorSpec(SECOND, Dtype.F32, length),
                new TensorSpec(STEP, Dtype.F32, 1));
        try (SafetensorsWriter writer =
                SafetensorsWriter.create(hadoop.open(), new Path(folder), name(shard.index()), tensors)) {
            writer.write(FloatBytes.of(values.firstMoment()));
            writer.write(FloatBytes.of(values.secondMoment()));
            writer.write(FloatBytes.of(new float[] {shard.updates()}));
            return writer.finish();
        }
    }

    /**
     * Reads a shard's moments and combines them with the given weights.
     *
     * @param start offset of the shard in its node's vector
     */
    public StateShard read(int shard, long start, float[] weights) {
        Path path = new Path(folder, name(shard));
        try (SafetensorsFile file = SafetensorsFile.open(hadoop.open(), path)) {
            float[] first = FloatBytes.read(file, file.entry(FIRST).begin(), weights.length);
            float[] second = FloatBytes.read(file, file.entry(SECOND).begin(), weights.length);
            long updates = (long) FloatBytes.read(file, file.entry(STEP).begin(), 1)[0];
            return new StateShard(shard, updates, new OptimizerShard(start, weights, first, second));
        }
    }

    private String name(int shard) {
        return "%s-optimizer/shard-%05d.safetensors".formatted(nodes.get(layout.node(shard)), layout.inNode(shard));
    }
}
