package org.waggle.driver.spark.files;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.executor.host.hub.ExecutorSnapshots;
import org.waggle.executor.host.hub.HubCache;
import org.waggle.executor.host.hub.HubEnvironment;
import org.waggle.executor.host.hub.HubId;
import org.waggle.executor.host.hub.SnapshotFile;
import org.waggle.executor.host.hub.SnapshotOffer;
import org.waggle.executor.model.DriverSnapshots;
import org.waggle.executor.model.HubModels;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.storage.SnapshotPaths;
import org.waggle.executor.model.storage.StoredWeights;

/**
 * Offers Hub models in the driver's cache to executors, including those that join later. An executor fetches a model
 * only when it needs it, and from the driver only if it has no nearer source; see {@link ExecutorSnapshots}.
 */
public final class HubShipping {
    private HubShipping() {}

    /** Offers the Hugging Face Hub snapshots that hold a model's weights to the executors. */
    public static void ship(JavaSparkContext spark, Model model) {
        if (!spark.isLocal()) {
            weightFiles(model).flatMap(file -> snapshotOf(file).stream()).forEach(id -> ship(spark, id));
        }
    }

    static Stream<Path> weightFiles(Model model) {
        return Stream.of(model.weights(), model.base())
                .flatMap(weights -> weights instanceof StoredWeights stored ? Stream.of(stored.file()) : Stream.empty())
                .distinct()
                .map(Path::new);
    }

    /** Returns the id of the Hugging Face Hub snapshot in the driver's cache that contains a file, if any. */
    static Optional<HubId> snapshotOf(Path file) {
        HubCache cache = HubEnvironment.current().cache();
        return Stream.iterate(file, Objects::nonNull, Path::getParent)
                .map(folder -> folder.toUri().getPath())
                .flatMap(folder -> HubId.ofSnapshot(folder)
                        .filter(id -> cache.snapshot(id).toString().equals(folder) || SnapshotPaths.isEvictable(file))
                        .stream())
                .findFirst();
    }

    static void ship(JavaSparkContext spark, HubId id) {
        offer(
                spark,
                new DriverSnapshots(HadoopSettings.storage(spark)).fetch(id).models(),
                id);
    }

    private static synchronized void offer(JavaSparkContext spark, HubModels models, HubId id) {
        Map<HubId, SnapshotOffer> offers = HubEndpoint.offers(spark.env());
        List<SnapshotFile> known =
                Optional.ofNullable(offers.get(id)).map(SnapshotOffer::files).orElse(List.of());
        try {
            SnapshotOffer offer = SnapshotOffer.of(models.environment(), id, models.files(id), known);
            FileEndpoint files = FileEndpoint.of(spark.env());
            offer.files().forEach(file -> files.grantReading(offer.folder() + "/" + file.name()));
            offers.put(id, offer);
        } catch (IOException e) {
            throw RunException.input("Cannot read model %s: %s", id, OneLine.of(e));
        }
    }
}
