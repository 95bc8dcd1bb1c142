package org.waggle.executor.engine;

import ai.djl.Device;
import java.util.List;
import java.util.OptionalInt;
import org.waggle.common.data.Precision;
import org.waggle.common.failure.Check;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.Offload;

/**
 * A policy's device, threads and precision. Results are bitwise reproducible only with the same settings.
 *
 * @param gpus indices of the GPUs among which a text model is divided ({@link ModelPart}); empty for the CPU
 * @param threads libtorch threads per scoring or training call, at least 1
 * @param decodingThreads libtorch threads per decoding call, at least 1
 * @param headChunkTokens tokens whose logits over the vocabulary are held at once, at least 1
 * @param activations whether activations are kept for the backward pass or recomputed
 * @param precision dtype of weights and activations
 * @param offload what stays in host memory; never {@code AUTO}, and {@code NONE} unless activations are recomputed
 * @param deterministic whether a GPU's backward pass uses libtorch's deterministic algorithms
 */
public record ComputeSettings(
        List<Integer> gpus,
        int threads,
        int decodingThreads,
        int headChunkTokens,
        Activations activations,
        Precision precision,
        Offload offload,
        boolean deterministic) {
    public ComputeSettings {
        gpus = List.copyOf(gpus);
        Check.that(threads >= 1, "threads-per-lane", threads, "must be >= 1");
        Check.that(decodingThreads >= 1, "threads-per-rollout-lane", decodingThreads, "must be >= 1");
        Check.that(headChunkTokens >= 1, "head-chunk-tokens", headChunkTokens, "must be >= 1");
        offload = offload == Offload.AUTO || activations == Activations.KEPT ? Offload.NONE : offload;
    }

    /** Creates deterministic settings that offload nothing. */
    public ComputeSettings(
            OptionalInt gpu,
            int threads,
            int decodingThreads,
            int headChunkTokens,
            Activations activations,
            Precision precision) {
        this(
                gpu.stream().boxed().toList(),
                threads,
                decodingThreads,
                headChunkTokens,
                activations,
                precision,
                Offload.NONE,
                true);
    }

    /** Returns the settings of a recipe's engine section. */
    public static ComputeSettings of(EngineRecipe engine, OptionalInt gpu) {
        return of(engine, gpu.stream().boxed().toList());
    }

    /** Returns the settings of a recipe's engine section, for a lane with these GPUs. */
    public static ComputeSettings of(EngineRecipe engine, List<Integer> gpus) {
        return new ComputeSettings(
                gpus,
                engine.threadsPerLane(),
                engine.threadsPerRolloutLane(),
                engine.headChunkTokens(),
                engine.gradientCheckpointing().recomputes() ? Activations.RECOMPUTED : Activations.KEPT,
                engine.precision(),
                engine.offload(),
                engine.deterministic());
    }

    /** Returns a copy with another precision, and another thread count for all calls. */
    public ComputeSettings with(int otherThreads, Precision otherPrecision) {
        return new ComputeSettings(
                gpus, otherThreads, otherThreads, headChunkTokens, activations, otherPrecision, offload, deterministic);
    }

    /** Returns a copy that keeps something else in host memory. */
    public ComputeSettings with(Offload other) {
        return new ComputeSettings(
                gpus, threads, decodingThreads, headChunkTokens, activations, precision, other, deterministic);
    }

    /** Returns the settings of one part of a model. */
    public ComputeSettings of(ModelPart part) {
        List<Integer> own = gpus.isEmpty() ? gpus : List.of(gpus.get(part.gpu()));
        return new ComputeSettings(
                own, threads, decodingThreads, headChunkTokens, activations, precision, offload, deterministic);
    }

    /** Returns the first GPU; empty for the CPU. */
    public OptionalInt gpu() {
        return gpus.isEmpty() ? OptionalInt.empty() : OptionalInt.of(gpus.get(0));
    }

    /** Returns settings for float32 on the CPU, without gradient checkpointing. */
    public static ComputeSettings cpu(int threads, int headChunkTokens) {
        return new ComputeSettings(
                OptionalInt.empty(), threads, threads, headChunkTokens, Activations.KEPT, Precision.FLOAT32);
    }

    /** Returns the first GPU if there is one, else the CPU. */
    public Device device() {
        return gpus.isEmpty() ? Device.cpu() : Device.gpu(gpus.get(0));
    }
}
