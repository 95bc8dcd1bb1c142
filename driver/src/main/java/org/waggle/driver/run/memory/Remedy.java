package org.waggle.driver.run.memory;

import java.util.List;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.GradientCheckpointing;
import org.waggle.common.recipe.Offload;
import org.waggle.common.recipe.RolloutsRecipe;
import org.waggle.driver.run.memory.estimate.RunMemory;
import org.waggle.driver.run.memory.estimate.SlotRange;
import org.waggle.executor.model.QuantizedModels;
import org.waggle.executor.model.lora.LoraTargets;
import org.waggle.executor.model.policy.ModelSpec;

/** A change to a recipe that may save memory. It is suggested only if it lowers the recipe's memory estimate. */
enum Remedy {
    LORA("train a LoRA adapter"),
    NF4("set quantization: nf4 on the model"),
    BFLOAT16("set engine.precision: bfloat16"),
    CHECKPOINTING("set engine.gradient-checkpointing: true"),
    OFFLOAD("set engine.offload: auto"),
    VLLM("generate with vLLM servers, so that the base model can stay in host memory"),
    DIVIDE("divide the model among more GPUs, with engine.gpus-per-lane: auto and engine.lanes: auto"),
    SLOTS("lower engine.slots"),
    MICRO_BATCH("lower engine.micro-batch-tokens"),
    LANES("lower engine.lanes and engine.rollout-lanes"),
    ONE_REPLICA("set engine.state-replicas: 1"),
    JUDGES_BFLOAT16("set precision: bfloat16 on reward models and judges"),
    JUDGES_NF4("set quantization: nf4 on reward models and judges");

    private static final int RANK = 16;
    private static final double MIN_SAVING = 0.05;

    private final String text;

    Remedy(String text) {
        this.text = text;
    }

    String text() {
        return text;
    }

    /** Returns whether a run's hardware allows this change. */
    boolean isPossibleFor(PlacedRun run) {
        return switch (this) {
            case VLLM -> run.device().isGpu();
            case DIVIDE -> run.gpus().span(run.recipe().engine()) < run.gpus().widest();
            default -> true;
        };
    }

    /**
     * Returns the share of a shortfall that the change must remove to be suggested. The default has already divided the
     * model as far as that helps, so dividing it further must end the shortage.
     */
    double leastSaving() {
        return this == DIVIDE ? 1 : MIN_SAVING;
    }

    /** Returns the run with this remedy applied to the fullest extent, such as the fewest possible slots. */
    RunMemory applyTo(RunMemory run) {
        return switch (this) {
            case LORA -> run.withTrained(Remedy::adapted);
            case NF4 ->
                run.withTrained(model -> model.adapter() instanceof Lora ? QuantizedModels.maxQuantized(model) : model);
            case BFLOAT16 -> run.withEngine("precision", Precision.BFLOAT16);
            case CHECKPOINTING -> run.withEngine("gradient-checkpointing", GradientCheckpointing.TRUE);
            case OFFLOAD -> run.withEngine("offload", Offload.AUTO);
            case VLLM -> served(run);
            case DIVIDE -> run.withEngine("gpus-per-lane", Integer.MAX_VALUE).withEngine("lanes", 1);
            case SLOTS -> run.withEngine("slots", SlotRange.of(run).min());
            case MICRO_BATCH -> run.withEngine("micro-batch-tokens", 1);
            case LANES -> run.withEngine("lanes", 1).withEngine("rollout-lanes", 1);
            case ONE_REPLICA -> run.withEngine("state-replicas", "1");
            case JUDGES_BFLOAT16 -> run.withJudges(judge -> judge.with(Precision.BFLOAT16, judge.spec()));
            case JUDGES_NF4 ->
                run.withJudges(
                        judge -> judge.with(judge.judge().precision(), QuantizedModels.maxQuantized(judge.spec())));
        };
    }

    private static ModelSpec adapted(ModelSpec model) {
        return model.adapter() instanceof Lora
                ? model
                : model.with(new Lora(RANK, RANK, LoraTargets.of(model.shape()).allLinear()), model.files());
    }

    private static RunMemory served(RunMemory run) {
        if (!run.engine().gradientCheckpointing().recomputes()
                || run.engine().offload() != Offload.AUTO
                || run.recipe().rollouts() instanceof RolloutsRecipe.Vllm) {
            return run;
        }
        return withServers(run).withEngine("offload", Offload.BASE);
    }

    /** Returns the run as it would be if vLLM servers sampled its rollouts. */
    static RunMemory withServers(RunMemory run) {
        return run.with(
                "rollouts", new RolloutsRecipe.Vllm(List.of("http://planned.invalid"), "", "", 1, 1, 0, false, 0));
    }
}
