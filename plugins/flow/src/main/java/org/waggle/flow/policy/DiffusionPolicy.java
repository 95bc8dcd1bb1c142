package org.waggle.flow.policy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.DeviceValues;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.ModelShape;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.RowPadding;
import org.waggle.executor.engine.SequenceCost;
import org.waggle.executor.engine.SessionSpec;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenLoss;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.engine.WeightSource;
import org.waggle.executor.engine.loaded.TorchModule;
import org.waggle.executor.model.policy.GeneratorSpec;
import org.waggle.flow.denoise.Denoiser;
import org.waggle.flow.denoise.DenoiserInput;
import org.waggle.flow.denoise.DenoisingSession;
import org.waggle.flow.denoise.Term;

/** A diffusion model with its denoiser's weights loaded. A token's log-probability is that of its {@link Term}. */
final class DiffusionPolicy implements Policy, Denoiser {
    private final DiffusionShape shape;
    private final ComputeSettings settings;
    private final TorchModule network;

    DiffusionPolicy(DiffusionShape shape, ComputeSettings settings, TorchModule network) {
        this.shape = shape;
        this.settings = settings;
        this.network = network;
    }

    @Override
    public float[][] predict(List<DenoiserInput> queries) {
        GuidedBatch batch = new GuidedBatch(shape, settings, queries);
        return batch.predictions(network.infer(batch.inputs()));
    }

    @Override
    public float[][] latentGradients(List<DenoiserInput> queries, float[][] gradients) {
        GuidedBatch batch = new GuidedBatch(shape, settings, queries);
        return batch.latentGradients(network.inputGradient(batch.inputs(), batch.rowGradients(gradients)));
    }

    private DenoisingSession session(int slots) {
        return new DenoisingSession(
                this, shape.pipeline().scheduler(), shape.pipeline().space().codec(settings), slots);
    }

    /** Returns a denoising session whose batch size fits the token budget of one backward pass. */
    private DenoisingSession session(TokenBatch batch) {
        return session(Math.max(1, batch.source().passTokens() / shape.tokensPerStep()));
    }

    @Override
    public TokenScores score(TokenBatch batch, double temperature) {
        DenoisingSession session = session(batch);
        TermBatch terms = new TermBatch(batch, session);
        return terms.scores(terms.queries().predict(this, session.slots()));
    }

    @Override
    public GradientAccumulator accumulator() {
        return new Accumulator();
    }

    @Override
    public SequenceCost cost(TrainingSequence sequence) {
        return new SequenceCost(0, sequence.trainedTokens() * shape.tokensPerStep(), RowPadding.IGNORED);
    }

    @Override
    public Policy adapted(Lora lora, WeightSource source) {
        return new DiffusionPolicy(shape, settings, network.adapted(shape, lora, source));
    }

    @Override
    public WeightSource trainedWeights() {
        return network.trainedWeights();
    }

    @Override
    public ModelShape shape() {
        return shape;
    }

    @Override
    public <S> S session(SessionSpec<S> spec) {
        if (spec instanceof GeneratorSpec generator) {
            return spec.type().cast(session(generator.slots()));
        }
        throw RunException.input("Cannot decode text: the model generates %s", shape.mediaType());
    }

    @Override
    public float[] headGradientNorms(TokenBatch batch, int[] lengths, double temperature) {
        throw RunException.input("Cannot compute gradient norms: a diffusion model has no LM head");
    }

    @Override
    public void close() {
        network.close();
    }

    private final class Accumulator implements GradientAccumulator {
        private final TorchModule.Gradient gradient = network.gradient();

        @Override
        public Policy policy() {
            return DiffusionPolicy.this;
        }

        /**
         * Adds a micro-batch's gradient. The objective needs all denoising steps of an item at once. If their
         * activations exceed one pass, the steps are first scored without gradients and then recomputed pass by pass,
         * so memory does not grow with the number of steps.
         */
        @Override
        public TokenScores add(TokenBatch batch, double temperature, TokenLoss loss) {
            DenoisingSession session = session(batch);
            TermBatch terms = new TermBatch(batch, session);
            List<DenoiserInput> queries = terms.queries().distinct();
            List<TokenScores> seen = new ArrayList<>();
            UnaryOperator<float[][]> derivatives = predictions -> {
                seen.add(terms.scores(predictions));
                return terms.gradients(predictions, seen.get(0), loss.at(seen.get(0)));
            };
            if (!queries.isEmpty() && queries.size() <= session.slots()) {
                pass(queries, derivatives);
                return seen.get(0);
            }
            float[][] all = derivatives.apply(terms.queries().predict(DiffusionPolicy.this, session.slots()));
            for (int from = 0; from < all.length; from += session.slots()) {
                float[][] some = Arrays.copyOfRange(all, from, Math.min(all.length, from + session.slots()));
                pass(queries.subList(from, from + some.length), predictions -> some);
            }
            return seen.get(0);
        }

        private void pass(List<DenoiserInput> queries, UnaryOperator<float[][]> derivatives) {
            GuidedBatch batch = new GuidedBatch(shape, settings, queries);
            gradient.add(batch.inputs(), rows -> batch.rowGradients(derivatives.apply(batch.predictions(rows))));
        }

        @Override
        public long size() {
            return gradient.sum().size();
        }

        @Override
        public List<DeviceValues> pieces(long from, long to) {
            return gradient.sum().pieces(from, to);
        }

        @Override
        public DeviceValues onDevice(long from, long to) {
            return gradient.sum().onDevice(from, to);
        }

        @Override
        public void reset() {
            gradient.sum().reset();
        }

        @Override
        public void close() {
            gradient.close();
        }
    }
}
