package org.waggle.driver.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.SparkFiles;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.executor.hub.HubCache;
import org.waggle.executor.hub.HubEnvironment;
import org.waggle.executor.hub.HubId;
import org.waggle.executor.hub.ShippedSnapshots;
import org.waggle.executor.model.HubModels;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.StoredWeights;

/**
 * Sends hub models from the driver's cache to executors, once a session. Spark's file server needs no shared storage,
 * and also serves executors that join later.
 */
public final class HubShipping {
    private HubShipping() {}

    /** Sends the Hugging Face Hub snapshots that hold a model's weights to the executors. */
    public static void ship(JavaSparkContext spark, Model model) {
        if (!spark.isLocal()) {
            weightFiles(model).flatMap(file -> snapshotOf(file).stream()).forEach(id -> ship(spark, id));
        }
    }

    static Stream<org.apache.hadoop.fs.Path> weightFiles(Model model) {
        return Stream.of(model.weights(), model.base())
                .flatMap(weights -> weights instanceof StoredWeights stored ? Stream.of(stored.file()) : Stream.empty())
                .distinct()
                .map(org.apache.hadoop.fs.Path::new);
    }

    /** Returns the id of the Hugging Face Hub snapshot in the driver's cache that contains a file, if any. */
    static Optional<HubId> snapshotOf(org.apache.hadoop.fs.Path file) {
        HubCache cache = HubEnvironment.current().cache();
        return Stream.iterate(file, Objects::nonNull, org.apache.hadoop.fs.Path::getParent)
                .map(folder -> folder.toUri().getPath())
                .flatMap(folder ->
                        HubId.ofSnapshot(folder)
                                .filter(id -> cache.snapshot(id).toString().equals(folder))
                                .stream())
                .findFirst();
    }

    static synchronized void ship(JavaSparkContext spark, HubId id) {
        HubModels models = new HubModels(new Storage(HadoopSettings.of(spark)));
        Path added = Path.of(SparkFiles.getRootDirectory());
        for (String file : models.files(id)) {
            String name = ShippedSnapshots.name(id, file);
            if (!Files.exists(added.resolve(name))) {
                // Spark sends a file under its own name, and every model has a config.json.
                Path link = added.resolve("waggle-hub").resolve(name);
                try {
                    ShippedSnapshots.link(
                            link, models.environment().cache().snapshot(id).resolve(file));
                    spark.addFile(link.toUri().toString());
                } catch (IOException e) {
                    throw new RunException(
                            FailureKind.RESOURCE,
                            "Cannot send %s to executors: %s (spark.local.dir needs room for the model)"
                                    .formatted(id, OneLine.of(e)),
                            e);
                }
            }
        }
    }
}
