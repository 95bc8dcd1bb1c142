package org.waggle.common.recipe;

import java.io.Serializable;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Precision;
import org.waggle.common.failure.Check;

/**
 * Parallelism, precision and memory settings. Results depend on the partitioning set here, never on the number of
 * executors or cores.
 */
@Doc("Parallelism, precision and memory settings. Results depend on these, not on the number of executors or"
        + " cores.")
public record EngineRecipe(
        @Auto(Choice.LANES) @Doc("Number of data-parallel workers (lanes) that compute gradients.")
        int lanes,

        @Auto(Choice.THREADS) @Doc("Number of libtorch threads per gradient lane.")
        int threadsPerLane,

        @Default("1")
        @Auto(Choice.GPUS_PER_LANE)
        @Doc(
                "Number of an executor's GPUs among which a gradient lane divides a language model's layers, so that a larger"
                        + " model fits. Rollouts still need a whole copy on each GPU, or vLLM. Defaults to auto if lanes is auto.")
        int gpusPerLane,

        @Default("1")
        @Auto(Choice.LANES_PER_TASK)
        @Doc("Number of gradient lanes in one Spark task, which sums their gradients on its GPUs before the shuffle."
                + " With fewer GPUs, the lanes take turns. Defaults to auto if lanes is auto.")
        int lanesPerTask,

        @Auto(Choice.LANES)
        @Doc("Number of data-parallel workers for generation. Use one per GPU; on CPUs, fewer lanes with more"
                + " threads need less memory bandwidth.")
        int rolloutLanes,

        @Auto(Choice.THREADS) @Doc("Number of libtorch threads per rollout lane.")
        int threadsPerRolloutLane,

        @Auto(Choice.SHARDS) @Doc("Number of shards for a model's weights, optimizer state and gradients.")
        int shards,

        @Default("float32")
        @Auto(Choice.GRADIENT_TRANSPORT)
        @Doc("Data type of shuffled gradients; bfloat16 halves the traffic but rounds the values. If lanes is auto, it"
                + " defaults to auto: bfloat16 between several GPU executors, unless precision is float32.")
        GradientTransport gradientTransport,

        @Auto(Choice.SLOTS)
        @Doc("Generation batch size: sequences decoded concurrently per rollout lane. The KV cache grows with it.")
        int slots,

        @Default("0")
        @Doc(
                "Limit on a rollout lane's KV cache on a GPU, in MiB. When it is full, sequences wait; four always fit. 0 gives"
                        + " every slot room for the longest sequence or, if slots is auto, as much of that as fits.")
        int kvCacheMib,

        @Auto(Choice.MICRO_BATCH)
        @Doc("Micro-batch size for gradient accumulation, in tokens per forward and backward pass. A shared prompt"
                + " counts once.")
        int microBatchTokens,

        @Default("auto")
        @Doc("Recomputes activations in the backward pass, which saves memory and takes about a third longer. auto does"
                + " so on GPUs, and on CPUs that lack the memory to keep them. Does not affect gradients.")
        GradientCheckpointing gradientCheckpointing,

        @Default("auto")
        @Doc("What stays in host memory instead of on the GPU: none, activations (the checkpointed layer inputs), base"
                + " (also a LoRA base model; generation then needs vLLM) or auto (the least that fits). Requires"
                + " gradient checkpointing. Does not affect gradients.")
        Offload offload,

        @Default("1024") @Doc("Chunk size of the LM head in tokens, which limits the memory for logits.")
        int headChunkTokens,

        @Default("bfloat16")
        @Doc("Compute precision. bfloat16 is mixed precision, with float32 master weights, gradients and optimizer"
                + " state. CPUs without bfloat16 instructions compute in float32 on the rounded weights. So do GPUs"
                + " before Volta, on which it defaults to float32.")
        Precision precision,

        @Default("true")
        @Doc("Whether a GPU computes a language model's gradients in a fixed order, so that runs are bitwise"
                + " reproducible. false lets FlashAttention add in any order, which saves it work and memory.")
        boolean deterministic,

        @Default("30")
        @Doc("Timeout in seconds for one component call, such as scoring a group. The run fails if it is exceeded.")
        int componentTimeoutSeconds,

        @Default("auto")
        @Doc("Stage-level scheduling: profiles (dynamic allocation; GPU executors generate and train, others score),"
                + " task-profiles (static allocation; scoring tasks reserve no GPU), plain (none) or auto. Does not"
                + " affect results.")
        PlacementRecipe placement,

        @NameOrIndex
        @Default(StateReplicas.AUTO)
        @Doc("Copies of the optimizer state on a cluster: 1, 2 or auto. With 2, a lost executor costs no step. With 1,"
                + " updates are faster, but a loss repeats up to about ten minutes. auto uses 2 if that is cheap or"
                + " executors are being lost. Does not affect results, and may change on resume.")
        String stateReplicas)
        implements Serializable {
    public EngineRecipe {
        Check.that(lanes >= 1, "lanes", lanes, "must be >= 1");
        Check.that(threadsPerLane >= 1, "threads-per-lane", threadsPerLane, "must be >= 1");
        Check.that(gpusPerLane >= 1, "gpus-per-lane", gpusPerLane, "must be >= 1");
        Check.that(lanesPerTask >= 1, "lanes-per-task", lanesPerTask, "must be >= 1");
        Check.that(rolloutLanes >= 1, "rollout-lanes", rolloutLanes, "must be >= 1");
        Check.that(threadsPerRolloutLane >= 1, "threads-per-rollout-lane", threadsPerRolloutLane, "must be >= 1");
        Check.that(shards >= 1, "shards", shards, "must be >= 1");
        Check.that(slots >= 4, "slots", slots, "must be >= 4: fewer rows round differently");
        Check.that(kvCacheMib >= 0, "kv-cache-mib", kvCacheMib, "must be >= 0");
        Check.that(microBatchTokens >= 1, "micro-batch-tokens", microBatchTokens, "must be >= 1");
        Check.that(headChunkTokens >= 1, "head-chunk-tokens", headChunkTokens, "must be >= 1");
        Check.that(componentTimeoutSeconds >= 1, "component-timeout-seconds", componentTimeoutSeconds, "must be >= 1");
        Check.that(
                gradientCheckpointing.recomputes() || !offload.movesActivations(),
                "offload",
                Names.of(offload),
                "requires gradient-checkpointing: true");
        stateReplicas = StateReplicas.validated(stateReplicas);
    }
}
