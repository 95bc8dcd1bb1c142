package org.waggle.executor.engine.network;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.waggle.common.architecture.ImageInput;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Seed;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.EmbeddedImage;
import org.waggle.executor.engine.ImageIds;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenBatch.Family;
import org.waggle.executor.engine.config.ModelConfig;

/**
 * Small decoders that read images, and images of random rows for one of them.
 *
 * @param wide 2 × 3 tokens
 * @param tall 4 × 2 tokens, whose first id collides with that of {@code wide}
 * @param large 10 × 15 tokens, more than a span of an append or a block of queries
 */
public record ImageExamples(EmbeddedImage wide, EmbeddedImage tall, EmbeddedImage large) {
    /** Multimodal RoPE and DeepStack. */
    public static final TextShape QWEN3_VL = read("qwen3_vl", "'rope_parameters': {'mrope_section': [2, 1, 1]}");

    /** Bidirectional attention, in a layer with a sliding window and one without. */
    public static final TextShape GEMMA3 =
            read("gemma3", "'sliding_window': 7, 'sliding_window_pattern': 2, 'query_pre_attn_scalar': 8");

    /** Multimodal RoPE after a recurrent layer. */
    public static final TextShape QWEN35 = read("qwen3_5", """
            'full_attention_interval': 2, 'partial_rotary_factor': 1.0, 'rms_norm_eps': 1e-3, 'linear_num_key_heads': 2,
            'linear_key_head_dim': 16, 'linear_num_value_heads': 4, 'linear_value_head_dim': 8
            """);

    public static List<Named<TextShape>> shapes() {
        return List.of(Named.of("qwen3_vl", QWEN3_VL), Named.of("gemma3", GEMMA3), Named.of("qwen3_5", QWEN35));
    }

    public static ImageExamples of(TextShape shape) {
        EmbeddedImage wide = image(shape, "wide", 2, 3);
        EmbeddedImage tall = image(shape, "tall", 4, 2);
        tall.ids()[0] = wide.ids()[0];
        return new ImageExamples(wide, tall, image(shape, "large", 10, 15));
    }

    /** Opens a decoder with random weights, which is shown these images for as long as it is open. */
    public Policy open(TextShape shape, Activations activations) {
        Policy policy = shape.open(
                new ComputeSettings(OptionalInt.empty(), 1, 1, 7, activations, Precision.FLOAT32),
                TestPolicies.source(Networks.values(shape.layout().parameters())));
        policy.show(all());
        return policy;
    }

    public List<EmbeddedImage> all() {
        return List.of(wide, tall, large);
    }

    /** Returns one question about two images, and a shared prompt of several with one more in a completion. */
    public TokenBatch batch() {
        return TokenBatch.of(List.of(
                new Family(join(text(3), wide.ids(), text(2)), List.of(text(5))),
                new Family(join(text(3), tall.ids(), text(2)), List.of(text(5), text(3))),
                new Family(
                        join(wide.ids(), wide.ids(), text(1), large.ids(), text(2)),
                        List.of(text(4), join(text(2), tall.ids(), text(3))))));
    }

    /** Returns some ids of text, none of which is 0. */
    public static int[] text(int tokens) {
        return IntStream.range(0, tokens).map(i -> 1 + (7 * i + tokens) % 36).toArray();
    }

    public static int[] join(int[]... parts) {
        return Stream.of(parts).flatMapToInt(IntStream::of).toArray();
    }

    private static EmbeddedImage image(TextShape shape, String name, int height, int width) {
        ImageInput input = Objects.requireNonNull(shape.network().images());
        float[][] rows = new float[height * width][shape.hidden() * (1 + input.deepLayers())];
        for (int row = 0; row < rows.length; row++) {
            for (int i = 0; i < rows[row].length; i++) {
                rows[row][i] = (float) new Seed(3).at(name).at(row).at(i).normal();
            }
        }
        int[] ids = ImageIds.of(name.getBytes(StandardCharsets.UTF_8), "", rows.length);
        return new EmbeddedImage(ids, rows, input.hasGrid() ? width : 0);
    }

    private static TextShape read(String type, String keys) {
        String config = """
                {'model_type': '%s', 'vision_config': {'deepstack_visual_indexes': [0, 1]}, 'text_config': {
                 'vocab_size': 37, 'hidden_size': 32, 'intermediate_size': 48, 'head_dim': 8, 'num_hidden_layers': 2,
                 'num_attention_heads': 4, 'num_key_value_heads': 2, 'rope_theta': 50, %s}}
                """;
        return ModelConfig.read(config.formatted(type, keys).replace('\'', '"'), "config.json");
    }
}
