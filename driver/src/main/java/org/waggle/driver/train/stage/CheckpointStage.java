package org.waggle.driver.train.stage;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaRDD;
import org.waggle.common.data.Precision;
import org.waggle.common.storage.ChecksummedFile;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.common.weights.WeightFilesWriter;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.state.NodeModels;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.spark.state.StateShard;
import org.waggle.driver.spark.state.StateStorage;
import org.waggle.driver.spark.state.StoredMoments;
import org.waggle.driver.spark.state.WeightShard;
import org.waggle.driver.train.context.RunContext;
import org.waggle.executor.model.ModelFolder;
import org.waggle.executor.model.policy.InitialWeights;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.storage.BaseFingerprint;
import org.waggle.executor.model.storage.StoredWeights;

/**
 * Writes and reads checkpoints on the executors. One task per file streams the float32 master weights to
 * {@code NODE/model.safetensors}, or {@code NODE/adapter_model.safetensors} for an adapter, and a critic's weights to
 * {@code NODE/critic/}. Each shard of the optimizer moments goes to {@code NODE-optimizer/}.
 */
public record CheckpointStage(
        RunContext context, UpdateStage updateStage, InitialStage initialStage, SerializableStorage hadoop) {
    private static final String REFERENCE = "-reference";

    public CheckpointStage(RunContext context, UpdateStage updateStage, InitialStage initialStage, Storage storage) {
        this(context, updateStage, initialStage, new SerializableStorage(storage.configuration()));
    }

    /**
     * Writes weights and moments of all nodes, and their reference if there is one.
     *
     * @param folder folder of the checkpoint
     * @return the files, with their checksums
     */
    public List<ChecksummedFile> save(Path folder, Policies policies) {
        List<ChecksummedFile> files = new ArrayList<>(saveWeights(folder, "", master(policies)));
        policies.reference().ifPresent(reference -> files.addAll(saveWeights(folder, REFERENCE, reference)));
        files.addAll(saveMoments(folder, policies.optimizer()));
        return files;
    }

    /** Writes only the models, as a checkpoint has them, and returns the first node's folder. */
    public Path saveModels(Path folder, Policies policies) {
        saveWeights(folder, "", master(policies));
        ModelSpec spec = context.specs().get(0);
        Path model = new Path(folder, spec.name());
        Storage storage = hadoop.open();
        ModelFolder.small(spec).forEach((name, bytes) -> storage.replace(new Path(model, name), bytes));
        return model;
    }

    /**
     * Reads what {@link #save} wrote.
     *
     * @param version number of updates applied to the weights
     * @param updates number of updates accumulated in the optimizer moments
     */
    public Policies load(Path folder, long version, long updates) {
        context.describe("load checkpoint");
        requireSameBases(folder);
        return updateStage.keep(version, updates, initialStage.shards(sources(folder, ""), moments(folder)::read));
    }

    /** As {@link #load}, but with fresh optimizer state. */
    public Policies loadWeights(Path folder, long version) {
        requireSameBases(folder);
        return initialStage.fresh(sources(folder, ""), version);
    }

    private void requireSameBases(Path folder) {
        NodeModels models = context.nodes().value();
        for (int node = 0; node < models.specs().size(); node++) {
            ModelSpec spec = models.specs().get(node);
            Path saved = new Path(folder, spec.name());
            BaseFingerprint.read(hadoop.open(), saved)
                    .require(spec, models.bases().get(node), Storage.shown(saved));
        }
    }

    /** Returns the folder of a model's reference policy, given the model's folder in a checkpoint. */
    public static Path referenceOf(Path model) {
        return model.suffix(REFERENCE);
    }

    /** Returns the policies with the reference policy that {@link #save} wrote. */
    public Policies withReference(Path folder, Policies policies) {
        return policies.withReference(Optional.of(initialStage.reference(sources(folder, REFERENCE))));
    }

    private List<ChecksummedFile> saveWeights(Path folder, String suffix, JavaRDD<WeightShard> weights) {
        return new WeightsOutput(
                        hadoop,
                        folder.toString(),
                        context.specs().stream()
                                .map(spec -> spec.name() + suffix)
                                .toList(),
                        suffix.equals(REFERENCE) ? WeightsOutput.Contents.TRAINED : WeightsOutput.Contents.COMPLETE,
                        Precision.FLOAT32,
                        WeightFilesWriter.LARGEST_FILE_BYTES)
                .write(context.nodes(), context.shardLayout(), weights);
    }

    /** Returns the float32 master weights, from which a resumed run continues bit for bit. */
    private JavaRDD<WeightShard> master(Policies policies) {
        StateStorage stateStorage = context.storageStrategy();
        return context.engine().precision() == Precision.FLOAT32
                ? policies.weights()
                : policies.optimizer().map(shard -> stateStorage.weights(shard, Precision.FLOAT32));
    }

    private List<ChecksummedFile> saveMoments(Path folder, JavaRDD<StateShard> state) {
        StoredMoments moments = moments(folder);
        return Transfers.collect(state.map(moments::write));
    }

    private StoredMoments moments(Path folder) {
        List<String> names = context.specs().stream().map(ModelSpec::name).toList();
        return new StoredMoments(hadoop, folder.toString(), names, context.shardLayout());
    }

    private List<InitialWeights> sources(Path folder, String suffix) {
        return context.specs().stream()
                .<InitialWeights>map(spec -> StoredWeights.of(hadoop, new Path(folder, spec.name() + suffix), spec))
                .toList();
    }
}
