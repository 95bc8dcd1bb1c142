package org.waggle.executor.model;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.waggle.executor.host.hub.HubId;
import org.waggle.executor.model.DriverSnapshots.Cached;
import org.waggle.executor.model.storage.AbsentWeights;
import org.waggle.executor.model.storage.SnapshotPaths;

/**
 * Holds back the weights of the Hub models that one thread resolves, so that a run can be planned, and refused, before
 * they are downloaded. Until {@link #release}, such a model is opened from its small files, with {@link AbsentWeights}.
 * This is a property of the thread, so that the plan opens its models by the same code as the run.
 */
public final class DeferredWeights {
    private static final ThreadLocal<@Nullable DeferredWeights> CURRENT = new ThreadLocal<>();

    private final DriverSnapshots snapshots;
    private final Map<HubId, Cached> waiting = new LinkedHashMap<>();
    private boolean isReleased;
    private boolean hasHeldBack;

    private DeferredWeights(DriverSnapshots snapshots) {
        this.snapshots = snapshots;
    }

    /** Does work that defers weights. A model that is still waiting at its end stays incomplete in the cache. */
    public static <R> R during(DriverSnapshots snapshots, Function<DeferredWeights, R> work) {
        DeferredWeights outer = CURRENT.get();
        DeferredWeights weights = new DeferredWeights(snapshots);
        CURRENT.set(weights);
        try {
            return work.apply(weights);
        } finally {
            CURRENT.set(outer);
        }
    }

    /** Returns whether any model has been resolved without its weights. */
    public boolean hasHeldBack() {
        return hasHeldBack;
    }

    /** From now on, resolving a model downloads its weights, at the commit of its small files. */
    public void release() {
        isReleased = true;
    }

    /** Downloads the weights of all models that are still waiting. */
    public void downloadRest() {
        List.copyOf(waiting.keySet()).forEach(this::download);
    }

    /** As {@link DriverSnapshots#fetch}, but without the weights if this thread holds them back. */
    static Cached fetch(DriverSnapshots snapshots, HubId id) {
        return current().map(weights -> weights.fetch(id)).orElseGet(() -> snapshots.fetch(id));
    }

    /** Returns whether this thread holds back the weights of a folder. */
    static boolean areHeldBack(Path folder) {
        return current()
                .filter(weights ->
                        !weights.isReleased && !weights.waitingIn(folder).isEmpty())
                .isPresent();
    }

    /** Downloads the weights of a folder now, if this thread holds them back. */
    static void downloadNow(Path folder) {
        current().ifPresent(weights -> weights.waitingIn(folder).forEach(weights::download));
    }

    private static Optional<DeferredWeights> current() {
        return Optional.ofNullable(CURRENT.get());
    }

    private Cached fetch(HubId id) {
        Cached model = waiting.get(id);
        if (model == null) {
            return isReleased ? snapshots.fetch(id) : snapshots.cached(id).orElseGet(() -> begin(id));
        }
        if (isReleased) {
            download(id);
        }
        return model;
    }

    private Cached begin(HubId id) {
        Cached model = snapshots.smallFiles(id);
        if (!model.models().isDescribedBySmallFiles(model.pinned())) {
            return snapshots.withWeights(model);
        }
        waiting.put(id, model);
        hasHeldBack = true;
        return model;
    }

    private void download(HubId id) {
        Optional.ofNullable(waiting.remove(id)).ifPresent(snapshots::withWeights);
    }

    /** A branch and its commit are two ids of one folder. */
    private List<HubId> waitingIn(Path folder) {
        return waiting.entrySet().stream()
                .filter(model -> SnapshotPaths.local(model.getValue().folder()).equals(folder))
                .map(Map.Entry::getKey)
                .toList();
    }
}
