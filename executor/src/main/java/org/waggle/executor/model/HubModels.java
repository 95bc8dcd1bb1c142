package org.waggle.executor.model;

import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.engine.config.ModelConfig;
import org.waggle.executor.host.hub.HubDownloader;
import org.waggle.executor.host.hub.HubEnvironment;
import org.waggle.executor.host.hub.HubId;
import org.waggle.executor.model.peft.AdapterConfig;
import org.waggle.executor.model.storage.BaseFingerprint;
import org.waggle.executor.model.storage.SnapshotPaths;
import org.waggle.executor.prompt.ChatTemplate;
import org.waggle.executor.text.tokenizer.TokenizerFiles;

/**
 * Finds hub models in the cache, and downloads the files that they lack.
 *
 * @param storage Hadoop's file systems
 * @param environment locates the cache and the client
 */
public record HubModels(Storage storage, HubEnvironment environment) {
    private static final Logger LOG = LoggerFactory.getLogger(HubModels.class);

    /** The files to download for a model, except its weights. */
    private static final List<String> METADATA = Stream.concat(
                    ModelFolder.CARRIED.stream(),
                    Stream.of(
                            AdapterConfig.FILE,
                            BaseFingerprint.FILE,
                            WeightFiles.MODEL + WeightFiles.INDEX,
                            WeightFiles.ADAPTER + WeightFiles.INDEX,
                            SavedSettings.PROMPTS_FILE,
                            SavedSettings.COLUMNS_FILE,
                            SavedSettings.LIMITS_FILE,
                            SavedSettings.PRECISION_FILE,
                            SavedSettings.QUANTIZATION_FILE,
                            ExportEdits.FILE,
                            ChatTemplate.ADDITIONAL_FOLDER + "*" + ChatTemplate.SUFFIX))
            .toList();

    /**
     * Returns the id pinned to its cached commit; empty unless the cache has all required files. First downloads any
     * optional files that an earlier download skipped.
     */
    Optional<HubId> cached(HubId id) {
        Optional<HubId> cached = environment
                .cache()
                .pinned(id)
                .filter(pinned -> missing(pinned, required(pinned)).isEmpty()
                        && missing(pinned, weights(pinned)).isEmpty());
        cached.filter(pinned -> format(pinned).isEmpty())
                .ifPresent(pinned -> new OptionalHubFiles(environment, pinned).complete(METADATA));
        return cached;
    }

    /** Downloads all of a model but its weights, so that an unsupported one fails early, and returns its pinned id. */
    HubId downloadSmallFiles(HubId id) {
        HubId pinned = pin(id, METADATA);
        ModelFolder folder = new ModelFolder(storage, folder(pinned));
        Optional<ModelFormat> format = format(pinned);
        if (format.isPresent()) {
            new HubDownloader(environment).download(pinned, format.get().metadata());
        } else if (isAdapter(pinned)) {
            AdapterConfig.read(folder.text(AdapterConfig.FILE), id + "/" + AdapterConfig.FILE);
        } else if (has(pinned, ModelFolder.CONFIG)) {
            ModelConfig.read(folder.text(ModelFolder.CONFIG), id + "/" + ModelFolder.CONFIG);
        }
        require(pinned, required(pinned));
        return pinned;
    }

    /**
     * Completes a model that has its small files. The weights come last, so an interrupted download looks incomplete.
     *
     * @param makeRoom is given the names or patterns of weight files before they are downloaded
     */
    void downloadWeights(HubId pinned, Consumer<List<String>> makeRoom) {
        HubDownloader downloader = new HubDownloader(environment);
        ModelFolder folder = new ModelFolder(storage, folder(pinned));
        Optional<ModelFormat> format = format(pinned);
        LOG.info("Downloading {} to {}", pinned, environment.cache().root());
        Consumer<List<String>> fetch = makeRoom.andThen(files -> downloader.download(pinned, files));
        fetch.accept(Stream.concat(weights(pinned).stream(), Stream.of(WeightFiles.CRITIC))
                .toList());
        format.map(each -> each.alternatives(folder))
                .filter(patterns -> !patterns.isEmpty())
                .ifPresent(fetch);
        require(pinned, weights(pinned));
    }

