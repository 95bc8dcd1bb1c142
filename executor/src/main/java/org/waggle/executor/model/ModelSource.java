package org.waggle.executor.model;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.engine.config.QuantizationConfig;
import org.waggle.executor.host.hub.HubEnvironment;
import org.waggle.executor.host.hub.HubId;
import org.waggle.executor.model.DriverSnapshots.Cached;
import org.waggle.executor.model.peft.AdapterConfig;
import org.waggle.executor.model.storage.ModelHost;
import org.waggle.executor.model.storage.SnapshotPaths;
import org.waggle.executor.model.unread.UnreadParts;

/**
 * What the name of a model resolves to: an existing path, else a hub id in the Hugging Face cache, else a download. An
 * executor gets only the Hub models that the driver offers.
 *
 * @param storage Hadoop's file systems
 * @param path the folder; it need not exist if the name is no hub id
 * @param hub the pinned id, if the name is one
 * @param baseRevision commit of an adapter's base, from a name that ends in {@code #base=COMMIT}; else empty
 */
public record ModelSource(Storage storage, Path path, Optional<HubId> hub, String baseRevision) {
    private static final int LISTED_FILES = 1000;
    private static final String BASE = "#base=";
    private static final Pattern NAME =
            Pattern.compile("(.*?)(?:" + BASE + "(" + ModelRecipe.COMMIT + "))?\\z", Pattern.DOTALL);

    /**
     * Matches paths in commonly named local folders. A missing model with such a path is treated as a typo, and is not
     * looked up on the Hub.
     */
    private static final Pattern LOCAL =
            Pattern.compile("(runs|models|checkpoints|adapters|outputs?|results|target|tmp)/[^@]*");

    /**
     * Resolves a name, downloading the model if necessary; under {@link DeferredWeights}, only its small files.
     *
     * @throws RunException if it is a hub id that can't be downloaded, a single file, or a model in a form that must be
     *     converted
     */
    public static ModelSource resolve(Storage storage, String name) {
        DriverSnapshots models = new DriverSnapshots(storage);
        ModelSource source = resolve(
                storage,
                name,
                id -> ModelHost.find()
                        .snapshots()
                        .map(offered -> offered.find(id))
                        .orElseGet(() -> LOCAL.matcher(id.toString()).matches() && !models.knows(id)
                                ? Optional.empty()
                                : Optional.of(DeferredWeights.fetch(models, id).folder())));
        source.findError().ifPresent(reason -> {
            throw RunException.input("Cannot read model %s: %s", Storage.shown(source.path()), reason);
        });
        return source;
    }

    private Optional<String> findError() {
        if (!storage.exists(path)) {
            return Optional.empty();
        }
        return ModelFormat.installed().stream()
                .flatMap(format -> format.objection(folder()).stream())
                .findFirst()
                .or(this::unreadableForm);
    }

    /**
     * Returns an error reason if the path is a single file, or holds a quantized format that {@code config.json} does
     * not declare (GGUF or ModelOpt).
     */
    private Optional<String> unreadableForm() {
        if (Storage.reading(
                path, () -> storage.fileSystem(path).getFileStatus(path).isFile())) {
            return Optional.of(
                    path.getName().endsWith(".gguf")
                            ? unsupported("GGUF")
                            : "it is a single file, not a model folder (pass the folder with the configuration and the weights, as save_pretrained writes it)");
        }
        if (WeightFiles.exist(storage, new Path(path, WeightFiles.MODEL))) {
            return folder().has("hf_quant_config.json") ? Optional.of(unsupported("ModelOpt")) : Optional.empty();
        }
        // An adapter or run folder may also contain a GGUF conversion.
        boolean isGguf = adapter().isEmpty()
                && !storage.exists(new RunFolder(path).recipe())
                && storage.listSome(path, LISTED_FILES).stream()
                        .anyMatch(file -> file.getPath().getName().endsWith(".gguf"));
        return isGguf ? Optional.of(unsupported("GGUF")) : Optional.empty();
    }

    static String unsupported(String format) {
        return "the %s format is not supported (%s)".formatted(format, QuantizationConfig.REMEDY);
    }

