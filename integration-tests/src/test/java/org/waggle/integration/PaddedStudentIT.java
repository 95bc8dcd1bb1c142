package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.waggle.integration.VllmRuns.MODEL;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Distills a model into a copy that has each embedding twice. Half of the copy's probability is on rows that the
 * teacher lacks, and without those the two are equal.
 */
@Tag("slow")
@ExtendWith(SharedSpark.class)
class PaddedStudentIT {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int ROWS = 408;
    private static final int HIDDEN = 64;
    private static final String RECIPE = """
            models: {policy: '%s'}
            task: addition
            evaluators: {}
            engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, shards: 1, precision: float32}
            phases:
              - {type: distillation, steps: 1, problems: 4, reference: {type: model, model: '%s'},
                 sampler: {settings: {max-tokens: 8}}}
            """;

    @TempDir
    private Path folder;

    @Test
    void theStudentSamplesAndScoresAsIfItHadNoPadding() throws IOException {
        RunFiles plain = trained("plain", MODEL);
        RunFiles padded = trained("padded", padded());

        assertThat(tokens(padded)).containsExactlyInAnyOrderElementsOf(tokens(plain));
        for (String column : List.of("logp_sampled", "logp_policy")) {
            assertThat(VllmRuns.values(padded, column)).containsExactly(VllmRuns.values(plain, column), within(1e-5));
        }
    }

    @Test
    void serversSampleNoPaddingEither() throws IOException {
        Path student = padded();
        try (MockVllm server = new MockVllm(student)) {
            assertThat(tokens(trained("served", student, VllmRuns.on(server))))
                    .hasSizeGreaterThan(20)
                    .allMatch(token -> token < ROWS);
        }
    }

    private RunFiles trained(String name, Path student, String... options) throws IOException {
        Path recipe = Files.writeString(folder.resolve(name + ".yaml"), RECIPE.formatted(student, MODEL));
        return new VllmRuns(folder, recipe.toString()).trained(name, options);
    }

    private static List<Integer> tokens(RunFiles run) {
        return VllmRuns.rollouts(run).select("completion_tokens").collectAsList().stream()
                .flatMap(row -> row.<Integer>getList(0).stream())
                .toList();
    }

    private Path padded() throws IOException {
        Path copy = Files.createDirectory(folder.resolve("student"));
        for (String name :
                List.of("chat_template.jinja", "generation_config.json", "tokenizer.json", "tokenizer_config.json")) {
            Files.copy(MODEL.resolve(name), copy.resolve(name));
        }
        ObjectNode config =
                (ObjectNode) JSON.readTree(MODEL.resolve("config.json").toFile());
        JSON.writeValue(copy.resolve("config.json").toFile(), config.put("vocab_size", 2 * ROWS));
        Files.write(copy.resolve("model.safetensors"), doubled(Files.readAllBytes(MODEL.resolve("model.safetensors"))));
        return copy;
    }

    /** Repeats the embeddings, which are the first tensor of the safetensors file. */
    private static byte[] doubled(byte[] file) throws IOException {
        int start = Long.BYTES
                + ByteBuffer.wrap(file).order(ByteOrder.LITTLE_ENDIAN).getInt();
        int bytes = ROWS * HIDDEN * Float.BYTES;
        ObjectNode header = (ObjectNode) JSON.readTree(file, Long.BYTES, start - Long.BYTES);
        header.findParents("data_offsets").forEach(tensor -> {
            int from = tensor.at("/data_offsets/0").intValue();
            int to = tensor.at("/data_offsets/1").intValue();
            ((ObjectNode) tensor)
                    .putArray("data_offsets")
                    .add(from == 0 ? 0 : from + bytes)
                    .add(to + bytes);
        });
        ((ObjectNode) header.path("model.embed_tokens.weight"))
                .putArray("shape")
                .add(2 * ROWS)
                .add(HIDDEN);
        byte[] text = JSON.writeValueAsBytes(header);
        return ByteBuffer.allocate(Long.BYTES + text.length + bytes + file.length - start)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(text.length)
                .put(text)
                .put(file, start, bytes)
                .put(file, start, file.length - start)
                .array();
    }
}
