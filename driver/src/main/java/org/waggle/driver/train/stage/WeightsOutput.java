package org.waggle.driver.train.stage;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.broadcast.Broadcast;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.storage.ChecksummedFile;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.GatheredShards;
import org.waggle.driver.spark.ShardRangeRdd;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.state.NodeModels;
import org.waggle.driver.spark.state.ShardLayout;
import org.waggle.driver.spark.state.TrainedWeightsWriter;
import org.waggle.driver.spark.state.WeightFilePart;
import org.waggle.driver.spark.state.WeightShard;
import org.waggle.executor.model.export.FrozenFiles;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.storage.FrozenTensors;

/**
 * Writes models' weights on the executors, with one task for each file, which reads only that file's shards.
 *
 * @param root the folder that the files' paths are relative to
 * @param folders where each node's model goes within it; later nodes are not written
 * @param precision of the trained weights in the files
 * @param largestFileBytes what a model's files are limited to, unless a single tensor is larger
 */
record WeightsOutput(
        SerializableStorage hadoop,
        String root,
        List<String> folders,
        Contents contents,
        Precision precision,
        long largestFileBytes)
        implements Serializable {
    /** What a folder holds. An adapter's never has more than the trained weights. */
    enum Contents {
        /** Only the trained weights, as for a reference policy. */
        TRAINED,
        /** Also the frozen tensors and files, which make it a complete model. */
        COMPLETE
    }

    private record Task(int node, WeightFilePart part) implements Serializable {}

    /**
     * Writes the weights, and returns the files with their checksums.
     *
     * @param nodes a broadcast, or the models' tokenizers would be serialized with every task
     */
    List<ChecksummedFile> write(Broadcast<NodeModels> nodes, ShardLayout layout, JavaRDD<WeightShard> weights) {
        List<Task> tasks = new ArrayList<>();
        List<ShardRangeRdd.Range> ranges = new ArrayList<>();
        for (int node = 0; node < folders.size(); node++) {
            List<WeightFilePart> parts =
                    WeightFilePart.of(nodes.value().specs().get(node), precision, largestFileBytes);
            // Several tasks fill the network by themselves, and may share one executor's heap.
            int atOnce = Math.max(1, GatheredShards.AT_ONCE / parts.size());
            for (WeightFilePart part : parts) {
                tasks.add(new Task(node, part));
                ranges.add(new ShardRangeRdd.Range(
                        layout.holding(node, part.from()), layout.holding(node, part.to() - 1), atOnce));
            }
        }
        return Transfers.collect(ShardRangeRdd.of(weights, ranges)
                .mapPartitionsWithIndex((index, shards) -> write(nodes.value(), tasks.get(index), shards), false));
    }

    private Iterator<ChecksummedFile> write(NodeModels models, Task task, Iterator<WeightShard> shards) {
        ModelSpec spec = models.specs().get(task.node());
        boolean isComplete = contents == Contents.COMPLETE && !(spec.adapter() instanceof Lora);
        FrozenTensors frozen =
                isComplete ? FrozenTensors.of(spec.shape(), models.bases().get(task.node())) : FrozenTensors.NONE;
        Storage storage = hadoop.open();
        String folder = folders.get(task.node());
        try (TrainedWeightsWriter writer =
                new TrainedWeightsWriter(storage, new Path(root), folder, spec, frozen, task.part())) {
            shards.forEachRemaining(writer::write);
            List<ChecksummedFile> files = new ArrayList<>(writer.finish());
            if (isComplete && task.part().isLastOf(spec)) {
                files.addAll(FrozenFiles.write(spec, storage, new Path(root), folder + "/"));
            }
            return files.iterator();
        }
    }
}
