package org.waggle.executor.engine.loaded;

import ai.djl.pytorch.engine.PtNDManager;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.Offload;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.FlatVector;
import org.waggle.executor.engine.FrozenSource;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.runtime.TorchRuntime;

/**
 * The weights that policies share, which are freed when the last policy releases them. A frozen base exists once per
 * process and device: policies, references and judges of the same files differ only in their adapters and value heads.
 */
final class BaseWeights {

    /** The frozen bases loaded in this process. Also the lock that guards the reference counts. */
    private static final Map<Key, BaseWeights> FROZEN = new HashMap<>();

    /** The lock of each device, which loads one frozen base at a time. */
    private static final Map<OptionalInt, Object> LOADING = new ConcurrentHashMap<>();

    private record Key(
            Object source, List<List<Parameter>> groups, OptionalInt gpu, Precision precision, boolean onHost) {}

    /** The weights, and the files that they map. */
    private record Loaded(List<LoadedWeight> weights, List<MappedFileStamp> files) {}

    private final PtNDManager manager;
    private final Loaded loaded;
    private final @Nullable Key key;
    private final DecodingWeights decoding;
    private int users = 1;

    private BaseWeights(PtNDManager manager, @Nullable Key key, Function<PtNDManager, Loaded> load) {
        this.manager = manager;
        this.key = key;
        this.decoding = new DecodingWeights(key != null);
        try {
            this.loaded = load.apply(manager);
        } catch (RuntimeException | Error e) {
            manager.close();
            throw e;
        }
    }

    /** Takes over the vector, and its manager, that holds one version of a model's weights. */
    static BaseWeights flat(ParameterLayout layout, FlatVector vector) {
        return new BaseWeights(
                vector.manager(),
                null,
                manager -> new Loaded(
                        vector.views(layout, manager).stream()
                                .map(LoadedWeight::whole)
                                .toList(),
                        List.of()));
    }

    /**
     * Returns this process's shared instance of the given frozen weights, loading them with {@link FrozenLoader} on
     * first use.
     */
    static BaseWeights frozen(List<List<Parameter>> groups, ComputeSettings settings, FrozenSource source) {
        Key key = new Key(
                source.identity(), groups, settings.gpu(), settings.precision(), settings.offload() == Offload.BASE);
        synchronized (LOADING.computeIfAbsent(settings.gpu(), any -> new Object())) {
            synchronized (FROZEN) {
                BaseWeights open = FROZEN.get(key);
                if (open != null) {
                    return open.retain();
                }
            }
            BaseWeights base = new BaseWeights(TorchRuntime.instance().manager(settings.device()), key, manager -> {
                FrozenLoader loader = new FrozenLoader(source, settings, manager);
                List<LoadedWeight> weights = loader.load(groups);
                return new Loaded(weights, loader.mappedFiles());
            });
            synchronized (FROZEN) {
                FROZEN.put(key, base);
            }
            return base;
        }
    }

    List<LoadedWeight> weights() {
        return loaded.weights();
    }

    /** Fails if a mapped file was overwritten in place. */
    void requireUnchanged() {
        loaded.files().forEach(MappedFileStamp::requireUnchanged);
    }

    /**
     * Returns the copy of the weights that is laid out for decoding. A frozen base model keeps this copy between
     * decoding sessions, since its weights never change.
     */
    DecodingWeights decoding() {
        return decoding;
    }

    BaseWeights retain() {
        synchronized (FROZEN) {
            users++;
            return this;
        }
    }

    void release() {
        synchronized (FROZEN) {
            if (--users == 0) {
                FROZEN.remove(key);
                decoding.free();
                manager.close();
            }
        }
    }
}
