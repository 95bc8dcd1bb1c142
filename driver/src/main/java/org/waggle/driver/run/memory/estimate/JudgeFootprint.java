package org.waggle.driver.run.memory.estimate;

import static org.waggle.driver.run.memory.estimate.MemoryPart.mebibytes;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Records;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.Offload;
import org.waggle.driver.run.memory.estimate.MemoryPart.Owner;
import org.waggle.driver.run.memory.estimate.MemoryPart.When;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.GpuMemory;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.rollout.inference.JudgeModel;
import org.waggle.executor.rollout.inference.LoadedModel;
import org.waggle.executor.score.reward.judge.JudgeReward;

/**
 * The memory, in bytes, and the context that one reward model or local LLM judge needs.
 *
 * @param judge how it is opened
 * @param base its shape and files
 * @param scoredTokens longest prompt and completion that it scores, in the policy's tokens
 * @param callers the LLM judge rewards that share it; empty for a reward model
 * @param groupSize most completions of one problem
 */
public record JudgeFootprint(
        JudgeModel judge, BaseModel base, int scoredTokens, List<JudgeReward> callers, int groupSize) {
    /** The assumed bytes per token: a low estimate for English, so that token counts err on the high side. */
    private static final int BYTES_PER_TOKEN = 3;

    /** The tokens allowed for the built-in instructions and the chat template around an LLM judge's question. */
    private static final int TEMPLATE_TOKENS = 128;

    /** Returns a footprint for each distinct model. */
    public static List<JudgeFootprint> of(
            List<LoadedModel> models, Function<JudgeModel, BaseModel> base, int scoredTokens, int groupSize) {
        return models.stream()
                .map(LoadedModel::model)
                .distinct()
                .map(judge ->
                        new JudgeFootprint(judge, base.apply(judge), scoredTokens, callers(judge, models), groupSize))
                .toList();
    }

    private static List<JudgeReward> callers(JudgeModel judge, List<LoadedModel> models) {
        return models.stream()
                .filter(loaded -> loaded.model().equals(judge))
                .map(LoadedModel::reward)
                .filter(JudgeReward.class::isInstance)
                .map(JudgeReward.class::cast)
                .toList();
    }

    /** Returns the GPU bytes that a lane needs to run these models, one at a time. */
    public static double laneBytes(List<JudgeFootprint> judges) {
        return judges.stream()
                .mapToDouble(judge -> judge.working(Device.GPU))
                .max()
                .orElse(0);
    }

    /** Returns the judge's model. */
    public ModelSpec spec() {
        return base.spec();
    }

    /**
     * Returns the scoring model's memory use. Its weights stay loaded throughout, while each data-parallel lane runs it
     * only after generation.
     */
    public List<MemoryPart> parts(Device device) {
        WeightMemory weights = weights(device);
        List<MemoryPart> parts = new ArrayList<>(weights.forInference());
        if (generates()) {
            parts.add(weights.decodingCopy(When.ALWAYS));
        }
        parts.add(new MemoryPart(When.GENERATION, Owner.ROLLOUT_LANE, "scoring", working(device), "").on(device));
        return parts;
    }

    /** Returns what one GPU of a lane holds of a reward model that is divided as the policy is. */
    List<MemoryPart> share(LaneGpu place) {
        JudgeFootprint own = new JudgeFootprint(judge, place.share(base), scoredTokens, callers, groupSize);
        MemoryPart pass = new MemoryPart(When.GRADIENT, Owner.LANE, "scoring", own.working(Device.GPU), "");
        return Stream.concat(
                        place.held(own.weights(Device.GPU).forInference()).stream(), Stream.of(pass.on(Device.GPU)))
                .toList();
    }

    private double working(Device device) {
        return (device.isGpu() ? gpuLane() : lane(device)) + weights(device).expanded();
    }

    private WeightMemory weights(Device device) {
        return new WeightMemory(base, judge.precision(), Offload.NONE, device);
    }

    /** Returns the footprint in another precision or quantization. */
    public JudgeFootprint with(Precision precision, ModelSpec other) {
        return new JudgeFootprint(
                Records.with(judge, "precision", precision), base.with(other), scoredTokens, callers, groupSize);
    }

    /** Returns the bytes per lane: an LLM judge's KV cache, or the activations of a reward model's forward pass. */
    private double lane(Device device) {
        int tokens = Math.min(spec().text().maxPositions(), scoredTokens);
        return generates()
                ? callers.stream()
                        .mapToLong(reward -> cache(reward, device))
                        .max()
                        .orElse(0)
                : spec().shape()
                        .activationMemory(judge.precision(), device.cpu().orElseThrow())
                        .layers(Activations.RECOMPUTED, Math.max(tokens, JudgeModel.MICRO_BATCH_TOKENS));
    }

    /**
     * Returns the GPU counterpart of {@link #lane}: an upper bound on the bytes per lane. For an LLM judge, it includes
     * prefill and sampling, for the fewest slots: the judge takes more only if its {@code ScoringRoom} has space.
     */
    private double gpuLane() {
        GpuMemory memory = base.sizes().gpu(judge.precision());
        if (generates()) {
            return callers.stream()
                    .map(reward -> memory.cache(slots(reward, Device.GPU), tokens(reward), 0))
                    .mapToLong(cache ->
                            cache.bytes() + SlotPlanner.workingBytes(spec().shape(), memory, cache, cache.tokens()))
                    .max()
                    .orElse(0);
        }
        int longest = Math.min(spec().text().maxPositions(), scoredTokens);
        return memory.scoring(
                memory.microBatchTokens(JudgeModel.MICRO_BATCH_TOKENS, 1, longest), JudgeModel.MICRO_BATCH_TOKENS);
    }

    private long cache(JudgeReward reward, Device device) {
        return base.sizes().decoding(device.computed(judge.precision())).cache(slots(reward, device), tokens(reward));
    }

    private static int slots(JudgeReward reward, Device device) {
        int automatic = device.isGpu() ? SlotPlanner.STEP : SlotPlanner.Workload.TEXTS.cpuSlots();
        int slots = reward.slots() == SlotPlanner.AUTO ? automatic : reward.slots();
        return reward.compares() ? Math.min(reward.votes(), slots) : slots;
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
                                spec().quantization().isFourBit()
                                        ? spec().quantization().name()
                                        : Records.kebab(judge.precision().name())),
                "              and %s %s of %s per lane"
                        .formatted(
                                generates() && device.isGpu() ? "at least" : "at most",
                                mebibytes(device.isGpu() ? gpuLane() : lane(device)),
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
                "%s %s has a context length of %d tokens, but a prompt and its completion may have %d tokens%s; the reward fails on longer inputs (%slower %s of the task or the sampler, or use a model with a longer context)"
                        .formatted(
                                generates() ? "LLM judge" : "reward model",
                                judge.source(),
                                positions,
                                scoredTokens,
                                generates() ? " and the verdict " + generatedTokens : "",
                                spec().isEncoder() ? "set truncate: true, " : "",
                                Term.KEY.of("max-tokens")));
    }

    /** Whether the judge decodes its verdict, and so needs a KV cache. */
    public boolean generates() {
        return judge.answer() == JudgeModel.Answer.WORDS;
    }

    private long parameters() {
        return spec().shape().layout().size();
    }
}
