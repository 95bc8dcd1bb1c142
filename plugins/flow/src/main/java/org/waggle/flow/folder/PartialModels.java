package org.waggle.flow.folder;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.model.ModelFolder;
import org.waggle.executor.model.peft.AdapterConfig;

/**
 * Recognizes diffusion models that are not complete pipeline folders, such as single-file checkpoints and LoRAs, so
 * that an error can explain how to convert them.
 */
final class PartialModels {
    private static final String SINGLE_FILE = "%s a single-file checkpoint, not a diffusers folder (convert it with"
            + " diffusers: StableDiffusionPipeline.from_single_file(FILE).save_pretrained(FOLDER))";

    private static final String LORA = "%s a LoRA of a diffusion model, without its base model (merge it with"
            + " diffusers: pipe = DiffusionPipeline.from_pretrained(BASE); pipe.load_lora_weights(LORA);"
            + " pipe.fuse_lora(); pipe.unload_lora_weights(); pipe.save_pretrained(FOLDER))";

    /** The tensors of a LoRA from diffusers or from kohya's scripts. */
    private static final Pattern LORA_TENSOR = Pattern.compile(
            "lora_(unet|te\\d?)_.*|(unet|transformer|text_encoder(_2)?|(down|up)_blocks|mid_block)\\..*lora.*");

    private static final Pattern COMPONENT = Pattern.compile("\"_diffusers_version\"\\s*:");

    private PartialModels() {}

    /** Returns the kind of partial model at a path and how to convert it; empty if none is recognized. */
    static Optional<String> describe(ModelFolder path) {
        if (path.has(ModelIndex.FILE)
                || path.has(AdapterConfig.FILE)
                || path.storage().exists(new RunFolder(path.folder()).recipe())) {
            return Optional.empty();
        }
        if (path.has(ModelFolder.CONFIG)) {
            return COMPONENT.matcher(path.text(ModelFolder.CONFIG)).find()
                    ? Optional.of(
                            "it is one component of a diffusers pipeline (pass the pipeline's folder, which has %s)"
                                    .formatted(ModelIndex.FILE))
                    : Optional.empty();
        }
        if (path.has(ModelIndex.config("unet")) || path.has(ModelIndex.config("transformer"))) {
            return Optional.of("it has diffusers components, but no %s (copy that file from the base model)"
                    .formatted(ModelIndex.FILE));
        }
        // A file is listed as its own only entry.
        List<FileStatus> entries = path.storage().list(path.folder());
        return entries.stream()
                .filter(FileStatus::isFile)
                .map(FileStatus::getPath)
                .flatMap(file -> kind(path, file).map(kind -> kind.formatted(subject(path, file))).stream())
                .findFirst();
    }

    private static String subject(ModelFolder path, Path file) {
        return file.equals(path.folder()) ? "it is" : "its %s is".formatted(file.getName());
    }

    private static Optional<String> kind(ModelFolder path, Path file) {
        String name = file.getName().toLowerCase(Locale.ROOT);
        if (name.startsWith("pytorch_lora_weights.")) {
            return Optional.of(LORA);
        }
        if (!name.endsWith(".safetensors")) {
            return name.endsWith(".ckpt") ? Optional.of(SINGLE_FILE) : Optional.empty();
        }
        try (WeightFiles files = WeightFiles.open(path.storage(), file)) {
            Set<String> tensors = files.names();
            if (tensors.stream().anyMatch(LORA_TENSOR.asMatchPredicate())) {
                return Optional.of(LORA);
            }
            return Stream.of("model.diffusion_model.", "first_stage_model.", "cond_stage_model.")
                    .filter(prefix -> tensors.stream().anyMatch(tensor -> tensor.startsWith(prefix)))
                    .findFirst()
                    .map(any -> SINGLE_FILE);
        }
    }
}
