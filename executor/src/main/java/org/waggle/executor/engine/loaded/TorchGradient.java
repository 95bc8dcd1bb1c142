package org.waggle.executor.engine.loaded;

import ai.djl.ndarray.NDList;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.List;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.DeviceValues;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenDerivatives;
import org.waggle.executor.engine.TokenLoss;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchScript;

/** Accumulates the gradients of a {@link TorchPolicy}. */
final class TorchGradient implements GradientAccumulator {
    private final TorchPolicy policy;
    private final GradientSum sum;
    private final NDList gradients;

    /** Creates an accumulator with a zero gradient. */
    TorchGradient(TorchPolicy policy) {
        this.policy = policy;
        this.sum = new GradientSum(policy.settings(), policy.trained());
        this.gradients = policy.model().gradients(sum.values(), sum.manager());
    }

    @Override
    public Policy policy() {
        return policy;
    }

    @Override
    public TokenScores add(TokenBatch batch, double temperature, TokenLoss loss) {
        try (PtNDManager scope = policy.scope()) {
            NDList tokens = policy.tokens(batch, scope);
            NDList settings =
                    policy.model().constants().addAll(new NDList(policy.model().reals(scope, temperature)));
            PtNDArray out = policy.scores(scope, batch);
            NDList parameters = policy.model().parameters(policy.extras(batch, scope));
            NDList inputs = new NDList(tokens).addAll(parameters).addAll(settings);
            List<PtNDArray> kept = forward(new NDList(inputs).addAll(new NDList(out)), scope);
            kept.forEach(tensor -> tensor.setName("kept[]"));
            TokenScores scores = TorchPolicy.scores(out, batch);
            PtNDArray derivatives = derivatives(scope, loss.at(scores), batch);
            backward(
                    new NDList(kept.toArray(PtNDArray[]::new))
                            .addAll(tokens)
                            .addAll(new NDList(derivatives))
                            .addAll(parameters)
                            .addAll(gradients)
                            .addAll(settings),
                    scope);
            return scores;
        }
    }

    private List<PtNDArray> forward(NDList inputs, PtNDManager scope) {
        int threads = policy.settings().threads();
        return switch (policy.settings().activations()) {
            case KEPT -> policy.forward().withGradients(threads, "forward_pass", inputs, scope);
            case RECOMPUTED -> policy.forward().withoutGradients(threads, "forward_pass", inputs, scope);
        };
    }

    private void backward(NDList inputs, PtNDManager scope) {
        ComputeSettings compute = policy.settings();
        // All that CPUs compute is reproducible anyway.
        TorchScript script = compute.gpu().isPresent() && compute.deterministic()
                ? policy.script().deterministic()
                : policy.script();
        script.withGradients(compute.threads(), "backward_pass", inputs, scope);
    }

    @Override
    public long size() {
        return sum.size();
    }

    @Override
    public FloatBuffer slice(long from, long to) {
        return sum.slice(from, to);
    }

    @Override
    public DeviceValues onDevice(long from, long to) {
        return sum.onDevice(from, to);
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
