package org.waggle.flow.folder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.hadoop.conf.Configuration;
import org.waggle.common.data.Seed;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.storage.Storage;
import org.waggle.common.weights.FloatBytes;
import org.waggle.common.weights.WeightFilesWriter;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.ModelFolder;
import org.waggle.executor.model.ModelSource;
import org.waggle.executor.model.export.FrozenFiles;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.storage.StoredWeights;

/** A Stable Diffusion folder with up-to-date configurations, for tests to edit. */
record TinyPipeline(Path root) {
    static final Storage STORAGE = new Storage(new Configuration());
    static final String SCHEDULER = "scheduler/scheduler_config.json";

    static TinyPipeline create(Path root) throws IOException {
        TinyPipeline pipeline = new TinyPipeline(root);
        pipeline.writeConfigs();
        pipeline.scheduler("DDIMScheduler", "'clip_sample': false, 'steps_offset': 1");
        ModelSpec spec = new DiffusersFormat()
                .open(pipeline.folder(), "model", Optional.of(new Seed(0)))
                .spec();
        FrozenFiles.write(spec, STORAGE, pipeline.folder().folder(), "");
        pipeline.weights(spec.weightsFile(), spec.trained());
        return pipeline;
    }

    private void writeConfigs() throws IOException {
        write("unet/config.json", """
            {'_diffusers_version': '0.9.0', 'sample_size': 8, 'block_out_channels': [4], 'layers_per_block': 1,
             'norm_num_groups': 2, 'attention_head_dim': 1, 'cross_attention_dim': 4,
             'down_block_types': ['DownBlock2D'], 'up_block_types': ['UpBlock2D']}""");
        write("vae/config.json", "{'block_out_channels': [4], 'norm_num_groups': 2}");
        write("text_encoder/config.json", """
            {'hidden_size': 4, 'intermediate_size': 4, 'num_hidden_layers': 1, 'num_attention_heads': 1,
             'vocab_size': 2, 'torch_dtype': 'float16'}""");
        write("tokenizer/tokenizer_config.json", "{'tokenizer_class': 'CLIPTokenizer', 'model_max_length': 4}");
        write("tokenizer/vocab.json", "{'<|startoftext|>': 0, '<|endoftext|>': 1}");
        write("tokenizer/merges.txt", "#version: 0.2\n");
    }

    /** Sets the scheduler's class, and the members of its configuration. */
    void scheduler(String name, String members) throws IOException {
        write("model_index.json", """
            {'_class_name': 'StableDiffusionPipeline', 'scheduler': ['diffusers', '%s'],
             'unet': ['diffusers', 'UNet2DConditionModel'], 'vae': ['diffusers', 'AutoencoderKL'],
             'text_encoder': ['transformers', 'CLIPTextModel'], 'tokenizer': ['transformers', 'CLIPTokenizer']}""".formatted(name));
        write(SCHEDULER, "{'_class_name': '%s', %s}".formatted(name, members));
    }

    /** Writes a file, with double quotes for single ones. */
    void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text.replace('\'', '"'));
    }

    /** Writes a safetensors file of zeros. */
    void weights(String file, List<Parameter> parameters) {
        try (WeightFilesWriter writer = WeightFilesWriter.create(
                STORAGE,
                folder().folder(),
                file,
                StoredWeights.tensors(parameters),
                WeightFilesWriter.LARGEST_FILE_BYTES)) {
            parameters.forEach(parameter -> writer.write(FloatBytes.of(new float[(int) parameter.size()])));
            writer.finish();
        }
    }

    void move(String from, String to) throws IOException {
        Files.move(root.resolve(from), root.resolve(to));
    }

    ModelFolder folder() {
        return new ModelFolder(STORAGE, STORAGE.qualified(root.toString()));
    }

    Model open() {
        return ModelSource.resolve(STORAGE, root.toString()).folder().model("model", new PromptRecipe.Plain());
    }
}
