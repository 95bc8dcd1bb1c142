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
    /** Returns the probability with which supervised phases zero each input of the adapter. */
    default double dropout() {
        return 0;
    }

    private static void checkDropout(double rate) {
        // The engine takes it as float32.
        Check.that(rate >= 0 && (float) rate < 1, "dropout", rate, "must be in [0, 1)");
    }

    @Doc("Full fine-tuning: all weights are trained.")
    record None() implements AdapterRecipe {}

    /** Continues training the adapter that an earlier phase or run saved in the model's folder. */
    @Doc("Continues training the adapter stored in the model's folder.")
    record Kept(
            @Default("0") @Doc("LoRA dropout in supervised phases, in [0, 1). The folder's rate is not used.")
            double dropout)
            implements AdapterRecipe {

        public Kept {
            checkDropout(dropout);
        }
    }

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

            @Default("uniform")
            @Doc("Initialization of A: uniform (Kaiming), or gaussian with standard deviation 1 / rank. B starts at 0.")
            Init init,

            @Default("0")
            @Doc(
                    "Probability that an input of A is zeroed in supervised phases, in [0, 1). RL and evaluation have no dropout.")
            double dropout,

            @Default("[]")
            @Doc("Layers whose targets are adapted, counted from 0 (PEFT's layers_to_transform); empty for all.")
            List<Integer> layers,

            @Default("[]")
            @Doc("Modules that are trained in full and saved with the adapter: embeddings, lm_head or norms.")
            List<String> modulesToSave,

            @Default("false")
            @Doc("Whether tied embeddings stay tied to the LM head if modules-to-save names either. Otherwise only the"
                    + " named ones are trained, separately.")
            boolean ensureWeightTying)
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
            this(rank, alpha, targets, Init.UNIFORM, 0, List.of(), List.of(), false);
        }

        public Lora {
            Check.that(rank >= 1, "rank", rank, "must be >= 1");
            Check.positive("alpha", alpha);
            Check.that(!targets.isEmpty(), "targets", targets, "must name at least one target module");
            targets = List.copyOf(new TreeSet<>(targets));
            checkDropout(dropout);
            Check.that(layers.stream().allMatch(layer -> layer >= 0), "layers", layers, "must be >= 0");
            layers = List.copyOf(new TreeSet<>(layers));
            modulesToSave = List.copyOf(new TreeSet<>(modulesToSave));
        }

        /** Returns a copy with another dropout rate. */
        public Lora withDropout(double rate) {
            return new Lora(rank, alpha, targets, init, rate, layers, modulesToSave, ensureWeightTying);
        }

        /** Returns a copy on other layers. */
        public Lora withLayers(List<Integer> others) {
            return new Lora(rank, alpha, targets, init, dropout, others, modulesToSave, ensureWeightTying);
        }

        /** Returns alpha / rank, the scale of the product B A. */
        public double scale() {
            return alpha / rank;
        }
    }
}
