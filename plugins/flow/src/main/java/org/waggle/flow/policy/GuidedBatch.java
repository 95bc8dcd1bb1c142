package org.waggle.flow.policy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.loaded.TensorRows;
import org.waggle.flow.denoise.DenoiserInput;
import org.waggle.flow.schedule.Vectors;

/**
 * Lays out denoiser inputs as batch rows for classifier-free guidance. A guided input has a second row for the negative
 * prompt, and its prediction is negative + scale × (prompt - negative).
 */
final class GuidedBatch {
    private final List<DenoiserInput> queries;
    private final List<TensorRows> inputs = new ArrayList<>();
    private final double scale;

    /** The row with each query's negative prompt; -1 without guidance. */
    private final int[] negatives;

    GuidedBatch(DiffusionShape shape, ComputeSettings settings, List<DenoiserInput> queries) {
        this.queries = queries;
        this.scale = shape.guidance();
        this.negatives = new int[queries.size()];
        TextConditioning text = shape.pipeline().text();
        int[] negative = shape.isGuided() ? text.tokens(shape.negativePrompt()) : new int[0];
        List<DenoiserInput> rows = new ArrayList<>(queries);
        for (int i = 0; i < negatives.length; i++) {
            DenoiserInput query = queries.get(i);
            negatives[i] = shape.isGuided() && query.isGuided() ? rows.size() : -1;
            if (negatives[i] >= 0) {
                rows.add(new DenoiserInput(negative, query.latent(), query.time(), false));
            }
        }
        inputs.add(shape.pipeline()
                .denoiser()
                .latent()
                .rows(rows.stream().map(DenoiserInput::latent).toArray(float[][]::new)));
        inputs.add(new TensorRows(
                rows.stream().map(row -> new float[] {(float) row.time()}).toArray(float[][]::new)));
        IntStream.range(0, text.encoders().size()).forEach(encoder -> {
            float[][] encoded = rows.stream()
                    .map(row -> text.encode(encoder, row.prompt(), settings))
                    .toArray(float[][]::new);
            inputs.add(new TensorRows(encoded, encoded[0].length));
        });
    }

    List<TensorRows> inputs() {
        return inputs;
    }

    /** Returns the predictions, given the network's output. */
    float[][] predictions(float[][] rows) {
        return combined(rows, scale, 1 - scale);
    }

    /** Returns the gradient of the network's output, given that of the predictions. */
    float[][] rowGradients(float[][] gradients) {
        float[][] rows = Arrays.copyOf(gradients, inputs.get(0).rows().length);
        for (int i = 0; i < negatives.length; i++) {
            float[] gradient = gradients[i];
            if (negatives[i] >= 0) {
                rows[i] = Vectors.of(gradient.length, j -> scale * gradient[j]);
                rows[negatives[i]] = Vectors.of(gradient.length, j -> (1 - scale) * gradient[j]);
            }
        }
        return rows;
    }

    /** Returns the gradient of each query's latent, given that of the network's first input. */
    float[][] latentGradients(float[][] rows) {
        return combined(rows, 1, 1);
    }

    private float[][] combined(float[][] rows, double ofPrompt, double ofNegative) {
        return IntStream.range(0, queries.size())
                .mapToObj(i ->
                        negatives[i] < 0 ? rows[i] : Vectors.sum(ofPrompt, rows[i], ofNegative, rows[negatives[i]]))
                .toArray(float[][]::new);
    }
}
