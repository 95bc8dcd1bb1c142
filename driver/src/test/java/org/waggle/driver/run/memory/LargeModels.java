package org.waggle.driver.run.memory;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.spark.SparkConf;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.BegunRun;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.storage.Storage;
import org.waggle.driver.run.memory.estimate.RunMemory;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.spark.ConfiguredCluster;
import org.waggle.driver.spark.GpuSize;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.executor.BuiltinPlugin;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.config.ModelConfig;
import org.waggle.executor.engine.runtime.CpuArithmetic;

/** Recipes for models of published sizes. Their weights are sparse files, which take no disk space. */
public record LargeModels(Path root) {
    public static final String LORA = "models.policy.adapter=lora";
    static final String NF4 = "models.policy.quantization=nf4";
    static final String VLLM = "rollouts={type: vllm, urls: ['http://unused.invalid']}";
    public static final Storage STORAGE = new Storage(new Configuration());

    private static final ComponentRegistry REGISTRY = ComponentRegistry.of(new BuiltinPlugin(), new PhasePlugin());
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Returns local mode with a GPU of so many GiB; with 0, the CPU. */
    public static SparkConf local(int gibibytes) {
        SparkConf conf = new SparkConf(false).setMaster("local[8]");
        return gibibytes == 0 ? conf.set(TaskGpus.GPU_SETTING, "none") : conf.set(GpuSize.SETTING, gibibytes + "g");
    }

    /** Returns local mode with several GPUs. */
    static SparkConf local(int gpus, int gibibytes) {
        return local(gibibytes)
                .set(
                        TaskGpus.GPU_SETTING,
                        IntStream.range(0, gpus).mapToObj(String::valueOf).collect(Collectors.joining(",")));
    }

    public static SparkConf cluster(int executors) {
        return new SparkConf(false)
                .setMaster("yarn")
                .set(TaskGpus.AMOUNT, "1")
                .set("spark.executor.instances", String.valueOf(executors));
    }

    /** Resolves GRPO on a dataset, with default settings. */
    public Recipe recipe(String shape, SparkConf conf, String... overrides) throws IOException {
        return recipe(shape, new RunResolutionContext(STORAGE, conf), overrides);
    }

    public Recipe recipe(String shape, RunResolutionContext context, String... overrides) throws IOException {
        return read(shape, new RecipeReader(REGISTRY, context), overrides);
    }

    /** Resolves the recipe again, to resume a run that began with another resolution of it. */
    public Recipe resumed(Recipe begun, String shape, SparkConf conf, String... overrides) throws IOException {
        BegunRun run =
                new BegunRun("begun", new RecipeWriter(REGISTRY).write(begun), Optional.empty(), false, note -> {});
        RecipeReader reader = new RecipeReader(REGISTRY, new RunResolutionContext(STORAGE, conf));
        return read(shape, reader.continuing(Optional.of(run)), overrides);
    }

    private Recipe read(String shape, RecipeReader reader, String... overrides) throws IOException {
        String yaml = """
                models: {policy: %s}
                task: {path: ../recipes/data/products.jsonl, columns: {prompt: question, answer: answer}}
                rewards: math
                """.formatted(folder(shape));
        return reader.read("large", yaml, List.of(overrides));
    }

    /** Plans for a CPU with the kernels and bfloat16 instructions, so that no test depends on this machine's. */
    public PlacedRun placed(String shape, SparkConf conf, String... overrides) throws IOException {
        Hardware here = Hardware.here(GpuSize.fromSettings(conf));
        Hardware hardware = new Hardware(
                here.heap(), here.machine(), here.gpu(), here.cores(), here.disk(), new CpuArithmetic(true, true));
        RunMemory run = RunMemory.of(recipe(shape, conf, overrides), STORAGE);
        return new PlacedRun(run, conf, ConfiguredCluster.of(conf).executors(), hardware);
    }

    PlacedRun placedRecipe(String yaml, SparkConf conf, String... overrides) {
        Recipe recipe = new RecipeReader(REGISTRY, new RunResolutionContext(STORAGE, conf))
                .read("large", yaml, List.of(overrides));
        return PlacedRun.fromSettings(RunMemory.of(recipe, STORAGE), conf);
    }

    public static boolean fits(PlacedRun run) {
        return run.need().gpuBytes(1) <= 0.9 * run.gpuBytes();
    }

    public Path folder(String shape) throws IOException {
        Path folder = root.resolve(shape);
        if (!Files.exists(folder)) {
            Files.createDirectory(folder);
            for (String file : List.of("tokenizer.json", "tokenizer_config.json", "chat_template.jinja")) {
                Files.copy(Path.of("src/test/resources/reward-models/base", file), folder.resolve(file));
            }
            String config = JSON.readTree(Files.readString(Path.of("../integration-tests/gpu/shapes.json")))
                    .get(shape)
                    .toString();
            Files.writeString(folder.resolve("config.json"), config);
            writeZeros(
                    folder.resolve("model.safetensors"),
                    ModelConfig.read(config, shape).layout());
        }
        return folder;
    }

    private static void writeZeros(Path file, ParameterLayout layout) throws IOException {
        Map<String, Object> tensors = new LinkedHashMap<>();
        for (Parameter weight : layout.parameters()) {
            List<Long> offsets = List.of(2 * weight.offset(), 2 * (weight.offset() + weight.size()));
            tensors.put(weight.name(), Map.of("dtype", "BF16", "shape", weight.shape(), "data_offsets", offsets));
        }
        String json = JSON.writeValueAsString(tensors);
        String header = json + " ".repeat(Math.floorMod(-json.length(), Long.BYTES));
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.writeLong(Long.reverseBytes(header.length()));
            out.writeBytes(header);
            out.setLength(out.length() + 2 * layout.size());
        }
    }
}
