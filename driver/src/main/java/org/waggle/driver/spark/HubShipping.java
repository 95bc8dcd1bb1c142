package org.waggle.driver.spark;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.spark.SparkFiles;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.ModelRecipe.Pretrained;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.Storage;
import org.waggle.executor.hub.HubCache;
import org.waggle.executor.hub.HubEnvironment;
import org.waggle.executor.hub.HubId;
import org.waggle.executor.hub.ShippedSnapshots;
import org.waggle.executor.model.HubModels;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.ModelReader;
import org.waggle.executor.model.ModelSource;
import org.waggle.executor.model.RunFolders;
import org.waggle.executor.model.StoredWeights;
import org.waggle.executor.reward.judge.LoadedModel;

/**
 * Sends hub models from the driver's cache to executors, once a session. Spark's file server needs no shared storage,
 * and also serves executors that join later.
 */
public final class HubShipping {
    private HubShipping() {}

    /** Sends the snapshots that a model's weights are read from. */
    public static void ship(JavaSparkContext spark, Model model) {
        if (!spark.isLocal()) {
            HubCache cache = HubEnvironment.current().cache();
            Stream.of(model.weights(), model.base())
                    .flatMap(weights ->
                            weights instanceof StoredWeights stored ? Stream.of(stored.file()) : Stream.empty())
                    .flatMap(file -> Stream.iterate(
                            new org.apache.hadoop.fs.Path(file),
                            Objects::nonNull,
                            org.apache.hadoop.fs.Path::getParent))
                    .map(folder -> folder.toUri().getPath())
                    .flatMap(folder ->
                            HubId.ofSnapshot(folder)
                                    .filter(id -> cache.snapshot(id).toString().equals(folder))
                                    .stream())
                    .forEach(id -> ship(spark, id));
        }
    }

    /** Sends the snapshots of a recipe's reward models and local LLM judges. */
    public static void ship(JavaSparkContext spark, Recipe recipe) {
        if (!spark.isLocal()) {
            Storage storage = new Storage(spark.hadoopConfiguration());
            Stream.concat(
                            LoadedModel.of(recipe).stream()
                                    .map(loaded -> loaded.model().source()),
                            Components.find(recipe, ModelReader.class).stream().map(ModelReader::model))
                    .map(name -> recipe.model(name) instanceof Pretrained named ? named.path() : name)
                    .distinct()
                    .map(new RunFolders(storage)::forRecipe)
                    .flatMap(name -> ModelSource.resolve(storage, name).snapshots().stream())
                    .forEach(id -> ship(spark, id));
        }
    }

    private static synchronized void ship(JavaSparkContext spark, HubId id) {
        HubModels models = new HubModels(new Storage(spark.hadoopConfiguration()));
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
