package org.waggle.executor.model.policy;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Seed;
import org.waggle.common.storage.LruCache;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.EmbeddedImage;
import org.waggle.executor.engine.ImageIds;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.loaded.ModuleDefinition;
import org.waggle.executor.engine.loaded.TensorRows;
import org.waggle.executor.engine.loaded.TorchModule;
import org.waggle.executor.engine.runtime.GpuLocks;
import org.waggle.executor.prompt.image.Vision;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * Embeds images with a model's frozen vision tower. Its weights are loaded when an image first misses the cache of
 * embeddings, once per process and device, and are closed with the run's policies. Each image is encoded alone, so
 * neither its batch nor a miss changes a bit. Thread-safe.
 */
public final class ImageTower {
    /** The type of a tower on a CPU, most of which compute bfloat16 far more slowly. On a GPU it has the decoder's. */
    public static final Precision ON_CPU = Precision.FLOAT32;

    /** The number of hashed ids that identify an image in the cache, however few tokens it has. */
    private static final int KEY_IDS = 4;

    /** The embeddings of this JVM, which take at most an eighth of its heap. */
    private static final LruCache<List<?>, EmbeddedImage> EMBEDDINGS = new LruCache<>(
            Runtime.getRuntime().maxMemory() / 8,
            image -> Stream.of(image.embeddings())
                            .mapToLong(row -> row.length + 1L)
                            .sum()
                    * Float.BYTES);

    private final ComputeSettings settings;
    private final InitialWeights base;
    private final String config;
    private @Nullable String source;

    /**
     * Creates a tower without reading any file.
     *
     * @param base the weights in the model's folder
     * @param decoder the settings of the model's decoder, whose threads for decoding the tower uses in all lanes
     */
    public ImageTower(ModelSpec spec, InitialWeights base, ComputeSettings decoder) {
        this.settings =
                decoder.with(decoder.decodingThreads(), decoder.gpu().isPresent() ? decoder.precision() : ON_CPU);
        this.base = base;
        this.config = spec.files().getOrDefault(Tokenizer.MODEL_FILE, "");
    }

    /** Returns an upper bound on the GPU bytes of a tower's weights, with its activations for the largest image. */
    static long gpuBytes(Vision vision, Precision precision) {
        return vision.tower().layout().size() * precision.bytes() + vision.activations() * Float.BYTES;
    }

    /**
     * Returns the tower's weights in a model's folder, without loading them.
     *
     * @throws org.waggle.common.failure.RunException if one is missing or has the wrong shape
     */
    public static InitialWeights weights(Vision vision, InitialWeights base) {
        return base.beside(vision.tower().layout().parameters(), vision::spellings);
    }

    /** Returns an image file as the decoder reads it. */
    EmbeddedImage embedded(Vision vision, byte[] image) {
        String name = "tower of %s for %s in %s with %d threads"
                .formatted(source(), vision.settings(), settings.precision(), settings.threads());
        List<Integer> hash =
                IntStream.of(ImageIds.of(image, "", KEY_IDS)).boxed().toList();
        return EMBEDDINGS.of(List.of(name, settings.gpu().isPresent(), hash), () -> encoded(name, vision, image));
    }

    private EmbeddedImage encoded(String name, Vision vision, byte[] image) {
        Vision.Layout layout = vision.layout(image);
        List<TensorRows> inputs = vision.inputs(image);
        try (PolicyCache.Held<TorchModule> tower = PolicyCache.shared()
                .holdFrozen(name + " on device " + settings.gpu().orElse(-1), TorchModule.class, () -> open(vision))) {
            return new EmbeddedImage(
                    ImageIds.of(image, vision.settings(), layout.tokens()),
                    GpuLocks.holding(settings.gpus(), 0, () -> tower.model().infer(inputs)),
                    layout.columns());
        }
    }

    private TorchModule open(Vision vision) {
        ModuleDefinition definition = vision.tower();
        ParameterLayout layout = definition.layout();
        return TorchModule.open(
                definition, settings, new WeightPieces(weights(vision, base), layout.size(), settings.precision()));
    }

    /** Identifies the files, so that an adapter, its base and every version of a trained decoder share one tower. */
    private synchronized String source() {
        if (source == null) {
            source = "%s (config %x)"
                    .formatted(base.identity(), new Seed(0).at(config).bits());
        }
        return source;
    }
}
