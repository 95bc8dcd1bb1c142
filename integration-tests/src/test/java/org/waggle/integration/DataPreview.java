package org.waggle.integration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.code.CodePlugin;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.WarningsRecipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.common.warning.Warning;
import org.waggle.driver.dataset.Datasets;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.train.phase.PhaseExamples;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.driver.train.phase.QueryChats;
import org.waggle.executor.BuiltinPlugin;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.Models;

/** Reads data and shows an example as check and train do, for a tiny chat model. JSON is written with single quotes. */
final class DataPreview implements Log {
    static final String CHATML = "{% for m in messages %}<|im_start|>{{ m.role }}:{{ m.content }}"
            + "{% for c in m.tool_calls or [] %}{{ c.function | tojson }}{% endfor %}<|im_end|>{% endfor %}"
            + "{% if add_generation_prompt %}<|im_start|>assistant:{% endif %}";
    static final String GRPO = "{type: grpo, sampler: {settings: {max-tokens: 4}}}";

    private static final ComponentRegistry REGISTRY =
            ComponentRegistry.of(new BuiltinPlugin(), new PhasePlugin(), new CodePlugin());

    private final JavaSparkContext spark =
            JavaSparkContext.fromSparkContext(SharedSpark.session().sparkContext());
    private final List<String> lines = new ArrayList<>();
    private final List<Warning> warnings = new ArrayList<>();
    private final Path folder;
    private final Path model;
    private List<Model> opened = List.of();
    private Optional<Task> read = Optional.empty();

    DataPreview(Path folder) throws IOException {
        this.folder = folder;
        model = Files.createDirectory(folder.resolve("model"));
        try (Stream<Path> files = Files.list(Path.of("../executor/src/test/resources/golden/models/qwen3"))) {
            for (Path file : files.toList()) {
                Files.copy(file, model.resolve(file.getFileName()));
            }
        }
        Files.writeString(model.resolve("chat_template.jinja"), CHATML);
        endAt("<|im_end|>");
    }

    void endAt(String token) throws IOException {
        Files.writeString(model.resolve("tokenizer_config.json"), "{\"eos_token\": \"%s\"}".formatted(token));
        Files.writeString(model.resolve("generation_config.json"), "{}");
    }

    String file(String name, String... lines) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        Path file =
                Files.writeString(folder.resolve(name), String.join("\n", lines).replace('\'', '"'));
        return "{path: '%s', held-out: 0}".formatted(file);
    }

    String shown(String task, String phase, String... overrides) throws IOException {
        Storage storage = new Storage(spark.hadoopConfiguration());
        String yaml = "{models: {policy: '%s'}, task: %s, rewards: {r: finished}, evaluators: {}, phases: [%s]}"
                .formatted(model, task, phase);
        Recipe recipe = new RecipeReader(REGISTRY, new RunResolutionContext(storage, spark.getConf()))
                .read("test.yaml", yaml, List.of(overrides));
        opened = Models.ofNodes(recipe, storage);
        lines.clear();
        warnings.clear();
        String snapshot = Files.createTempDirectory(folder, "snapshot").toString();
        Recipe read = Datasets.opened(spark, recipe, opened.get(0).spec(), storage.qualified(snapshot), this);
        this.read = Optional.of(read.task());
        QueryChats.warnings(read).forEach(this::warn);
        PhaseExamples.of(read, read.phases().get(0), opened.get(0).spec(), read.task(), Optional.empty())
                .orElseThrow()
                .show(this);
        return String.join("\n", lines);
    }

    /** Copies a JSONL file to a Parquet file, and returns its task. */
    String asParquet(String jsonl, String name) throws IOException {
        Path parts = Files.createTempDirectory(folder, "parts").resolve("rows");
        SharedSpark.session()
                .read()
                .json(folder.resolve(jsonl).toString())
                .coalesce(1)
                .write()
                .parquet(parts.toString());
        Files.createDirectories(folder.resolve(name).getParent());
        try (Stream<Path> files = Files.list(parts)) {
            Files.move(
                    files.filter(file -> file.toString().endsWith(".parquet"))
                            .findFirst()
                            .orElseThrow(),
                    folder.resolve(name));
        }
        return "{path: '%s', held-out: 0}".formatted(folder.resolve(name));
    }

    /** Returns the warnings of the last call of {@link #shown}. */
    List<Warning> warnings() {
        return List.copyOf(warnings);
    }

    /** Returns the lines of those warnings that stop a new run. */
    List<String> refusals() {
        WarningsRecipe usual = new WarningsRecipe(false, List.of());
        return warnings.stream()
                .filter(warning -> usual.forbids(warning.name()))
                .map(Warning::line)
                .toList();
    }

    Path model() {
        return model;
    }

    Task task() {
        return read.orElseThrow();
    }

    List<Model> opened() {
        return opened;
    }

    @Override
    public void accept(String line) {
        lines.add(line);
    }

    @Override
    public void warn(Warning warning) {
        warnings.add(warning);
        accept(warning.line());
    }
}
