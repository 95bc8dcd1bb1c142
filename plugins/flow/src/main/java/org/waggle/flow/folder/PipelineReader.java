package org.waggle.flow.folder;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.recipe.AdapterRecipe;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.warning.Warning;
import org.waggle.executor.engine.loaded.ModuleDefinition;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.policy.InitialWeights;
import org.waggle.executor.model.policy.MediaShape.Frozen;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.text.tokenizer.Tokenizer;
import org.waggle.executor.text.tokenizer.TokenizerFiles;
import org.waggle.flow.network.ClipText;
import org.waggle.flow.network.DenoiserNetwork;
import org.waggle.flow.network.Part;
import org.waggle.flow.network.PartReader;
import org.waggle.flow.network.Sd3Transformer;
import org.waggle.flow.network.Unet;
import org.waggle.flow.network.Vae;
import org.waggle.flow.policy.DiffusionShape;
import org.waggle.flow.policy.OutputSpace;
import org.waggle.flow.policy.Pipeline;
import org.waggle.flow.policy.TextConditioning;
import org.waggle.flow.schedule.BetaScheduler;
import org.waggle.flow.schedule.FlowScheduler;
import org.waggle.flow.schedule.Scheduler;

/** Reads the components of a diffusers folder into a model. */
final class PipelineReader {
    private static final Pipeline.Defaults UNCONDITIONAL = new Pipeline.Defaults(50, 1);
    private static final Pipeline.Defaults SD = new Pipeline.Defaults(50, 7.5);
    private static final Pipeline.Defaults SD3 = new Pipeline.Defaults(28, 7);

    private final PartReader reader;
    private final ModelIndex index;
    private final ComponentConfigs configs;
    private final WeightVariants variants;
    private final Map<String, String> files = new TreeMap<>();
    private final Map<String, Frozen> frozen = new TreeMap<>();
    private final List<Warning> hints = new ArrayList<>();

    PipelineReader(PartReader reader) {
        this.reader = reader;
        this.index = new ModelIndex(reader);
        this.configs = new ComponentConfigs(reader, index);
        this.variants = new WeightVariants(reader.folder(), index);
    }

    Model model(String name) {
        index.smallFiles().stream()
                .filter(file -> reader.folder().has(index.stored(file)))
                .forEach(file -> files.put(file, reader.folder().text(index.stored(file))));
        files.putAll(configs.changed());
        SafetyChecker.of(reader, index).filter(any -> reader.random().isEmpty()).ifPresent(checker -> {
            files.putAll(checker.smallFiles());
            frozen.put(SafetyChecker.WEIGHTS, checker.weights());
        });
        files.put(ModelIndex.FILE, index.written(configs.scheduler(), files.keySet()));
        Pipeline pipeline = switch (index.pipeline()) {
            case ModelIndex.SD -> stableDiffusion();
            case ModelIndex.SD3 -> stableDiffusion3();
            default ->
                pipeline("unet", Unet.unconditional(config("unet")), TextConditioning.NONE, betas(), UNCONDITIONAL);
        };
        pipeline.scheduler().hint().ifPresent(hints::add);
        InitialWeights weights = read(
                        index.has("unet") ? "unet" : "transformer",
                        pipeline.denoiser().module())
                .weights();
        ModelSpec spec = new ModelSpec(
                name, new DiffusionShape(pipeline), files, new PromptRecipe.Plain(), new AdapterRecipe.None());
        return new Model(spec, weights, weights, hints);
    }

    private Pipeline stableDiffusion() {
        ClipText encoder = ClipText.of(config("text_encoder"), 0);
        DenoiserNetwork unet = Unet.conditional(config("unet"), encoder.width());
        return pipeline("unet", unet, text(List.of(encoder), TextualInversion.of(reader)), betas(), SD);
    }

    private Pipeline stableDiffusion3() {
        List<ClipText> encoders = Stream.of(config("text_encoder"), config("text_encoder_2"))
                .map(config -> ClipText.of(config, config.size("projection_dim", 512)))
                .toList();
        TextConditioning text = text(encoders, Map.of());
        DenoiserNetwork transformer = Sd3Transformer.of(config("transformer"), encoders, text.length());
        return pipeline("transformer", transformer, text, FlowScheduler.of(config(ModelIndex.SCHEDULER)), SD3);
    }

    private Pipeline pipeline(
            String component,
            DenoiserNetwork denoiser,
            TextConditioning text,
            Scheduler scheduler,
            Pipeline.Defaults usual) {
        OutputSpace space = OutputSpace.of(denoiser.latent());
        if (index.has("vae")) {
            Vae vae = Vae.of(config("vae"), denoiser.latent());
            space = new OutputSpace(denoiser.latent(), vae.image(), frozen("vae", vae.module()));
        }
        return new Pipeline(denoiser, scheduler, text, space, ModelIndex.weights(component), frozen, usual);
    }

    private Scheduler betas() {
        return BetaScheduler.of(config(ModelIndex.SCHEDULER), index.pipeline());
    }

    private TextConditioning text(List<ClipText> networks, Map<Integer, List<Integer>> inversions) {
        List<TextConditioning.Encoder> encoders = new ArrayList<>();
        for (ClipText network : networks) {
            String suffix = encoders.isEmpty() ? "" : "_2";
            encoders.add(new TextConditioning.Encoder(
                    frozen("text_encoder" + suffix, network.module()), tokenizer("tokenizer" + suffix + "/")));
        }
        ConfigNode settings = reader.config("tokenizer/" + Tokenizer.CONFIG_FILE);
        int length = settings.size("model_max_length");
        if (networks.stream().anyMatch(network -> network.positions() < length)) {
            throw settings.invalid("model_max_length", "at most the text encoders' max_position_embeddings");
        }
        return new TextConditioning(encoders, length, inversions);
    }

    private Map<String, String> tokenizer(String directory) {
        Map<String, String> own = new TreeMap<>();
        files.forEach((file, text) -> {
            if (file.startsWith(directory)) {
                own.put(file.substring(directory.length()), text);
            }
        });
        return TokenizerFiles.completed(own, new Path(reader.folder().folder(), directory));
    }

    private Part frozen(String component, ModuleDefinition module) {
        Part part = read(component, module);
        frozen.put(ModelIndex.weights(component), new Frozen(module.layout().parameters(), part.weights()));
        return part;
    }

    private Part read(String component, ModuleDefinition module) {
        if (reader.random().isPresent()) {
            // The file's name is part of the seed, which must not depend on the weights in the folder.
            return reader.read(index.stored(ModelIndex.weights(component)), module);
        }
        Part part = reader.read(variants.file(component), module);
        reader.unusedHint(variants.file(component), module).ifPresent(hints::add);
        return part;
    }

    private ConfigNode config(String component) {
        return configs.of(component);
    }
}
