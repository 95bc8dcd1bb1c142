package org.waggle.flow.denoise;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.waggle.flow.network.Batching;

/**
 * Deduplicated denoiser inputs, so that the common prefix of several denoising paths is evaluated once.
 *
 * @param distinct the inputs, in the order of their first occurrence
 * @param indices each original input's index in {@code distinct}
 */
public record DistinctInputs(List<DenoiserInput> distinct, int[] indices) {
    /** Removes the repetitions. */
    public static DistinctInputs of(List<DenoiserInput> queries) {
        Map<Object, Integer> seen = new HashMap<>();
        List<DenoiserInput> distinct = new ArrayList<>();
        int[] indices = new int[queries.size()];
        for (int i = 0; i < indices.length; i++) {
            indices[i] = seen.computeIfAbsent(queries.get(i).key(), key -> distinct.size());
            if (indices[i] == distinct.size()) {
                distinct.add(queries.get(i));
            }
        }
        return new DistinctInputs(distinct, indices);
    }

    /** Returns the predictions for the distinct queries, computed in batches of at most {@code batchSize}. */
    public float[][] predict(Denoiser denoiser, int batchSize) {
        return Batching.map(distinct, batchSize, denoiser::predict);
    }
}
