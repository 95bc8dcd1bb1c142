package org.waggle.executor.prompt.image;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.RunException;
import org.waggle.executor.text.tokenizer.Tokenizer;
import org.waggle.executor.text.tokenizer.UntrustedJson;

/**
 * A model's {@link Vision}, if it has one. It is looked up on first use, and an unsupported processor is an error only
 * once there is an image, so that such a model still trains on text. Thread-safe.
 */
public final class ImageProcessor {
    /** Name of the file with the processor's settings, which may nest those of the image processor. */
    public static final String FILE = "processor_config.json";

    /** Name of the file with the image processor's settings, unless they are nested in {@link #FILE}. */
    public static final String IMAGE_FILE = "preprocessor_config.json";

    /** Key among a model's files, never saved, for the name of an adapter's tensor that the tower would need. */
    public static final String SKIPPED_TENSOR = "skipped tensor";

    /** The processor of a model that reads no images. */
    public static final ImageProcessor NONE = new ImageProcessor(Map.of());

    private final Map<String, String> files;
    private @Nullable Lookup lookup;

    /** What the plugins make of the files: a result, a refusal or neither. */
    private record Lookup(Optional<Vision> vision, Optional<RunException> refusal) {}

    /** Creates the processor of a model with these small files, by name. */
    public ImageProcessor(Map<String, String> files) {
        this.files = files;
    }

    /** Whether a model's configuration has a vision tower, even one that no plugin supports. */
    public static boolean isDeclaredIn(Map<String, String> files) {
        return UntrustedJson.object(files, Tokenizer.MODEL_FILE).has("vision_config");
    }

    /**
     * Fails if a model's adapter changes its tower, which is never adapted.
     *
     * @param action what would go wrong, for the message
     */
    public static void requireOwnTower(Map<String, String> files, String action) {
        if (files.containsKey(SKIPPED_TENSOR)) {
            throw RunException.input(
                    "Cannot %s: its adapter changes modules outside the text model, as with %s, which would be lost"
                            + " (merge it into its base model with PEFT's merge_and_unload, and use that model)",
                    action, files.get(SKIPPED_TENSOR));
        }
    }

    /** Returns a model's files with the processor's settings of another model. */
    public static Map<String, String> replaced(Map<String, String> files, Map<String, String> other) {
        Map<String, String> all = new TreeMap<>(files);
        List.of(FILE, IMAGE_FILE).forEach(name -> all.compute(name, (same, own) -> other.get(name)));
        return all;
    }

    /** Whether a plugin knows how the model's family reads images. {@link #vision} may still refuse its settings. */
    public boolean isPresent() {
        return lookup().vision().isPresent() || lookup().refusal().isPresent();
    }

    /** Returns how the model reads images; empty if it reads none, or its settings are unsupported. */
    public Optional<Vision> supported() {
        return lookup().vision();
    }

    /**
     * Returns how the model reads images.
     *
     * @throws RunException if it reads none, or its tower or a setting of its processor is unsupported
     */
    public Vision vision() {
        lookup().refusal().ifPresent(refusal -> {
            throw new RunException(refusal.kind(), String.valueOf(refusal.getMessage()), refusal);
        });
        return supported()
                .orElseThrow(() -> RunException.input(
                        "Cannot show images to the model: %s (use a supported vision-language model, or remove the images)",
                        withoutImages()));
    }

    private String withoutImages() {
        String type = UntrustedJson.object(files, Tokenizer.MODEL_FILE)
                .path("model_type")
                .asText();
        if (isDeclaredIn(files)) {
            return "no installed plugin supports the vision tower of model_type " + type;
        }
        return type.isEmpty() ? "it reads only text" : "model_type %s reads only text".formatted(type);
    }

    private synchronized Lookup lookup() {
        if (lookup == null) {
            try {
                requireOwnTower(files, "show images to the model");
                lookup = new Lookup(isDeclaredIn(files) ? VisionPlugin.of(files) : Optional.empty(), Optional.empty());
            } catch (RunException e) {
                lookup = new Lookup(Optional.empty(), Optional.of(e));
            }
        }
        return lookup;
    }
}
