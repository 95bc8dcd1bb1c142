package org.waggle.driver.dataset.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.waggle.executor.model.ModelFolder;
import org.waggle.executor.model.ModelOrigin;
import org.waggle.executor.model.RunFolders;

/** Follows a model back through the runs that trained it. Their recipes may name classes that are missing here. */
record RunLineage(Storage storage) {
    private static final String PARAMS = "metadata/part-00000";

    /**
     * Returns the readable snapshots that the models' runs, and those that they continued from, have trained on.
     *
     * @param models each a run, a checkpoint, its model, or an export or saved stage of one; any other has none
     */
    List<Path> snapshots(List<String> models) {
        Set<Path> snapshots = new LinkedHashSet<>();
        List<String> sources = new ArrayList<>(models);
        for (int at = 0; at < sources.size(); at++) {
            String source = sources.get(at);
            try {
                run(source).map(run -> starts(run, snapshots)).orElseGet(() -> savedFrom(source)).stream()
                        .filter(earlier -> !earlier.isEmpty() && !sources.contains(earlier))
                        .forEachOrdered(sources::add);
            } catch (RunException e) {
                // An earlier model may be private, or lie on a file system that cannot be reached from here.
            }
        }
        return List.copyOf(snapshots);
    }

    /** Adds a run's snapshots, and returns the models that it started from. */
    private List<String> starts(RunFolder run, Set<Path> snapshots) {
        YamlNode recipe = RecipeReader.parsed(Storage.shown(run.recipe()), run.readPublicRecipe(storage));
        List<YamlNode> phases = YamlPath.items(recipe, "phases");
        Stream<Path> ofNodes = YamlPath.at(recipe, "models").stream()
                .flatMap(nodes -> YamlPath.children(nodes).stream())
                .map(run::data);
        Stream.concat(phases.stream().filter(RunLineage::trains).map(phase -> data(run, phase)), ofNodes)
                .filter(data -> SnapshotManifest.read(storage, data).isPresent())
                .forEach(snapshots::add);
        JsonNode absolute = json(run.paths());
        return phases.stream()
                .map(phase -> YamlPath.text(recipe, "models.%s.path".formatted(YamlPath.text(phase, "model"))))
                .map(start -> Optional.ofNullable(absolute.path(start).textValue())
                        .filter(path -> storage.exists(storage.qualified(path)))
                        .orElse(start))
                .toList();
    }

    /**
     * Returns a saved model's {@link ModelOrigin}. Anyone may have written it, so it cannot name another file system.
     */
    private List<String> savedFrom(String source) {
        Path named = storage.qualified(source);
        String own = named.toString()
                .substring(
                        0, named.toString().length() - named.toUri().getPath().length());
        Stream<String> records = Stream.of(named, new Path(named, RunFolders.OF_STAGE))
                .map(folder -> new ModelOrigin(storage, folder).read());
        // A stage of an earlier release names its source only in its Params.
        Path stage = named.getName().equals(RunFolders.OF_STAGE) ? named.getParent() : named;
        return Stream.concat(
                        records,
                        Stream.of(json(new Path(stage, PARAMS))
                                .at("/paramMap/source")
                                .asText()))
                .filter(earlier -> earlier.matches("(?s)(%s|file:(//)?)?/[^/].*".formatted(Pattern.quote(own))))
                .limit(1)
                .toList();
    }

    private JsonNode json(Path file) {
        try {
            return storage.exists(file) ? Json.parse(storage.read(file)) : MissingNode.getInstance();
        } catch (IOException e) {
            return MissingNode.getInstance();
        }
    }

    /** A phase that only samples or scores selects no completion to train on. */
    private static boolean trains(YamlNode phase) {
        return Stream.of("selector", "selector.type")
                .noneMatch(key -> YamlPath.text(phase, key).equals("none"));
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
        RunFolders folders = new RunFolders(storage);
        Path named = storage.qualified(source);
        return folders.isRun(source)
                ? Optional.of(folders.open(source))
                : Stream.of(named, new Path(named, "model"))
                        .flatMap(folder -> new ModelFolder(storage, folder).run().stream())
                        .findFirst();
    }
}
