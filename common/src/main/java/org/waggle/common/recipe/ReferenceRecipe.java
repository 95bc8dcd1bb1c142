package org.waggle.common.recipe;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Component;
import org.waggle.common.spi.Resource;

/** Selects an objective's reference policy. */
public sealed interface ReferenceRecipe extends Component {
    /** Returns whether the policy is copied to the reference at the start of this step of the phase, counted from 1. */
    default boolean isRefreshedAt(int step) {
        return false;
    }

    @Doc("No reference model, for objectives that need none.")
    record None() implements ReferenceRecipe {}

    /** The model as it was when the phase began. */
    @Doc("A frozen copy of the policy from the start of the phase.")
    record Initial() implements ReferenceRecipe {
        @Override
        public boolean isRefreshedAt(int step) {
            return step == 1;
        }
    }

    @Doc("A frozen copy of the policy that is synchronized with it at a fixed interval.")
    record Periodic(
            @Doc("Synchronization interval in steps, >= 1.") int everySteps) implements ReferenceRecipe {
        public Periodic {
            Check.that(everySteps >= 1, "every-steps", everySteps, "must be >= 1");
        }

        @Override
        public boolean isRefreshedAt(int step) {
            return (step - 1) % everySteps == 0;
        }
    }

    @Doc("The base model with its adapter disabled. Needs no extra weights in memory.")
    record Base() implements ReferenceRecipe {}

    /** A model of its own, which executors load from its files. It is not part of the training state. */
    @Doc("Another language model with the policy's vocabulary, such as the teacher in distillation.")
    record Model(
            @Default("\"\"") @Resource(Resource.Kind.MODEL) @Doc("Hub id, folder or run of the model. Required.")
            String model,

            @Default("auto") @Doc("Quantization of its linear layers; auto keeps that of its files.")
            Quantization quantization)
            implements ReferenceRecipe {}
}
