package org.waggle.flow.reward;

import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.waggle.common.data.Precision;
import org.waggle.common.spi.ModelUse;
import org.waggle.common.storage.Storage;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.NativeModel;
import org.waggle.executor.engine.loaded.TensorRows;
import org.waggle.executor.engine.loaded.TorchModule;
import org.waggle.executor.model.ModelSource;
import org.waggle.executor.model.policy.PolicyCache;
import org.waggle.executor.model.storage.ModelHost;
import org.waggle.flow.image.Image;
import org.waggle.flow.network.Batching;
import org.waggle.flow.network.PartReader;

/** An image reward that a published model computes. */
interface ImageModelReward extends DifferentiableReward, ModelUse {
    String THREADS = "CPU threads of one call, >= 1.";
    int BATCH_SIZE = 8;

    /** Returns the model's folder or Hub id. */
    String model();

    int threads();

    /** Applies {@code work} to this JVM's cached copy of the model, which {@code open} loads on first use. */
    default <T extends NativeModel, R> R use(
            Class<T> type, BiFunction<PartReader, ComputeSettings, T> open, Function<T, R> work) {
        ModelHost host = ModelHost.find();
        ComputeSettings settings =
                new ComputeSettings(host.gpu(), threads(), threads(), 1, Activations.KEPT, Precision.FLOAT32);
        try (PolicyCache.Held<T> held = PolicyCache.shared()
                .holdFrozen(this + " " + settings, type, () -> open.apply(reader(host.storage()), settings))) {
            return work.apply(held.model());
        }
    }

    default PartReader reader(Storage storage) {
        return new PartReader(ModelSource.resolve(storage, model()).folder(), Optional.empty());
    }

    /** Returns an encoder's output for images of one size, [images][values]. */
    static float[][] encoded(TorchModule encoder, List<Image> images) {
        return Batching.map(images, BATCH_SIZE, batch -> encoder.infer(inputs(batch)));
    }

    static List<TensorRows> inputs(List<Image> images) {
        Image first = images.get(0);
        return List.of(new TensorRows(
                images.stream().map(Image::values).toArray(float[][]::new),
                first.channels(),
                first.height(),
                first.width()));
    }

    @Override
    default Kind kind() {
        return Kind.LEARNED_SCORE;
    }

    @Override
    default boolean hasTimeLimit() {
        return false;
    }
}
