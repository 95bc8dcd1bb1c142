package org.waggle.executor.engine.loaded;

import ai.djl.ndarray.NDList;
import ai.djl.ndarray.types.DataType;
import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.nio.FloatBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.waggle.common.architecture.Network;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.EmbeddedImage;
import org.waggle.executor.engine.EncoderTokens;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.ImageIds;
import org.waggle.executor.engine.PackedTokens;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.SequenceCost;
import org.waggle.executor.engine.Teacher;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.engine.WeightSource;
import org.waggle.executor.engine.image.ImageTable;
import org.waggle.executor.engine.image.PassImages;
import org.waggle.executor.engine.loaded.LoadedPart.Inputs;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchArguments;
import org.waggle.executor.engine.runtime.TorchRuntime;
import org.waggle.executor.engine.runtime.TorchScript;

/** A policy that holds its tensors on one or more devices, and scores and trains through a script. */
public abstract class TorchPolicy implements Policy {
    private final ComputeSettings settings;
    private final PolicyParts loaded;
    private final List<LoadedPart> parts;
    private final LoadedPart last;
    private final Optional<ImageTable> images;

    /** Takes ownership of the tensors. */
    protected TorchPolicy(PolicyParts loaded) {
        Network network = loaded.shape().network();
        this.loaded = loaded;
        this.settings = loaded.settings();
        this.parts = loaded.tensors().stream()
                .map(tensors -> LoadedPart.of(tensors, settings.gpus()))
                .toList();
        this.last = parts.get(parts.size() - 1);
        this.images = Optional.ofNullable(network.images()).map(input -> new ImageTable(input, network.hidden()));
    }

    /** Returns network_api.py for this policy's architecture, on the device of its last or only part. */
    public TorchScript script() {
        return last.script();
    }

    /** Returns that part as the script takes it. */
    public ModelArguments model() {
        return last.model();
    }

    /** Returns that part's tensors, which are closed with this policy. */
    public PolicyTensors tensors() {
        return last.tensors();
    }

    /** Returns the tensors of all parts. */
    public PolicyParts loaded() {
        return loaded;
    }

    @Override
    public int parts() {
        return parts.size();
    }

    /** Returns the extras with which a batch skips its forward pass (reuse.py); empty if it cannot. */
    protected abstract Map<String, PtNDArray> reused(TokenBatch batch, PtNDManager scope);

    /** Returns the images that this policy is being shown; empty if it reads none. */
    public Optional<ImageTable> images() {
        return images;
    }

    @Override
    public ShownImages show(List<EmbeddedImage> images) {
        return images().map(table -> table.show(images)).orElseGet(() -> Policy.super.show(images));
    }

    private Map<String, PtNDArray> imageExtras(TokenBatch batch, PtNDManager scope) {
        return images().map(table -> PassImages.of(batch, table).extras(scope)).orElse(Map.of());
    }

    /** Validates a batch, runs any teacher on it, and returns it as the script takes it. */
    Inputs inputs(TokenBatch batch, double temperature, PtNDManager scope) {
        return new Inputs(tokens(batch, scope), extras(batch, scope), model().reals(scope, temperature));
    }

    private Map<String, PtNDArray> extras(TokenBatch batch, PtNDManager scope) {
        Map<String, PtNDArray> extras =
                new HashMap<>(batch.dropout().isOn() ? dropout(batch, scope) : reused(batch, scope));
        extras.putAll(imageExtras(batch, scope));
        extras.putAll(TeacherExtras.of(batch, scope));
        return extras;
    }

    private Map<String, PtNDArray> dropout(TokenBatch batch, PtNDManager scope) {
        PackedTokens encoded = shape().isEncoder() ? EncoderTokens.of(batch).packed() : null;
        int[] keys = encoded == null
                ? batch.dropout().keys(batch.plan(), batch.sizes())
                : batch.dropout().keys(encoded.plan(), encoded.sizes());
        return Map.of(
                "dropout", Tensors.doubles(scope, batch.dropout().settings()),
                "dropout_keys", Tensors.longs(scope, keys, keys.length));
    }

