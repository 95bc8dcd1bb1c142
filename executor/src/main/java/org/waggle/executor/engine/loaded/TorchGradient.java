package org.waggle.executor.engine.loaded;

import ai.djl.ndarray.NDList;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.executor.engine.DeviceValues;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenDerivatives;
import org.waggle.executor.engine.TokenLoss;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.engine.VectorDivision;
import org.waggle.executor.engine.loaded.LoadedPart.Inputs;
import org.waggle.executor.engine.runtime.Tensors;

/**
 * Accumulates the gradients of a {@link TorchPolicy}. A batch goes forward through the policy's parts, and then back.
 * Each part adds the batches' gradients in their turns, so the sum does not depend on the division or on timing.
 */
final class TorchGradient implements GradientAccumulator {
    private final TorchPolicy policy;
    private final List<LoadedPart> parts;
    private final GradientSum sum;
    private final List<NDList> gradients = new ArrayList<>();

    /** Creates an accumulator with a zero gradient. */
    TorchGradient(TorchPolicy policy, List<LoadedPart> parts) {
        this.policy = policy;
        this.parts = parts;
        this.sum = new GradientSum(
                parts.stream().map(part -> part.tensors().settings()).toList(),
                division(parts.stream().map(LoadedPart::tensors).toList()));
        parts.forEach(part -> gradients.add(part.model().gradients(sum.values(gradients.size()), sum.manager())));
    }

    /** A model that was opened for inference has no vector of weights, but its gradient can be taken too. */
    private static VectorDivision division(List<PolicyTensors> parts) {
        return parts.get(0).adapter() == null
                ? VectorDivision.of(parts.stream().map(PolicyTensors::layout).toList())
                : new VectorDivision(parts.stream()
                        .map(part ->
                                Objects.requireNonNull(part.adapter()).layout().ranges())
                        .toList());
    }

    @Override
    public Policy policy() {
        return policy;
    }

    @Override
    public TokenScores add(TokenBatch batch, double temperature, TokenLoss loss) {
        try (PtNDManager scope = policy.scope()) {
            Pass pass = new Pass(batch, policy.inputs(batch, temperature, scope), loss, scope);
            pass.from(0, List.of());
            sum.changed();
            return Objects.requireNonNull(pass.scores);
        }
    }

    /** One batch's way through the parts. */
    private final class Pass {
        private final TokenBatch batch;
        private final Inputs inputs;
        private final TokenLoss loss;
        private final PtNDManager scope;
        private final PtNDArray out;
        private @Nullable TokenScores scores;

        Pass(TokenBatch batch, Inputs inputs, TokenLoss loss, PtNDManager scope) {
            this.batch = batch;
            this.inputs = inputs;
            this.loss = loss;
            this.scope = scope;
            this.out = policy.scores(scope, batch);
        }

        /** Goes forward from a part and back to it, and returns what that part sends to the previous one. */
        List<PtNDArray> from(int index, List<PtNDArray> received) {
            LoadedPart part = parts.get(index);
            try (PtNDManager kept = part.scope()) {
                if (index == parts.size() - 1) {
                    return inTurn(part, kept, () -> {
                        List<PtNDArray> saved = forward(part, received, kept);
                        scores = TorchPolicy.scores(out, batch);
                        PtNDArray derivatives = derivatives(scope, loss.at(scores), batch);
                        return part.backwardPass(saved, inputs, derivatives, gradients.get(index), scope);
                    });
                }
                List<PtNDArray> results = part.alone(() -> forward(part, received, kept));
                int end = results.size() - 1;
                int saved = end - (int) Tensors.longs(results.get(end)).get(0);
                List<PtNDArray> back = from(index + 1, results.subList(saved, end));
                List<PtNDArray> sent = inTurn(
                        part,
                        kept,
                        () -> part.backwardPass(
                                results.subList(0, saved), inputs.receiving(back), out, gradients.get(index), scope));
                back.forEach(PtNDArray::close);
                return sent;
            }
        }

        private List<PtNDArray> forward(LoadedPart part, List<PtNDArray> received, PtNDManager kept) {
            List<PtNDArray> results = part.forwardPass(inputs.receiving(received), out, kept);
            received.forEach(PtNDArray::close);
            return results;
        }

        /** Frees what the part has kept before the next batch gets its GPU. */
        private List<PtNDArray> inTurn(LoadedPart part, PtNDManager kept, Supplier<List<PtNDArray>> backward) {
            return batch.turn()
                    .inOrder(
                            part.tensors(),
                            () -> part.alone(() -> {
                                try (kept) {
                                    return backward.get();
                                }
                            }));
        }
    }

    @Override
    public long size() {
        return sum.size();
    }

    @Override
    public DeviceValues onDevice(long from, long to) {
        return sum.onDevice(from, to);
    }

    @Override
    public List<DeviceValues> pieces(long from, long to) {
        return sum.pieces(from, to);
    }

    @Override
    public void reset() {
        sum.reset();
    }

    @Override
    public void close() {
        sum.close();
    }

    private PtNDArray derivatives(PtNDManager scope, TokenDerivatives derivatives, TokenBatch batch) {
        // The top-1 flags and a teacher's log-probabilities have no derivative.
        List<float[]> rows =
                new ArrayList<>(List.of(derivatives.logp(), derivatives.entropy(), new float[batch.scored()]));
        if (batch.teacher().isPresent()) {
            rows.addAll(List.of(derivatives.divergence(), new float[batch.scored()]));
        }
        rows.addAll(List.of(derivatives.values()));
        PtNDArray tensor = policy.scores(scope, batch);
        FloatBuffer values = Tensors.floats(tensor);
        for (float[] row : rows) {
            if (row.length != batch.scored()) {
                throw new RunException(
                        FailureKind.INTERNAL,
                        "Invalid derivatives of the loss: %d (must be one for each of %d tokens)"
                                .formatted(row.length, batch.scored()));
            }
            values.put(row);
        }
        while (values.hasRemaining()) {
            values.put(0);
        }
        TorchPolicy.clearImageTokens(tensor, batch);
        return tensor;
    }
}
