package org.waggle.executor.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.common.warning.ModelWarning;
import org.waggle.common.warning.Warning;
import org.waggle.executor.hub.HubDownloader;
import org.waggle.executor.hub.HubEnvironment;
import org.waggle.executor.hub.HubId;
import org.waggle.executor.model.storage.BaseFingerprint;
import org.waggle.executor.model.storage.MultimodalNames;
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
    private static final List<String> PROMPT_FILES =
            List.of(ChatTemplate.FILE, ChatTemplate.PROCESSOR_FILE, TOKENIZER_CONFIG, SavedSettings.PROMPTS_FILE);
    private static final List<String> OTHER_FILES = List.of(
            ModelFolder.GENERATION,
            "special_tokens_map.json",
            "added_tokens.json",
            BaseFingerprint.FILE,
            SavedSettings.COLUMNS_FILE,
            SavedSettings.LIMITS_FILE,
            SavedSettings.PRECISION_FILE,
            SavedSettings.QUANTIZATION_FILE);

    /** The warnings by checked snapshot, so that the Hub is queried once although a run resolves a model many times. */
    private static final Map<Path, List<Warning>> CHECKED = new ConcurrentHashMap<>();

    /**
     * Downloads the model's metadata files if the cache may lack any. If the download is not possible, keeps a warning
     * that names the missing files.
     *
     * @throws RunException if a file that decides the prompt format is known to be missing
     */
    void complete(List<String> metadata) {
        if (CHECKED.containsKey(snapshot())) {
            return;
        }
        List<String> doubtful = listing().isEmpty() ? doubtful() : List.of();
        List<Warning> warnings = new ArrayList<>();
        if (!doubtful.isEmpty() || !missing().isEmpty() || lacksProcessor()) {
            boolean downloaded = download(metadata);
            report(missing()).ifPresent(warnings::add);
            if (!doubtful.isEmpty() && !downloaded) {
                warnings.add(ModelWarning.INCOMPLETE_CACHED_MODEL.of(
                        "the cached copy of %s has no %s, and the Hub cannot be asked whether the model has a chat template or further stop tokens (run: %s)"
                                .formatted(pinned, String.join(" or ", doubtful), command(doubtful))));
            }
        }
        CHECKED.put(snapshot(), List.copyOf(warnings));
    }

    /** Returns the warnings that {@link #complete} has kept. */
    List<Warning> warnings() {
        return CHECKED.getOrDefault(snapshot(), List.of());
    }

    /** Records that this process has asked the Hub for all files. */
    void markComplete() {
        CHECKED.put(snapshot(), List.of());
    }

    private Optional<Warning> report(List<String> missing) {
        if (missing.stream().anyMatch(PROMPT_FILES::contains)) {
            throw RunException.input(
                    "Cannot read model %s: its cached copy lacks %s, which cannot be downloaded now (with network access"
                            + " and without HF_HUB_OFFLINE, run: %s)",
                    pinned, String.join(", ", missing), command(missing));
        }
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of(ModelWarning.INCOMPLETE_CACHED_MODEL.of("the cached copy of %s lacks %s (run: %s)"
                        .formatted(pinned, String.join(", ", missing), command(missing))));
    }

    private boolean download(List<String> metadata) {
        try {
            if (!environment.isOffline()) {
                new HubDownloader(environment).download(pinned, metadata);
            }
            return !environment.isOffline();
        } catch (RunException e) {
            if (e.kind() == FailureKind.STOPPED) {
                throw e;
            }
            return false;
        }
    }

    /** Text needs no processor, so its absence is reported only at the first image. */
    private boolean lacksProcessor() {
        return json(ModelFolder.CONFIG).has("vision_config")
                && MultimodalNames.PROCESSOR_FILES.stream()
                        .noneMatch(file -> Files.exists(snapshot().resolve(file)));
    }

    private List<String> missing() {
        return listing().orElse(List.of()).stream()
                .filter(file -> PROMPT_FILES.contains(file)
                        || OTHER_FILES.contains(file)
                        || file.startsWith(ChatTemplate.ADDITIONAL_FOLDER))
                .filter(file -> !Files.exists(snapshot().resolve(file)))
                .toList();
    }

    /**
     * Returns the files that this kind of model often has but the cache lacks, except files known not to exist on the
     * Hub.
     */
    private List<String> doubtful() {
        boolean hasTemplate = json(TOKENIZER_CONFIG).hasNonNull("chat_template");
        boolean generates = GENERATING
                .matcher(json(ModelFolder.CONFIG).path("architectures").toString())
                .find();
        return Stream.of(ChatTemplate.FILE, ModelFolder.GENERATION)
                .filter(file -> file.equals(ChatTemplate.FILE) ? !hasTemplate : generates)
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
