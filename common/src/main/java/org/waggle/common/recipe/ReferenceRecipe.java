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

    /** Returns the policy's share in the mixture that replaces the reference at the end of a step; 0 if it stays. */
    default double mixedInAfter(int step) {
        return 0;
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

    /**
     * After each interval, reference = (1 - mixup-alpha) reference + mixup-alpha policy. Paper: TR-DPO
     * (arXiv:2404.09656), whose hard update has an alpha of 1.
     */
    @Doc("A frozen copy of the policy that is synchronized with it at a fixed interval.")
    record Periodic(
            @Doc("Synchronization interval in steps, >= 1.") int everySteps,

            @Default("1")
            @Doc(
                    "The policy's share of each trained parameter of the new reference, in (0, 1]. The rest is the old one.")
            double mixupAlpha)
            implements ReferenceRecipe {
        public Periodic {
            Check.that(everySteps >= 1, "every-steps", everySteps, "must be >= 1");
            Check.that(mixupAlpha > 0 && mixupAlpha <= 1, "mixup-alpha", mixupAlpha, "must be in (0, 1]");
        }

        @Override
        public boolean isRefreshedAt(int step) {
            return step == 1 || (mixupAlpha == 1 && (step - 1) % everySteps == 0);
        }

        @Override
        public double mixedInAfter(int step) {
            return mixupAlpha < 1 && step % everySteps == 0 ? mixupAlpha : 0;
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
