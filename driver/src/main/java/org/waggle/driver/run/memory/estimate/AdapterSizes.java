package org.waggle.driver.run.memory.estimate;

import java.util.List;
import org.waggle.common.architecture.Weight.Role;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.SavedModules;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.model.policy.ModelSpec;

/**
 * The sizes of what a text model's adapter needs besides its factors.
 *
 * @param copied values of its {@code modules-to-save}
 * @param head values of its LM head, if that is not the base's own or was untied
 * @param masks bytes per token of dropout's temporary tensors in one product; each pass computes its masks again
 */
record AdapterSizes(long copied, long head, long masks) {
    static final AdapterSizes NONE = new AdapterSizes(0, 0, 0);

    /** Bytes per input: the product of its keys, its mask, and what remains of it and of its gradient. */
    private static final long TEMPORARY_BYTES = Integer.BYTES + 1 + 2 * Float.BYTES;

    /** Returns the sizes for what one part of the model holds of the adapter. */
    AdapterSizes within(AdapterLayout part) {
        long own = part.wholes().stream()
                .filter(whole -> !whole.base().isValueHead())
                .mapToLong(whole -> whole.own().size())
                .sum();
        return new AdapterSizes(own, head, masks);
    }

    static AdapterSizes of(ModelSpec spec) {
        if (!(spec.adapter() instanceof Lora lora) || !(spec.shape() instanceof TextShape shape)) {
            return NONE;
        }
        SavedModules saved = new SavedModules(shape, lora);
        List<Parameter> copied = saved.copied();
        boolean hasHead = saved.untiedHead().or(saved::sharedCopy).isPresent()
                || copied.stream().anyMatch(parameter -> parameter.role() == Role.LM_HEAD);
        List<AdapterLayout.Target> dropped =
                lora.dropout() > 0 ? AdapterLayout.of(shape, lora).targets() : List.of();
        return new AdapterSizes(
                copied.stream().mapToLong(Parameter::size).sum(),
                hasHead ? (long) shape.vocabulary() * shape.hidden() : 0,
                TEMPORARY_BYTES
                        * dropped.stream()
                                .mapToLong(target -> target.a().columns())
                                .max()
                                .orElse(0));
    }
}