    private NDList tokens(TokenBatch batch, PtNDManager scope) {
        requireReadable(batch.tokens());
        if (batch.longest() > shape().maxPositions() && hasLearnedPositions()) {
            throw RunException.input(
                    "Invalid sequence: %d tokens (must be at most %d, the model's context length)",
                    batch.longest(), shape().maxPositions());
        }
        EncoderTokens encoded = shape().isEncoder() ? EncoderTokens.of(batch) : null;
        NDList tokens = encoded == null
                ? packed(scope, batch.plan(), batch.sizes(), batch.selection())
                : packed(scope, encoded.packed().plan(), encoded.packed().sizes(), encoded.selection());
        int[] types = encoded == null ? new int[batch.computed()] : encoded.types();
        tokens.add(Tensors.longs(scope, types, types.length));
        return tokens;
    }

    /** A table of positions ends, whereas RoPE has any position. */
    private boolean hasLearnedPositions() {
        return shape().network().layers().stream().allMatch(layer -> layer.rotary() == null);
    }

    /** Runs the parts before the last without gradients, and appends the leading arguments of the last one's call. */
    private TorchArguments passToLast(TorchArguments arguments, Inputs inputs, PtNDManager scope) {
        loaded.requireUnchanged();
        List<PtNDArray> sent = List.of();
        for (LoadedPart part : parts.subList(0, parts.size() - 1)) {
            List<PtNDArray> received = sent;
            sent = part.passOn(inputs.receiving(received), scope);
            received.forEach(PtNDArray::close);
        }
        return last.appendTo(arguments, inputs.receiving(sent));
    }

    @Override
    public TextShape shape() {
        return loaded.shape();
    }

    @Override
    public WeightSource trainedWeights() {
        return loaded.trained()
                .orElseThrow(() -> new IllegalStateException("A frozen base has no trained weights"))
                .asSource();
    }

    @Override
    public TokenScores score(TokenBatch batch, double temperature) {
        try (PtNDManager scope = scope();
                TorchArguments arguments = new TorchArguments()) {
            PtNDArray out = scores(scope, batch);
            passToLast(arguments, inputs(batch, temperature, scope), scope).tensor(out);
            last.alone(() -> last.forward().value(settings.threads(), "score", arguments))
                    .close();
            return scores(out, batch);
        }
    }

    @Override
    public float[] headGradientNorms(TokenBatch batch, int[] lengths, double temperature) {
        int given = batch.scoredImageTokens().length;
        Check.that(given == 0, "completions", given + " image tokens", "must be text for a gradient norm");
        try (PtNDManager scope = scope();
                TorchArguments arguments = new TorchArguments()) {
            PtNDArray out = Tensors.empty(scope, DataType.FLOAT32, lengths.length);
            passToLast(arguments, inputs(batch, temperature, scope), scope)
                    .tensor(Tensors.longs(scope, lengths, lengths.length))
                    .tensor(out);
            last.alone(() -> script().value(settings.threads(), "head_gradient_norms", arguments))
                    .close();
            float[] norms = new float[lengths.length];
            Tensors.floats(out).get(norms);
            return norms;
        }
    }

    /** Runs this policy as a teacher, and returns what {@code teacher_tensors} in divergence.py lists. */
    List<PtNDArray> teach(TokenBatch sampled, PtNDManager scope) {
        TokenBatch batch = sampled.within(shape().vocabulary());
        try (TorchArguments arguments = new TorchArguments()) {
            Inputs inputs = new Inputs(tokens(batch, scope), imageExtras(batch, scope), model().reals(scope, 1));
            passToLast(arguments, inputs, scope);
            return last.alone(() -> last.forward().tensors(settings.threads(), "teach", arguments, scope));
        }
    }

