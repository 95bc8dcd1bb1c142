package org.waggle.driver.memory;

import static org.waggle.driver.memory.MemoryPart.mebibytes;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Records;
import org.waggle.common.recipe.DecodingPrecision;
import org.waggle.common.recipe.Offload;
import org.waggle.common.recipe.Quantization;
import org.waggle.driver.memory.MemoryPart.Owner;
import org.waggle.driver.memory.MemoryPart.When;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.GpuMemory;
import org.waggle.executor.inference.JudgeModel;
import org.waggle.executor.policy.ModelSpec;
import org.waggle.executor.reward.judge.JudgeReward;

/**
 * The memory, in bytes, and the context that one reward model or local LLM judge needs.
 *
 * @param judge how it is opened
 * @param base its shape and files
 * @param scoredTokens longest prompt and completion that it scores, in the policy's tokens
 * @param callers the LLM judge rewards that share it; empty for a reward model
 * @param groupSize most completions of one problem
 */
record JudgeFootprint(JudgeModel judge, BaseModel base, int scoredTokens, List<JudgeReward> callers, int groupSize) {
    /** The assumed bytes per token: a low estimate for English, so that token counts err on the high side. */
    private static final int BYTES_PER_TOKEN = 3;

    /** The tokens allowed for the built-in instructions and the chat template around an LLM judge's question. */
    private static final int TEMPLATE_TOKENS = 128;

    ModelSpec spec() {
        return base.spec();
    }

    /**
     * Returns the scoring model's memory use. Its weights stay loaded throughout, while each data-parallel lane runs it
     * only after generation.
     */
    List<MemoryPart> parts(Device device) {
        WeightMemory weights = weights(device);
        List<MemoryPart> parts = new ArrayList<>(weights.forInference());
        if (generates()) {
            parts.add(weights.decodingCopy(When.ALWAYS, DecodingPrecision.EXACT));
        }
        double lane = (device.isGpu() ? gpuLane() : lane()) + weights.expanded(Activations.RECOMPUTED);
        parts.add(new MemoryPart(When.GENERATION, Owner.ROLLOUT_LANE, "scoring", lane, "").on(device));
        return parts;
    }

    private WeightMemory weights(Device device) {
        return new WeightMemory(base, judge.precision(), Offload.NONE, device);
    }

    JudgeFootprint with(Precision precision, ModelSpec other) {
        return new JudgeFootprint(
                Records.with(judge, "precision", precision), base.with(other), scoredTokens, callers, groupSize);
    }

    /** Returns the bytes per lane: an LLM judge's KV cache, or the activations of a reward model's forward pass. */
    private double lane() {
        int tokens = Math.min(spec().text().maxPositions(), scoredTokens);
        return generates()
                ? callers.stream().mapToLong(this::cache).max().orElse(0)
                : spec().shape()
                        .activationMemory(judge.precision())
                        .layers(Activations.RECOMPUTED, Math.max(tokens, JudgeModel.MICRO_BATCH_TOKENS));
    }

    /**
     * Returns the GPU counterpart of {@link #lane}: an upper bound on the bytes per lane. For an LLM judge, it includes
     * prefill and sampling.
     */
    private double gpuLane() {
        GpuMemory memory = base.sizes().gpu(judge.precision());
        if (generates()) {
            return callers.stream()
                    .mapToLong(reward -> cache(reward) + memory.decoding(slots(reward), tokens(reward), tokens(reward)))
                    .max()
                    .orElse(0);
        }
        int longest = Math.min(spec().text().maxPositions(), scoredTokens);
        return memory.training(
                Activations.RECOMPUTED,
                memory.microBatchTokens(JudgeModel.MICRO_BATCH_TOKENS, 1, longest),
                JudgeModel.MICRO_BATCH_TOKENS);
    }

    private long cache(JudgeReward reward) {
        return base.sizes().decoding(judge.precision()).cache(slots(reward), tokens(reward));
    }

    private static int slots(JudgeReward reward) {
        return reward.compares() ? Math.min(reward.votes(), JudgeModel.SLOTS) : JudgeModel.SLOTS;
    }

    /**
     * Estimates the tokens of an LLM judge's prompt and output, up to its context length. Includes the instructions,
     * any generated criteria, and the whole group if the judge compares completions.
     */
    private int tokens(JudgeReward reward) {
        int instructions = (reward.question() + reward.prompt()).getBytes(StandardCharsets.UTF_8).length;
        long tokens = TEMPLATE_TOKENS
                + instructions / BYTES_PER_TOKEN
                + (long) scoredTokens * (reward.compares() ? groupSize : 1)
                + (long) reward.sampling().maxTokens() * (reward.criteria() ? 2 : 1);
        return (int) Math.min(spec().text().maxPositions(), tokens);
    }

    List<String> lines(Device device) {
        double weights = weights(device).forInference().stream()
                .mapToDouble(MemoryPart::bytes)
                .sum();
        return List.of(
                "judge         %s: %,d parameters, %s per scoring process (%s)"
                        .formatted(
                                judge.source(),
                                parameters(),
                                mebibytes(weights),
                                spec().quantization() == Quantization.NF4
                                        ? "NF4"
                                        : Records.kebab(judge.precision().name())),
                "              and at most %s of %s per lane"
                        .formatted(
                                mebibytes(device.isGpu() ? gpuLane() : lane()),
                                generates() ? "KV cache" : "activations"));
    }

    Optional<String> contextHint() {
        int positions = spec().text().maxPositions();
        int generatedTokens = callers.stream()
                .mapToInt(reward -> reward.sampling().maxTokens())
                .max()
                .orElse(0);
        if (scoredTokens + generatedTokens <= positions) {
            return Optional.empty();
        }
        return Optional.of(
                "%s %s has a context length of %d tokens, but a prompt and its completion may have %d tokens%s; the reward fails on longer inputs (%slower max-tokens of the task or the sampler, or use a model with a longer context)"
                        .formatted(
                                generates() ? "LLM judge" : "reward model",
                                judge.source(),
                                positions,
                                scoredTokens,
                                generates() ? " and the verdict " + generatedTokens : "",
                                spec().isEncoder() ? "set truncate: true, " : ""));
    }

    private boolean generates() {
        return judge.answer() == JudgeModel.Answer.WORDS;
    }

    private long parameters() {
        return spec().shape().layout().size();
    }
}
