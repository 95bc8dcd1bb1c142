package org.waggle.executor.engine;

import java.util.List;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.recipe.AdapterRecipe.Lora;

/**
 * A model with its weights in native memory: the engine's interface to sampling, training and export. Opened by
 * {@link ModelShape#open}, thread-safe, and immutable but for {@link #refill}. Whoever opened it closes it after its
 * last use.
 *
 * <p>A token here is one action with a log-probability. The interface assumes neither text nor a tokenizer.
 */
public interface Policy extends AutoCloseable {
    /** Returns the description that this policy was opened from. */
    ModelShape shape();

    /**
     * Opens this policy's base with a LoRA adapter, which is trained instead of the weights. Either policy can be
     * closed first.
     *
     * @param source provides each of the adapter's {@link AdapterLayout#size()} values once, in float32
     */
    Policy adapted(Lora lora, WeightSource source);

    /**
     * Returns the weights that this policy was opened from or, with LoRA, its adapter's. A policy with the same
     * precision on another device copies them directly. Valid until this policy is closed.
     *
     * @throws IllegalStateException if the policy is frozen
     */
    WeightSource trainedWeights();

    /**
     * Replaces the weights in their memory, which saves the time to allocate it. Nothing may be using this policy, and
     * after a failure it can only be closed.
     *
     * @return false, without reading the source, if this kind of policy must be opened again instead
     */
    default boolean refill(WeightSource source) {
        return false;
    }

    /**
     * Opens a sampling session, which the caller closes.
     *
     * @throws IllegalArgumentException if this policy has no session of that type
     */
    <S> S session(SessionSpec<S> spec);

    /**
     * Lets later sessions keep their activations until this policy is closed, so that {@link #score} and its
     * accumulators need not compute those tokens again. Only the first call counts, and none does unless
     * {@link ActivationMemory#reused} is positive.
     */
    default void keepActivations(ActivationReuse reuse) {}

    /**
     * Lets sessions, {@link #score} and accumulators read the ids of these images, until the result is closed. Several
     * threads may show the same image. A session reads a prompt's images when it seats the prompt. An {@link #adapted}
     * policy and a {@link Teacher} are shown their images separately.
     *
     * @throws IllegalArgumentException if this policy takes no images, or their rows do not fit it
     */
    default ShownImages show(List<EmbeddedImage> images) {
        throw new IllegalArgumentException("Cannot show images to this policy: it reads none");
    }

    /** Images that a policy can read until this is closed. */
    interface ShownImages extends AutoCloseable {
        @Override
        void close();
    }

    /**
     * Scores tokens without gradients. The result is bitwise equal to that of {@link GradientAccumulator#add} on the
     * same batch.
     *
     * @param temperature divides the logits, above 0
     */
    TokenScores score(TokenBatch batch, double temperature);

    /**
     * Returns the norm of the gradient of each sequence's log-probability with respect to the LM head, treated as
     * untied.
     *
     * @param lengths number of scored tokens of each sequence, in batch order
     * @param temperature divides the logits, above 0
     * @return Euclidean norms, [sequences]
     */
    float[] headGradientNorms(TokenBatch batch, int[] lengths, double temperature);

    /** Opens a zeroed gradient accumulator, which the caller closes. */
    GradientAccumulator accumulator();

    /** Returns the number of devices among which the weights are divided. A divided policy opens no session. */
    default int parts() {
        return 1;
    }

    /** Returns how much of a micro-batch's token budget a sequence uses. */
    SequenceCost cost(TrainingSequence sequence);

    @Override
    void close();
}