    @Override
    public GradientAccumulator accumulator() {
        loaded.requireUnchanged();
        return new TorchGradient(this, parts);
    }

    @Override
    public SequenceCost cost(TrainingSequence sequence) {
        return SequenceCost.of(sequence, shape(), settings);
    }

    @Override
    public void close() {
        loaded.close();
    }

    private static NDList packed(PtNDManager scope, int[] plan, int[] sizes, int[] selection) {
        return new NDList(
                Tensors.longs(scope, plan, plan.length),
                Tensors.longs(scope, sizes, sizes.length),
                Tensors.longs(scope, selection, 2, selection.length / 2));
    }

    /** Returns the settings that this policy was opened with. */
    public ComputeSettings settings() {
        return settings;
    }

    /** Returns whether this policy computes with the CPU kernels throughout. */
    public boolean usesKernels() {
        return TorchRuntime.instance().usesKernels(settings.precision(), settings.device());
    }

    /** Returns a new tensor manager on the policy's device. */
    public PtNDManager scope() {
        return TorchRuntime.instance().manager(settings.device());
    }

    /**
     * Rejects tokens that the model has no embedding for. A tokenizer may have more ids than the model.
     *
     * @throws RunException if an id is outside the model's vocabulary
     */
    public void requireKnown(LongStream ids) {
        ids.filter(id -> id < 0 || id >= shape().vocabulary()).findFirst().ifPresent(id -> {
            throw RunException.input(
                    "Invalid token: %d (must be in [0, %d), the model's vocabulary; check that the"
                            + " tokenizer matches the model)",
                    id, shape().vocabulary());
        });
    }

    /** Like {@link #requireKnown} for a pass's input, which may have the ids of images if this policy reads any. */
    public void requireReadable(LongStream ids) {
        requireKnown(images().isPresent() ? ids.filter(id -> !ImageIds.isImage((int) id)) : ids);
    }

    /**
     * Allocates a batch's scores, [rows, N]: log-probabilities, entropies, top-1 flags, any {@link Teacher.Scores},
     * values and any hidden states.
     */
    PtNDArray scores(PtNDManager scope, TokenBatch batch) {
        int hidden = batch.returnsHiddenStates() ? shape().hidden() : 0;
        return Tensors.empty(scope, DataType.FLOAT32, headRows(batch) + shape().values() + hidden, batch.scored());
    }

    private static int headRows(TokenBatch batch) {
        return batch.teacher().isPresent() ? 5 : 3;
    }

    /** Zeroes the LM head's rows of scores, or of their derivatives, at the {@link TokenBatch#scoredImageTokens}. */
    static void clearImageTokens(PtNDArray scores, TokenBatch batch) {
        FloatBuffer values = Tensors.floats(scores);
        for (int token : batch.scoredImageTokens()) {
            for (int row = 0; row < headRows(batch); row++) {
                values.put(row * batch.scored() + token, 0);
            }
        }
    }

    static TokenScores scores(PtNDArray out, TokenBatch batch) {
        clearImageTokens(out, batch);
        int scored = (int) out.getShape().get(1);
        float[] logp = new float[scored];
        float[] entropy = new float[scored];
        float[] top1 = new float[scored];
        float[][] values = new float[(int) out.getShape().get(0) - headRows(batch)][scored];
        FloatBuffer all = Tensors.floats(out).get(logp).get(entropy).get(top1);
        Teacher.Scores teacher = batch.teacher().isPresent()
                ? new Teacher.Scores(new float[scored], new float[scored])
                : Teacher.Scores.NONE;
        all.get(teacher.divergence()).get(teacher.logp());
        for (float[] value : values) {
            all.get(value);
        }
        return new TokenScores(logp, entropy, values, new float[0][], top1, teacher);
    }

    /** Returns the tensor on the policy's device. */
    public PtNDArray onDevice(PtNDArray tensor) {
        return tensor.toDevice(settings.device(), false);
    }
}
