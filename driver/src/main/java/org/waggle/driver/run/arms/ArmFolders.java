package org.waggle.driver.run.arms;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.Manifest;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.checkpoint.StoredRun;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.InertKeys;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.common.storage.Storage;
import org.waggle.driver.run.TrainingRun;
import org.waggle.driver.run.input.StoredPaths;
import org.waggle.driver.run.session.RunPart;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.driver.train.plan.Lengths;
import org.waggle.executor.model.ModelMigration;

/**
 * Creates the runs of a comparison's arms or of a tuning's trials. Those that start with the same phases share one run
 * of these phases, and branch from its checkpoint.
 *
 * @param arms the recipes of all the runs
 * @param folders gives the folder of a shared run by its name
 * @param train trains a shared run to its end
 */
record ArmFolders(
        Storage storage,
        Collection<Recipe> arms,
        RecipeWriter writer,
        Function<String, RunFolder> folders,
        BiConsumer<Recipe, RunFolder> train) {
    private static final String HALF = ".half-a-copy";
    private static final String SHARED = "warm-up-";

    /**
     * Creates an arm's run from a copy of the initial phases that it shares with other arms. The recipe is written
     * last, so a partial copy is never mistaken for a run. A marker file identifies a partial copy as safe to delete.
     */
    void branch(Recipe recipe, RunFolder folder) {
        Path mark = new Path(folder.root(), HALF);
        if (!storage.exists(mark) && !storage.list(folder.root()).isEmpty()) {
            throw RunException.input(
                    "Cannot start in %s: it is not empty (remove that folder, or choose another --run)",
                    Storage.shown(folder.root()));
        }
        storage.delete(folder.root());
        storage.makeFolder(folder.root());
        storage.replace(mark, new byte[0]);
        new SharedPhases(arms, writer).of(recipe).ifPresent(first -> {
            RunFolder shared = sharedRun(first, folder.root().getParent());
            if (!storage.exists(shared.recipe())) {
                branch(first, shared);
            }
            CheckpointStore store = new CheckpointStore(storage, shared.checkpoints());
            Recipe resolved = Lengths.of(store).resolve(first);
            if (!resolved.hasAllSteps() || TrainingRun.ended(store) < resolved.totalSteps()) {
                train.accept(first, shared);
            }
            copyRun(first, shared, folder);
        });
        if (!folder.isTrial()) {
            new StoredPaths(storage, folder).store(recipe);
            ModelMigration.markNewRun(recipe, storage, folder);
        }
        folder.writeRecipe(storage, writer.write(recipe));
        storage.delete(mark);
    }

    /** Finds a shared run by its recipe. The hash only names a new one, since it changes with every added key. */
    private RunFolder sharedRun(Recipe recipe, Path parent) {
        return storage.list(parent).stream()
                .map(entry -> entry.getPath().getName())
                .filter(name -> name.matches(SHARED + "\\p{XDigit}{12}"))
                .map(folders)
                .filter(run -> storage.exists(run.recipe())
                        && InertKeys.equalOtherwise(
                                new StoredRun(storage, run).recipe(PhasePlugin.components(), List.of()), recipe))
                .findFirst()
                .orElseGet(() -> folders.apply(
                        SHARED + DigestUtils.sha256Hex(writer.write(recipe)).substring(0, 12)));
    }

    /** Copies a run's output, but only the checkpoints that a longer run would keep. */
    private void copyRun(Recipe recipe, RunFolder from, RunFolder to) {
        Set<String> own = Stream.of(
                        from.recipe(),
                        from.originalRecipe(),
                        from.lease(),
                        from.placement(),
                        from.report(),
                        from.checkpoints())
                .map(Path::getName)
                .collect(Collectors.toSet());
        storage.list(from.root()).stream()
                .filter(status -> !own.contains(status.getPath().getName()))
                .forEach(status -> copyInto(to.root(), status.getPath()));
        CheckpointStore store = new CheckpointStore(storage, from.checkpoints());
        Set<Integer> steps = new TreeSet<>();
        RunPart.of(Lengths.of(store).resolve(recipe), store::folder)
                .forEach(part -> part.lastingSteps().forEach(steps::add));
        steps.addAll(store.list().stream()
                .filter(last -> steps.contains(last.step()))
                .map(Manifest::resultStep)
                .toList());
        steps.stream().map(store::folder).filter(storage::exists).forEach(each -> copyInto(to.checkpoints(), each));
    }

    private void copyInto(Path folder, Path from) {
        storage.makeFolder(folder);
        storage.copy(from, new Path(folder, from.getName()));
    }
}
