package org.waggle.driver.train.stage.heldout;

import java.util.Optional;
import org.waggle.common.recipe.Quantization;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.spark.state.NodeModels;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.stage.PolicyGather;
import org.waggle.driver.train.stage.PublishStage;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.rollout.vllm.QuantizationProbe;
import org.waggle.executor.rollout.vllm.VersionProbe;

/** Verifies the vLLM servers before the first step of a run that evaluates on them or has a quantized base. */
record ServerCheckStage(RunContext context) {
    void run(Policies policies) {
        ModelSpec spec = context.specs().get(0);
        boolean isQuantized = spec.quantization() != Quantization.NONE;
        if (context.servers().isEmpty() || !(isQuantized || new HeldOutSampling(context).usesServers())) {
            return;
        }
        context.describe("check the vLLM servers");
        PublishStage publish = new PublishStage(context);
        if (isQuantized) {
            probe(policies, publish.probePrompt()).ifPresent(context.servers().orElseThrow()::require);
        }
        publish.serve(policies);
    }

    private Optional<QuantizationProbe> probe(Policies policies, int[] prompt) {
        PolicyGather gather = PolicyGather.of(context, policies);
        return Transfers.collect(context.inLanes(Transfers.indices(context.spark(), 1)
                        .flatMap(task -> probeHere(gather, prompt).stream().iterator())))
                .stream()
                .findFirst();
    }

    /**
     * Scores the probe sequence, with which the servers are verified, under both the unquantized model and the
     * trainer's quantized base. The unquantized model goes first, so that its device memory is freed before the base is
     * loaded.
     */
    private static Optional<QuantizationProbe> probeHere(PolicyGather gather, int[] prompt) {
        NodeModels nodes = gather.nodes().value();
        ComputeSettings settings = gather.settings();
        return QuantizationProbe.ofOriginal(nodes.specs().get(0), nodes.bases().get(0), settings, prompt)
                .map(original -> new QuantizationProbe(
                        gather.useBase(0, base -> VersionProbe.of(base.policy(), prompt)), original));
    }
}
