package org.waggle.executor.engine.decoding;

import ai.djl.ndarray.types.DataType;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.spi.DecodingSession.Bias;
import org.waggle.common.spi.DecodingSession.Candidates;
import org.waggle.executor.engine.Padding;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchArguments;

/** Packs the arguments of guidance.py, and unpacks its results. Lists have an entry for each row of the logits. */
final class Guidance {
    private Guidance() {}

    /**
     * Appends the logit biases as three script arguments: {@code others}, each row's bias for unlisted tokens;
     * {@code named}, the listed (row, token) pairs; and {@code shifts}, the biases of those pairs.
     */
    static void addBiases(List<Bias> biases, TorchArguments arguments, PtNDManager scope) {
        float[] others = new float[biases.size()];
        FloatBuffer shifts = FloatBuffer.allocate(
                biases.stream().mapToInt(bias -> bias.tokens().length).sum());
        for (int row = 0; row < others.length; row++) {
            others[row] = biases.get(row).only() ? Float.NEGATIVE_INFINITY : 0;
            shifts.put(biases.get(row).shifts());
        }
        arguments
                .tensor(Tensors.floats(scope, others, others.length))
                .tensor(pairs(biases.stream().map(Bias::tokens).toList(), scope))
                .tensor(Tensors.floats(scope, shifts.array(), shifts.capacity()));
    }

    /** Appends the fields of {@code Rules} in guidance.py. */
    static void addRules(List<SlotRules.Row> rows, double penalty, TorchArguments arguments, PtNDManager scope) {
        arguments
                .tensor(pairs(rows.stream().map(SlotRules.Row::repeated).toList(), scope))
                .real(penalty)
                .tensor(pairs(rows.stream().map(SlotRules.Row::suppressed).toList(), scope));
    }

    /**
     * Returns each row's {@code top} most likely tokens, followed by the tokens that {@code named} lists for the row.
     */
    static List<Candidates> candidates(
            GeneratingPolicy policy,
            PtNDArray logits,
            int top,
            List<int[]> named,
            double temperature,
            PtNDManager scope) {
        int rows = named.size();
        PtNDArray pairs = pairs(named, scope);
        PtNDArray best = Tensors.empty(scope, DataType.FLOAT32, 2, rows, top);
        PtNDArray namedLogp =
                Tensors.empty(scope, DataType.FLOAT32, pairs.getShape().get(1));
        PtNDArray entropy = Tensors.empty(scope, DataType.FLOAT32, rows);
        try (TorchArguments arguments = new TorchArguments()) {
            arguments.tensor(logits).real(temperature).tensor(pairs);
            policy.decode("peek", arguments.tensor(best).tensor(namedLogp).tensor(entropy));
        }
        FloatBuffer ofBest = floats(best);
        FloatBuffer ofNamed = floats(namedLogp);
        FloatBuffer entropies = floats(entropy);
        List<Candidates> candidates = new ArrayList<>();
        for (int row = 0; row < rows; row++) {
            int[] tokens = IntStream.concat(
                            IntStream.range(row * top, (row + 1) * top).map(i -> (int) ofBest.get(i)),
                            IntStream.of(named.get(row)))
                    .toArray();
            float[] logp = new float[tokens.length];
            ofBest.get((rows + row) * top, logp, 0, top);
            ofNamed.get(logp, top, tokens.length - top);
            candidates.add(new Candidates(tokens, logp, entropies.get(row)));
        }
        return candidates;
    }

    /** Returns a view of a tensor's values, or an empty buffer for an empty tensor, which has no memory to view. */
    private static FloatBuffer floats(PtNDArray tensor) {
        return tensor.size() == 0 ? FloatBuffer.allocate(0) : Tensors.floats(tensor);
    }

    /** Returns [2, n]: the row and the id of each token. */
    private static PtNDArray pairs(List<int[]> tokens, PtNDManager scope) {
        int[] rows = IntStream.range(0, tokens.size())
                .flatMap(row -> IntStream.of(tokens.get(row)).map(any -> row))
                .toArray();
        int[] ids = tokens.stream().flatMapToInt(IntStream::of).toArray();
        return Tensors.longs(scope, Padding.pairs(rows, ids), 2, ids.length);
    }
}