    private static ModelSource resolve(
            Storage storage, String name, Function<HubId, Optional<java.nio.file.Path>> snapshots) {
        String plain = NAME.matcher(name).replaceFirst("$1");
        Path path = storage.qualified(plain);
        Optional<Path> snapshot = HubId.parse(plain)
                .filter(id -> !storage.exists(path))
                .flatMap(snapshots)
                .map(SnapshotPaths::local);
        return new ModelSource(
                storage,
                snapshot.orElse(path),
                snapshot.map(Path::toString).flatMap(HubId::ofSnapshot),
                NAME.matcher(name).replaceFirst("$2"));
    }

    /**
     * Returns a model name with the Hub commit hashes that the model and an adapter's base currently resolve to. A
     * model that is not in the Hugging Face cache gets no hash.
     */
    public static String pinned(Storage storage, String name) {
        DriverSnapshots models = new DriverSnapshots(storage);
        ModelSource source = resolve(storage, name, id -> models.cached(id).map(Cached::folder));
        String base = source.adapter()
                .flatMap(AdapterFolder::hubBase)
                .filter(id -> !id.isPinned())
                .flatMap(models::cached)
                .map(cached -> cached.pinned().revision())
                .orElse(source.baseRevision());
        return source.hub().map(HubId::toString).orElse(NAME.matcher(name).replaceFirst("$1"))
                + (base.isEmpty() ? "" : BASE + base);
    }

    /** Returns whether a name, or the base of the adapter that it names, may be a Hub model that is not cached. */
    public static boolean mayNeedDownload(Storage storage, String name) {
        boolean isLocal = existing(storage, name).isPresent();
        if (!isLocal && HubId.parse(NAME.matcher(name).replaceFirst("$1")).isEmpty()) {
            return false;
        }
        DriverSnapshots models = new DriverSnapshots(storage);
        ModelSource source = resolve(storage, name, id -> models.cached(id).map(Cached::folder));
        return (!isLocal && source.hub().isEmpty())
                || source.adapter()
                        .flatMap(AdapterFolder::hubBase)
                        .filter(base -> models.cached(base).isEmpty())
                        .isPresent();
    }

    /**
     * Returns a model name as a path, if that path exists. The name need not be a valid path: a plugin may use names
     * such as {@code llama3:8b}.
     */
    public static Optional<Path> existing(Storage storage, String name) {
        try {
            return Optional.of(storage.qualified(NAME.matcher(name).replaceFirst("$1")))
                    .filter(storage::exists);
        } catch (RunException e) {
            return Optional.empty();
        }
    }

    /** Returns the folder of an adapter's base, unless that comes from the hub. */
    public Optional<Path> localBase() {
        return adapter().filter(adapter -> adapter.hubBase().isEmpty()).map(AdapterFolder::localBase);
    }

    /** Returns the model that was opened from here, with hints about the parts of its folder that are not read. */
    public Model withUnreadParts(Model model) {
        return model.withHints(cacheHints())
                .withHints(new UnreadParts(storage, path, localBase()).warnings(model.spec()));
    }

    /** Returns hints about files that the cached copies of a Hub model and of an adapter's base may lack. */
    public List<Warning> cacheHints() {
        return snapshots().stream()
                .flatMap(id -> new OptionalHubFiles(HubEnvironment.current(), id).warnings().stream())
                .toList();
    }

    /** Returns the model's folder. */
    public ModelFolder folder() {
        return new ModelFolder(storage, path, baseRevision, false);
    }

    /** Returns the pinned ids of the model and of an adapter's base, where they come from the hub. */
    public List<HubId> snapshots() {
        Optional<HubId> base = adapter()
                .flatMap(AdapterFolder::hubBase)
                .flatMap(id -> resolve(storage, id.toString()).hub());
        return Stream.concat(hub.stream(), base.stream()).toList();
    }

    private Optional<AdapterFolder> adapter() {
        return storage.exists(new Path(path, AdapterConfig.FILE))
                ? Optional.of(new AdapterFolder(storage, path, baseRevision))
                : Optional.empty();
    }
}
