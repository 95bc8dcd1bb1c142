package org.waggle.driver.run.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.waggle.driver.run.memory.LargeModels.LORA;
import static org.waggle.driver.run.memory.LargeModels.NF4;
import static org.waggle.driver.run.memory.LargeModels.VLLM;
import static org.waggle.driver.run.memory.LargeModels.fits;
import static org.waggle.driver.run.memory.LargeModels.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.data.Records;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.Offload;
import org.waggle.common.recipe.RolloutsRecipe;

/** The manual's table of the models that fit. */
@Tag("slow")
class WhatFitsTest {
    private static final long GIB = 1L << 30;
    private final LargeModels models;

    WhatFitsTest(@TempDir Path root) {
        models = new LargeModels(root);
    }

    @Test
    void theManualSaysWhatThePlannerChooses() throws IOException {
        StringBuilder table = new StringBuilder();
        for (String model : List.of("Qwen3-0.6B", "Qwen2.5-7B", "Qwen3-8B", "Qwen2.5-32B", "Llama3-70B")) {
            table.append(row(model, "Full"));
            if (!model.equals("Qwen3-0.6B") && !model.equals("Qwen2.5-7B")) {
                table.append(row(model, "LoRA", LORA)).append(row(model, "QLoRA", LORA, NF4));
            }
        }
        Path manual = Path.of("../docs/deploy/gpu.md");
        if (Boolean.getBoolean("waggle.docs.write")) {
            String rows = "(?m)(^\\| [\\w.-]+ \\| (Full|LoRA|QLoRA) \\|.*\\n)+";
            Files.writeString(manual, Files.readString(manual).replaceFirst(rows, table.toString()));
        }

        assertThat(Files.readString(manual))
                .withFailMessage(
                        "docs/deploy/gpu.md must have these rows; -Dwaggle.docs.write=true writes them:%n%s", table)
                .contains(table);
    }

    private String row(String model, String training, String... settings) throws IOException {
        String shape = model.toLowerCase(Locale.ROOT);
        List<String> cells = new ArrayList<>(List.of(model, training));
        for (SparkConf machine : List.of(local(22), local(44), local(79), local(4, 22), local(8, 39), local(8, 79))) {
            PlacedRun run = models.placed(shape, machine, settings);
            cells.add(cell(fits(run) ? run : models.placed(shape, machine, with(settings, VLLM))));
        }
        cells.add(host(models.placed(shape, local(0), with(settings, "engine.gradient-checkpointing=true"))));
        return "| %s |\n".formatted(String.join(" | ", cells));
    }

    private static String[] with(String[] settings, String more) {
        return Stream.concat(Stream.of(settings), Stream.of(more)).toArray(String[]::new);
    }

    private static String cell(PlacedRun run) {
        EngineRecipe engine = run.recipe().engine();
        String span = engine.gpusPerLane() == 1 ? "" : engine.gpusPerLane() + " per lane, ";
        String cache = engine.kvCacheMib() == 0 ? "" : " in %d MiB".formatted(engine.kvCacheMib());
        String generation =
                run.recipe().rollouts() instanceof RolloutsRecipe.Vllm ? "vLLM" : engine.slots() + " slots" + cache;
        String tokens = engine.microBatchTokens() == 8192 ? "" : ", %d tokens".formatted(engine.microBatchTokens());
        String offload = engine.offload() == Offload.NONE
                ? ""
                : ", `%s`".formatted(Records.kebab(engine.offload().name()));
        return fits(run) ? "%s%s%s%s; %s".formatted(span, generation, tokens, offload, host(run)) : "No";
    }

    private static String host(PlacedRun run) {
        return "%.0f GiB"
                .formatted(Math.ceil((run.need().heapBytes(1) + run.need().offHeapBytes(1)) / GIB) + 1);
    }
}
