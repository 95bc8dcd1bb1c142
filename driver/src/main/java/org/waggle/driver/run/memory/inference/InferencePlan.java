package org.waggle.driver.run.memory.inference;

import static org.waggle.driver.run.memory.estimate.MemoryPart.gibibytes;

import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.waggle.common.data.Precision;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Offload;
import org.waggle.common.storage.Storage;
import org.waggle.driver.run.memory.GpuFit;
import org.waggle.driver.run.memory.estimate.BaseModel;
import org.waggle.driver.run.memory.estimate.Device;
import org.waggle.driver.run.memory.estimate.JudgeFootprint;
import org.waggle.driver.run.memory.estimate.MemoryPart;
import org.waggle.driver.run.memory.estimate.WeightMemory;
import org.waggle.executor.engine.runtime.OutOfMemory;
import org.waggle.executor.model.policy.GpuShare;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.rollout.inference.ComponentModels;
import org.waggle.executor.rollout.inference.InferenceModel;
import org.waggle.executor.rollout.inference.LoadedModel;

/**
 * Divides a GPU among the tasks that run a model outside training: what the weights leave is shared equally.
 *
 * @param precision the model's type
 * @param weightBytes the weights of the model and of those that its rewards load
 * @param expandedBytes the quantized weights that a task has expanded at a time
 * @param scoring what the rewards' models need in each task
 */
public record InferencePlan(SharedGpu gpu, Precision precision, long weightBytes, long expandedBytes, Scoring scoring) {

    /** The assumed tokens of a prompt and completion that a reward scores, since no recipe states them. */
    private static final int SCORED_TOKENS = 2048;

    /**
     * The needs of the models that rewards load.
     *
     * @param minBytes the most that one of them needs for its smallest batch
     * @param decodes whether one of them is an LLM judge, which can use more
     * @param overlaps whether they run while the policy's KV cache exists
     */
    record Scoring(long minBytes, boolean decodes, boolean overlaps) {}

    /** Plans for a model, given once for each version of it that is open. */
    public static InferencePlan of(List<ModelSpec> versions, Precision precision, SharedGpu gpu) {
        List<WeightMemory> weights = gpu.bytes() == 0
                ? List.of()
                : versions.stream()
                        .map(spec -> new WeightMemory(
                                new BaseModel(spec, "", OptionalInt.empty()), precision, Offload.NONE, Device.GPU))
                        .toList();
        return new InferencePlan(
                gpu,
                precision,
                bytes(weights.stream().flatMap(each -> each.forInference().stream())),
                weights.isEmpty() ? 0 : (long) weights.get(0).expanded(),
                new Scoring(0, false, false));
    }

    /** Plans for one model. */
    public static InferencePlan of(InferenceModel model, SharedGpu gpu) {
        return of(List.of(model.spec()), model.precision(), gpu);
    }

    /** Adds the models of rewards that score finished completions; {@code components} may be any tree of them. */
    public InferencePlan scoredBy(Object components, Storage storage) {
        return with(components, storage, false);
    }

    /** Adds the models of components that run during decoding: a search's rewards, or an environment. */
    public InferencePlan guidedBy(Object components, Storage storage) {
        return with(components, storage, true);
    }

    private InferencePlan with(Object components, Storage storage, boolean overlaps) {
        if (gpu.bytes() == 0) {
            return this;
        }
        List<JudgeFootprint> judges = JudgeFootprint.of(
                LoadedModel.of(components),
                judge -> BaseModel.of(judge.read(storage).model()),
                SCORED_TOKENS,
                1);
        long others = new ComponentModels(components)
                .others().stream()
                        .mapToLong(model -> ComponentModels.inspect(model, storage))
                        .sum();
        long held = bytes(judges.stream()
                .flatMap(judge -> judge.parts(Device.GPU).stream())
                .filter(part -> part.owner() == MemoryPart.Owner.PROCESS));
        Scoring needs = new Scoring(
                (long) JudgeFootprint.laneBytes(judges), judges.stream().anyMatch(JudgeFootprint::generates), overlaps);
        return new InferencePlan(gpu, precision, weightBytes + others + held, expandedBytes, needs);
    }

    private static long bytes(Stream<MemoryPart> parts) {
        return (long)
                parts.filter(MemoryPart::onGpu).mapToDouble(MemoryPart::bytes).sum();
    }

    /**
     * Returns the planner of a task's sessions.
     *
     * @param setting the user's number of slots, or {@link SlotPlanner#AUTO}
     */
    public SlotPlanner slots(int setting, SlotPlanner.Workload workload) {
        return SlotPlanner.of(setting, workload, precision, share());
    }

    /** Returns the planner of a recipe's lanes, which takes its {@code engine.slots} unless they do not fit. */
    public SlotPlanner slotsUpTo(int limit) {
        return new SlotPlanner(
                Math.min(SlotPlanner.STEP, limit), limit, precision, GpuShare.reserved(share().taskBytes()));
    }

    /** Returns each task's room for LLM judges; empty on the CPU. */
    public OptionalLong scoringBytes() {
        return gpu.bytes() == 0
                ? OptionalLong.empty()
                : OptionalLong.of(scoring.overlaps() ? overlappingBytes() : taskBytes());
    }

    /**
     * Runs work in this process that loads or uses the planned models.
     *
     * @param advice the settings that save memory, in the terms of the user's interface
     * @throws RunException of kind {@link FailureKind#RESOURCE} if the weights exceed the GPU, or memory runs out
     */
    public <R> R run(MemoryAdvice advice, Supplier<R> work) {
        if (weightBytes > gpu.bytes()) {
            throw new RunException(
                    FailureKind.RESOURCE,
                    "Cannot load the model: the weights need %s GiB of GPU memory, the GPU has %s (%s)"
                            .formatted(
                                    gibibytes((double) weightBytes),
                                    gibibytes((double) gpu.bytes()),
                                    advice.forWeights(precision)));
        }
        Supplier<R> advised = () -> OutOfMemory.advising(advice.forWork(precision), work);
        return gpu.bytes() == 0
                ? advised.get()
                : ScoringRoom.inProcess(scoringBytes().orElseThrow(), advised);
    }

    /** Returns the share of a judge for which nobody has planned. Half stays free for other rewards' models. */
    GpuShare besideUnknownModels() {
        return new GpuShare(
                taskBytes() / 2 - expandedBytes, expandedBytes, Math.max(1, sharedBytes() / 2), gpu.index());
    }

    private GpuShare share() {
        long beside = expandedBytes + (scoring.overlaps() ? overlappingBytes() : 0);
        return gpu.bytes() == 0
                ? GpuShare.NONE
                : new GpuShare(taskBytes() - beside, beside, sharedBytes(), gpu.index());
    }

    private long overlappingBytes() {
        return Math.max(scoring.minBytes(), scoring.decodes() ? taskBytes() / 2 : 0);
    }

    private long taskBytes() {
        return sharedBytes() / gpu.tasks();
    }

    private long sharedBytes() {
        return Math.max(1, (long) (GpuFit.USABLE * gpu.allowedBytes()) - weightBytes);
    }
}
