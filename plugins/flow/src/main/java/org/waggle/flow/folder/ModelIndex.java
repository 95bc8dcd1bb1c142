package org.waggle.flow.folder;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.executor.model.ModelFolder;
import org.waggle.executor.text.tokenizer.TokenizerFiles;
import org.waggle.flow.network.PartReader;

/** A diffusers folder's {@code model_index.json}: which components it has, and where their files are. */
final class ModelIndex {
    static final String FILE = "model_index.json";
    static final String DDPM = "DDPMPipeline";
    static final String SD = "StableDiffusionPipeline";
    static final String SD3 = "StableDiffusion3Pipeline";
    static final String SCHEDULER = "scheduler";

    /** Pipeline components that are skipped, because sampling does not use them. */
    private static final List<String> IGNORED = List.of("safety_checker", "feature_extractor", "image_encoder");

    private final PartReader reader;
    private final ConfigNode index;
    private final String pipeline;
    private final SortedMap<String, String> classes = new TreeMap<>();

    /**
     * Reads {@code model_index.json}, and rejects unsupported pipelines and components with an error that names them.
     */
    ModelIndex(PartReader reader) {
        this.reader = reader;
        this.index = reader.config(FILE);
        this.pipeline = index.oneOf("_class_name", DDPM, "DDIMPipeline", SD, SD3);
        index.node().properties().stream()
                .filter(entry -> !entry.getKey().startsWith("_") && !IGNORED.contains(entry.getKey()))
                .filter(entry -> entry.getValue().path(1).isTextual())
                .forEach(entry -> classes.put(
                        entry.getKey(), entry.getValue().get(1).textValue().replaceFirst("Fast$", "")));
        if (has("text_encoder_3")) {
            throw index.unsupported(
                    "text_encoder_3",
                    "T5",
                    "none; load the pipeline with text_encoder_3=None and tokenizer_3=None, and save it");
        }
        classes.remove("tokenizer_3");
        classes.computeIfAbsent(SCHEDULER, name -> reader.config(config(name)).text("_class_name", "DDPMScheduler"));
        Map<String, String> supported = supported();
        classes.forEach((name, type) -> {
            if (!name.equals(SCHEDULER) && !type.equals(supported.get(name))) {
                throw index.unsupported(name, type, supported.getOrDefault(name, "none"));
            }
        });
        supported.keySet().stream()
                .filter(name -> !has(name) && !name.equals("vae"))
                .sorted()
                .findFirst()
                .ifPresent(name -> {
                    throw index.invalid(name, "a component of this pipeline");
                });
    }

    private Map<String, String> supported() {
        String tokenizer = "CLIPTokenizer";
        String projected = "CLIPTextModelWithProjection";
        return switch (pipeline) {
            case SD ->
                Map.of(
                        "unet",
                        "UNet2DConditionModel",
                        "vae",
                        "AutoencoderKL",
                        "text_encoder",
                        "CLIPTextModel",
                        "tokenizer",
                        tokenizer);
            case SD3 ->
                Map.of(
                        "transformer",
                        "SD3Transformer2DModel",
                        "vae",
                        "AutoencoderKL",
                        "text_encoder",
                        projected,
                        "text_encoder_2",
                        projected,
                        "tokenizer",
                        tokenizer,
                        "tokenizer_2",
                        tokenizer);
            default -> Map.of("unet", "UNet2DModel");
        };
    }

    String pipeline() {
        return pipeline;
    }

    boolean has(String component) {
        return classes.containsKey(component);
    }

    /** Returns the class name of a component for which {@link #has} is true. */
    String type(String component) {
        return Objects.requireNonNull(classes.get(component), component);
    }

    /** Returns the path of a component's configuration in diffusers' standard folder layout. */
    static String config(String component) {
        return component + (component.equals(SCHEDULER) ? "/scheduler_config.json" : "/config.json");
    }

    /** Returns the path of a component's weights in diffusers' standard folder layout. */
    static String weights(String component) {
        return component
                + (component.startsWith("text_encoder")
                        ? "/model.safetensors"
                        : "/diffusion_pytorch_model.safetensors");
    }

    /**
     * Maps a path in diffusers' standard folder layout to the actual path in this folder. Early DDPM folders have no
     * subfolders.
     */
    String stored(String file) {
        boolean isFlat = classes.size() == 2
                && !reader.folder().has(config("unet"))
                && reader.folder().has(ModelFolder.CONFIG);
        return isFlat ? file.substring(file.indexOf('/') + 1) : file;
    }

    /**
     * Returns the paths of the components' configurations and tokenizer files, in diffusers' standard folder layout.
     */
    List<String> smallFiles() {
        return classes.keySet().stream()
                .flatMap(name -> name.startsWith("tokenizer")
                        ? TokenizerFiles.NAMES.stream()
                                .map(file -> name + "/" + file)
                                .filter(reader.folder()::has)
                        : Stream.of(config(name)))
                .toList();
    }

    /** Returns the components that have a {@link #config}: the networks and the scheduler. */
    List<String> configured() {
        return classes.keySet().stream()
                .filter(name -> !name.startsWith("tokenizer"))
                .toList();
    }

    /** Returns the components that have weights. */
    List<String> networks() {
        return configured().stream().filter(name -> !name.equals(SCHEDULER)).toList();
    }

    /** Returns whether the index names a safety checker, whose files may still be absent. */
    boolean namesSafetyChecker() {
        return index.node().path("safety_checker").path(1).isTextual();
    }

    /**
     * Returns the {@code model_index.json} for a checkpoint or an export.
     *
     * @param scheduler the scheduler's class
     * @param files the paths of the small files that are written; an ignored component without one is set to null
     */
    String written(String scheduler, Set<String> files) {
        ObjectNode copy = index.node().deepCopy();
        Stream.concat(IGNORED.stream(), Stream.of("tokenizer_3"))
                .filter(name -> copy.has(name) && files.stream().noneMatch(file -> file.startsWith(name + "/")))
                .forEach(name -> copy.putArray(name).addNull().addNull());
        copy.putArray(SCHEDULER).add("diffusers").add(scheduler);
        return copy.toPrettyString() + "\n";
    }
}
