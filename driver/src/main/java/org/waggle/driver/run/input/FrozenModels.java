package org.waggle.driver.run.input;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Resource;
import org.waggle.common.spi.Resources;
import org.waggle.common.spi.Resources.Declared;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.files.ClusterResources;
import org.waggle.executor.model.ModelSource;
import org.waggle.executor.model.RunFolders;
import org.waggle.executor.model.storage.FolderFingerprint;

/**
 * Keeps a run from resuming with another reward model, judge or teacher. These are read from their folders at every
 * start, whereas a trained model comes from a checkpoint and a Hub model is pinned to its commit.
 */
record FrozenModels(Storage storage, RunFolder folder) {
    /**
     * Compares the models that are still needed with their fingerprints, and records those that have none.
     *
     * @param finished number of completed steps; with none, no model has affected the run yet
     * @throws RunException if one differs
     */
    void require(Recipe stored, List<PhaseRecipe> remaining, int finished) {
        Map<String, String> recorded = finished == 0 ? Map.of() : read();
        Map<String, String> all = new TreeMap<>(recorded);
        Resources.of(stored, Resource.Kind.MODEL).stream()
                .filter(declared ->
                        !(declared.owner() instanceof ModelRecipe) && RunResources.isUsedBy(remaining, declared))
                .forEach(declared -> name(stored, remaining, declared)
                        .ifPresent(name -> fingerprint(name).ifPresent(now -> {
                            if (!now.equals(all.computeIfAbsent(name, any -> now))) {
                                throw RunException.input(
                                        "Cannot resume %s: the model %s of %s has other weights than the run has used so far (restore that model, start another run, or delete %s to accept other weights)",
                                        Storage.shown(folder.root()),
                                        name,
                                        declared.key(),
                                        Storage.shown(folder.frozenModels()));
                            }
                        })));
        if (!all.equals(recorded)) {
            storage.replace(folder.frozenModels(), Json.page(Json.tree(all)));
        }
    }

    /** Returns the model's path as the recipe has it, or empty if the run's checkpoints hold the model. */
    private static Optional<String> name(Recipe recipe, List<PhaseRecipe> remaining, Declared declared) {
        if (!ClusterResources.namesModelOf(recipe, declared)) {
            return Optional.of(declared.value());
        }
        boolean isTrained = recipe.phases().stream()
                .limit(recipe.phases().size() - remaining.size() + 1L)
                .anyMatch(phase -> phase.trains() && phase.model().equals(declared.value()));
        return Resources.of(List.of(Objects.requireNonNull(recipe.models().get(declared.value()))), Resource.Kind.MODEL)
                .stream()
                .filter(any -> !isTrained)
                .map(Declared::value)
                .findFirst();
    }

    private Optional<String> fingerprint(String name) {
        String path = new StoredPaths(storage, folder).original(name);
        return ModelSource.existing(storage, path)
                .map(named -> storage.qualified(new RunFolders(storage).forRecipe(named.toString())))
                .flatMap(model -> FolderFingerprint.of(storage, model));
    }

    private Map<String, String> read() {
        Path file = folder.frozenModels();
        Map<String, String> hashes = new TreeMap<>();
        try {
            if (storage.exists(file)) {
                Json.parse(storage.read(file))
                        .properties()
                        .forEach(hash ->
                                hashes.put(hash.getKey(), hash.getValue().asText()));
            }
        } catch (IOException e) {
            throw RunException.input(
                    "Cannot read %s: it is damaged (delete it to leave the models unchecked)", Storage.shown(file));
        }
        return hashes;
    }
}
