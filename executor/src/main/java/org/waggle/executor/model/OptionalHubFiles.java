package org.waggle.executor.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.executor.host.hub.HubDownloader;
import org.waggle.executor.host.hub.HubEnvironment;
import org.waggle.executor.host.hub.HubId;
import org.waggle.executor.model.storage.BaseFingerprint;
import org.waggle.executor.prompt.ChatTemplate;

/**
 * Completes a cached model's optional files. Without them the model still loads, but with different prompts or stop
 * tokens. The cache holds only files that were requested, so an absent file may still exist on the Hub.
 *
 * @param environment locates the cache and the client
 * @param pinned a model whose configuration, tokenizer and weights are cached
 */
record OptionalHubFiles(HubEnvironment environment, HubId pinned) {
    private static final Pattern GENERATING = Pattern.compile("CausalLM|LMHead|ConditionalGeneration");
    private static final String TOKENIZER_CONFIG = "tokenizer_config.json";
    private static final List<String> FILES = List.of(
            ChatTemplate.FILE,
            ChatTemplate.PROCESSOR_FILE,
            TOKENIZER_CONFIG,
            SavedSettings.PROMPTS_FILE,
            ModelFolder.GENERATION,
            "special_tokens_map.json",
            "added_tokens.json",
            BaseFingerprint.FILE,
            SavedSettings.COLUMNS_FILE,
            SavedSettings.LIMITS_FILE,
            SavedSettings.PRECISION_FILE,
            SavedSettings.QUANTIZATION_FILE,
            ExportEdits.FILE);

    /** The warnings by checked snapshot, so that the Hub is queried once although a run resolves a model many times. */
    private static final Map<Path, List<Warning>> CHECKED = new ConcurrentHashMap<>();

    /**
     * Downloads the model's metadata files, unless the cache is known to have all. If the download is not possible,
     * keeps a warning that names the files that may be missing.
     *
     * @throws RunException if a file that changes the model's outputs is known to be missing
     */
    void complete(List<String> metadata) {
        if (CHECKED.containsKey(snapshot())) {
            return;
        }
        boolean isComplete = listing().isPresent() && missing(metadata).isEmpty();
        CHECKED.put(
                snapshot(),
                isComplete || download(metadata) ? List.of() : gaps().stream().toList());
    }

    /** Returns the warnings that {@link #complete} has kept. */
    List<Warning> warnings() {
        return CHECKED.getOrDefault(snapshot(), List.of());
    }

    private Optional<Warning> gaps() {
        List<String> missing = missing(FILES).stream().filter(this::isUsed).toList();
        if (!missing.isEmpty()) {
            throw RunException.input(
                    "Cannot read model %s: its cached copy lacks %s, which cannot be downloaded now (with network access"
                            + " and without HF_HUB_OFFLINE, run: %s)",
                    pinned, String.join(", ", missing), command(missing));
        }
        // Every repository has this file, and only a download of all files fetches it.
        boolean isWhole = Files.exists(snapshot().resolve(".gitattributes"));
        List<String> files = listing().isPresent() || isWhole ? List.of() : doubtful();
        return files.isEmpty()
                ? Optional.empty()
                : Optional.of(WarningKind.INCOMPLETE_CACHED_MODEL.of(
                        "the cached copy of %s has no %s, and the Hub cannot be asked whether the model has a chat template or further stop tokens (run: %s)"
                                .formatted(pinned, String.join(" or ", files), command(files))));
    }

    /** A classifier needs no generation settings, so transformers does not download them. */
    private boolean isUsed(String file) {
        return !file.equals(ModelFolder.GENERATION)
                || GENERATING
                        .matcher(json(ModelFolder.CONFIG).path("architectures").toString())
                        .find();
    }

    private boolean download(List<String> metadata) {
        try {
            if (!environment.isOffline()) {
                new HubDownloader(environment).completeIfReachable(pinned, metadata);
            }
            return !environment.isOffline();
        } catch (RunException e) {
            if (e.kind() == FailureKind.STOPPED) {
                throw e;
            }
            return false;
        }
    }

    /**
     * Returns those of the files, and of the additional templates, that the Hub is known to have and the cache lacks.
     */
    private List<String> missing(List<String> files) {
        return listing().orElse(List.of()).stream()
                .filter(file -> files.contains(file) || file.startsWith(ChatTemplate.ADDITIONAL_FOLDER))
                .filter(file -> !Files.exists(snapshot().resolve(file)))
                .toList();
    }

    /**
     * Returns the files that this kind of model often has but the cache lacks, except files known not to exist on the
     * Hub.
     */
    private List<String> doubtful() {
        boolean hasTemplate = json(TOKENIZER_CONFIG).hasNonNull("chat_template");
        return Stream.of(ChatTemplate.FILE, ModelFolder.GENERATION)
                .filter(file -> file.equals(ChatTemplate.FILE) ? !hasTemplate : isUsed(file))
                .filter(file -> !Files.exists(snapshot().resolve(file))
                        && !environment.cache().isKnownAbsent(pinned, file))
                .toList();
    }

    /**
     * Parses a cached JSON file, or returns a missing node on failure. A damaged file is reported later, when the model
     * is read.
     */
    private JsonNode json(String file) {
        try {
            return Json.parse(Files.readAllBytes(snapshot().resolve(file)));
        } catch (IOException e) {
            return MissingNode.getInstance();
        }
    }

    private String command(List<String> files) {
        return "hf download %s %s --revision %s"
                .formatted(pinned.repository(), String.join(" ", files), pinned.revision());
    }

    private Optional<List<String>> listing() {
        return environment.cache().listing(pinned);
    }

    private Path snapshot() {
        return environment.cache().snapshot(pinned);
    }
}
