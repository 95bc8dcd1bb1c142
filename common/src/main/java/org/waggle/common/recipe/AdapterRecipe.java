package org.waggle.common.recipe;

import java.util.List;
import java.util.TreeSet;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Component;

/** Selects full fine-tuning or an adapter. */
public sealed interface AdapterRecipe extends Component {
    /** Full fine-tuning. */
    @Doc("Full fine-tuning: all weights are trained.")
    record None() implements AdapterRecipe {}

    /** Continues training the adapter that an earlier phase or run saved in the model's folder. */
    @Doc("Continues training the adapter stored in the model's folder.")
    record Kept() implements AdapterRecipe {}

    /**
     * A low-rank adapter (LoRA, arXiv:2106.09685): each target matrix W is used as W + alpha / rank × B A, where A has
     * {@code rank} rows and B as many columns.
     */
    @Doc("Low-rank adaptation (LoRA): freezes the base model and adds alpha / rank × B A to each target matrix.")
    record Lora(
            @Default("16") @Doc("LoRA rank (r), >= 1.") int rank,

            @Default("32") @Doc("LoRA alpha, > 0. The update is scaled by alpha / rank.")
            double alpha,

            @Auto(Choice.LORA_TARGETS)
            @Doc(
                    "Target modules by the model's own names, such as [q_proj, v_proj] or [attn.c_proj]; or"
                            + " all-linear, query-value, any-of NAME NAME … (skips those that the model lacks) or matching REGEX.")
            List<String> targets,

            @Later
            @Default("uniform")
            @Doc("Initialization of A: uniform (Kaiming), or gaussian with standard deviation 1 / rank. B starts at 0.")
            Init init)
            implements AdapterRecipe {
        /** The distribution of the initial values of LoRA's down-projection matrix A. */
        public enum Init {
            /** Uniform within ±1 / √columns, PEFT's default. */
            UNIFORM,
            /** Normal with standard deviation 1 / rank. */
            GAUSSIAN
        }

        /** An adapter with the uniform initialization. */
        public Lora(int rank, double alpha, List<String> targets) {
            this(rank, alpha, targets, Init.UNIFORM);
        }

        /** Checks every range. */
        public Lora {
            Check.that(rank >= 1, "rank", rank, "must be >= 1");
            Check.that(alpha > 0 && Double.isFinite(alpha), "alpha", alpha, "must be > 0");
            Check.that(!targets.isEmpty(), "targets", targets, "must name at least one target module");
            targets = List.copyOf(new TreeSet<>(targets));
        }

        /** Returns alpha / rank, the scale of the product B A. */
        public double scale() {
            return alpha / rank;
        }
    }
}