    /** Returns whether a model's small files suffice to plan its memory. */
    boolean isDescribedBySmallFiles(HubId pinned) {
        return !isAdapter(pinned)
                && format(pinned).isEmpty()
                && new ModelFolder(storage, folder(pinned)).isDescribedWithoutWeights();
    }

    /** Asks the Hub for a revision's commit, which the cache records along with the model's configuration. */
    HubId pin(HubId id) {
        return pin(id, List.of(ModelFolder.CONFIG, AdapterConfig.FILE));
    }

    private HubId pin(HubId id, List<String> files) {
        requireOnline(id);
        Stream<String> markers = ModelFormat.installed().stream().map(ModelFormat::marker);
        new HubDownloader(environment)
                .download(id, Stream.concat(files.stream(), markers).toList());
        return environment.cache().pinned(id).orElseThrow(() -> incomplete(id, ModelFolder.CONFIG));
    }

    void requireOnline(HubId id) {
        if (environment.isOffline()) {
            throw RunException.input(
                    "Cannot read %s: there is no such folder, no complete copy in %s, and HF_HUB_OFFLINE disables"
                            + " downloads (check the path, or unset HF_HUB_OFFLINE)",
                    id, environment.cache().root());
        }
    }

    /** Returns the files of a cached model that Waggle reads, relative to its snapshot. */
    public List<String> files(HubId pinned) {
        return Stream.of(
                        METADATA,
                        new ModelFolder(storage, folder(pinned)).furtherTemplates(),
                        weights(pinned),
                        List.of(WeightFiles.CRITIC))
                .flatMap(List::stream)
                .distinct()
                .filter(file -> has(pinned, file))
                .toList();
    }

    private Path folder(HubId pinned) {
        return SnapshotPaths.local(environment.cache().snapshot(pinned));
    }

    private List<String> required(HubId pinned) {
        if (isAdapter(pinned) || format(pinned).isPresent()) {
            return List.of();
        }
        Map<String, String> config = has(pinned, ModelFolder.CONFIG)
                ? Map.of(ModelFolder.CONFIG, new ModelFolder(storage, folder(pinned)).text(ModelFolder.CONFIG))
                : Map.of();
        List<String> tokenizer = TokenizerFiles.required(config, file -> has(pinned, file));
        return Stream.concat(Stream.of(ModelFolder.CONFIG), tokenizer.stream()).toList();
    }

    private Optional<ModelFormat> format(HubId pinned) {
        return isAdapter(pinned) ? Optional.empty() : ModelFormat.of(new ModelFolder(storage, folder(pinned)));
    }

    /** Returns the names of the weight files, or of all files for a model in a {@link ModelFormat}. */
    private List<String> weights(HubId pinned) {
        Optional<ModelFormat> format = format(pinned);
        if (format.isPresent()) {
            return format.get().files(new ModelFolder(storage, folder(pinned)));
        }
        Path single = new Path(folder(pinned), isAdapter(pinned) ? WeightFiles.ADAPTER : WeightFiles.MODEL);
        try (WeightFiles files = WeightFiles.open(storage, single)) {
            return files.fileNames();
        }
    }

    private boolean isAdapter(HubId pinned) {
        return has(pinned, AdapterConfig.FILE);
    }

    private boolean has(HubId pinned, String file) {
        return Files.isRegularFile(environment.cache().snapshot(pinned).resolve(file));
    }

    private Optional<String> missing(HubId pinned, List<String> files) {
        return files.stream().filter(file -> !has(pinned, file)).findFirst();
    }

    private void require(HubId pinned, List<String> files) {
        missing(pinned, files).ifPresent(file -> {
            throw incomplete(pinned, file);
        });
    }

    private static RunException incomplete(HubId id, String file) {
        if (id.repository().toLowerCase(Locale.ROOT).endsWith("gguf")) {
            return RunException.input("Cannot read model %s: %s", id, ModelSource.unsupported("GGUF"));
        }
        return RunException.input(
                "Cannot read model %s: the Hugging Face Hub returned no %s (if the repository has another format, load"
                        + " it with transformers and write a folder with save_pretrained)",
                id, file);
    }
}
