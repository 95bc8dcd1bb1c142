package org.waggle.driver.run.memory.estimate;

import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.Collectors;
import org.waggle.common.architecture.Block;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.SavedModules;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.general.NetworkShape;
import org.waggle.executor.policy.ModelSpec;

/**
 * The sizes of what a text model's adapter needs besides its factors.
 *
 * @param copied values of its {@code modules-to-save}
 * @param head values of its LM head, if that is not the base's own or was untied
 * @param temporary bytes per token of dropout's temporary tensors in one product
 * @param layerMasks bytes per token of the masks that autograd keeps of the largest layer
 * @param allMasks the same for all layers
 */
record AdapterSizes(long copied, long head, long temporary, long layerMasks, long allMasks) {
    /** Bytes per input: the product of its keys, its mask, and what remains of it and of its gradient. */
    private static final long TEMPORARY_BYTES = Integer.BYTES + 1 + 2 * Float.BYTES;

    static AdapterSizes of(ModelSpec spec) {
        if (!(spec.adapter() instanceof Lora lora) || !(spec.shape() instanceof TextShape shape)) {
            return new AdapterSizes(0, 0, 0, 0, 0);
        }
        SavedModules saved = new SavedModules(shape, lora);
        List<Parameter> copied = saved.copied();
        boolean hasHead = saved.untiedHead().or(saved::sharedCopy).isPresent()
                || copied.stream().anyMatch(parameter -> parameter.role() == Role.LM_HEAD);
        List<AdapterLayout.Target> dropped =
                lora.dropout() > 0 ? AdapterLayout.of(shape, lora).targets() : List.of();
        // The tuned path computes each mask again.
        LongSummaryStatistics layers =
                shape instanceof NetworkShape general ? masksByLayer(general, dropped) : new LongSummaryStatistics();
        return new AdapterSizes(
                copied.stream().mapToLong(Parameter::size).sum(),
                hasHead ? (long) shape.vocabulary() * shape.hidden() : 0,
                TEMPORARY_BYTES
                        * dropped.stream()
                                .mapToLong(target -> target.a().columns())
                                .max()
                                .orElse(0),
                Math.max(0, layers.getMax()),
                layers.getSum());
    }

    /**
     * A mask has a byte for each input. A token visits few experts, so its masks are no larger than its activations.
     */
    private static LongSummaryStatistics masksByLayer(NetworkShape shape, List<AdapterLayout.Target> targets) {
        long most = Float.BYTES
                * shape.network().layers().stream()
                        .mapToLong(Block::activations)
                        .max()
                        .orElse(0);
        return targets.stream()
                .collect(Collectors.groupingBy(
                        target -> AdapterLayout.layer(target.base().module()),
                        Collectors.summingLong(target -> target.a().columns())))
                .values()
                .stream()
                .mapToLong(bytes -> Math.min(bytes, most))
                .summaryStatistics();
    }

    /** Bounds the bytes per token that dropout adds to a gradient pass. */
    long masks(Activations activations) {
        return temporary + (activations == Activations.KEPT ? allMasks : layerMasks);
    }
}
