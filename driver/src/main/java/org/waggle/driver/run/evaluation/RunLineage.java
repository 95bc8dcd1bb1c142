package org.waggle.driver.run.evaluation;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.common.storage.Storage;
import org.waggle.driver.run.input.StoredPaths;
import org.waggle.executor.model.ModelFolder;
import org.waggle.executor.model.RunFolders;

/** Follows a model back through the runs that trained it. Their recipes may name classes that are missing here. */
public record RunLineage(Storage storage) {
    /**
     * Returns the folders of the snapshots that the model's run, and those that it continued from, have trained on.
     * Some may not exist.
     *
     * @param source a run, a checkpoint or its model; any other model has none
     */
    public List<Path> snapshots(String source) {
        Set<RunFolder> seen = new LinkedHashSet<>();
        List<Path> snapshots = new ArrayList<>();
        List<String> sources = new ArrayList<>(List.of(source));
        for (int at = 0; at < sources.size(); at++) {
            run(sources.get(at)).filter(seen::add).ifPresent(run -> {
                YamlNode recipe = RecipeReader.parsed(Storage.shown(run.recipe()), run.readPublicRecipe(storage));
                for (YamlNode phase : YamlPath.items(recipe, "phases")) {
                    snapshots.add(data(run, phase));
                    String start = YamlPath.text(recipe, "models.%s.path".formatted(YamlPath.text(phase, "model")));
                    sources.add(new StoredPaths(storage, run).original(start));
                }
                YamlPath.at(recipe, "models").stream()
                        .flatMap(models -> YamlPath.children(models).stream())
                        .forEach(node -> snapshots.add(run.data(node)));
            });
        }
        return snapshots.stream().distinct().toList();
    }

    private Path data(RunFolder run, YamlNode phase) {
        return Optional.of(YamlPath.text(phase, "name"))
                .filter(name -> !name.isEmpty())
                .map(run::dataOfPhase)
                .filter(storage::exists)
                .orElse(run.data());
    }

    /** Goes by the path, since a checkpoint may have been pruned. */
    private Optional<RunFolder> run(String source) {
        try {
            RunFolders folders = new RunFolders(storage);
            Path named = storage.qualified(source);
            return folders.isRun(source)
                    ? Optional.of(folders.open(source))
                    : Stream.of(named, new Path(named, "model"))
                            .flatMap(folder -> new ModelFolder(storage, folder).run().stream())
                            .findFirst();
        } catch (RunException e) {
            // An earlier model may have no path, or lie on a file system that cannot be reached from here.
            return Optional.empty();
        }
    }
}
