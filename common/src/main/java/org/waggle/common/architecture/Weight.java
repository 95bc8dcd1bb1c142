package org.waggle.common.architecture;

import java.io.Serializable;
import java.util.List;
import org.waggle.common.failure.Check;

/**
 * One tensor of a checkpoint.
 *
 * @param name its key in transformers' state dict
 * @param shape its extents: at least one, each positive
 * @param role how the forward pass uses it
 */
public record Weight(String name, List<Integer> shape, Role role) implements Serializable {
    /** How a weight is used, which decides what LoRA and decoding may do with it. */
    public enum Role {
        /** An embedding table [entries, width], read by the script function {@code lookup}. */
        EMBEDDING,
        /** A linear layer's matrix [outputs, inputs], used by the script function {@code dense}. */
        LINEAR,
        /** A matrix [inputs, outputs] for {@code dense_transposed}, like GPT-2's Conv1D. */
        TRANSPOSED_LINEAR,
        /** An untied LM head, [vocabulary, hidden]. */
        LM_HEAD,
        /** Part of a value or classification head, which LoRA trains in full. */
        CLASSIFIER,
        /** A bias, or any other tensor that the forward pass reads with the script function {@code param}. */
        OTHER,
        /** A constant that is stored with the weights, and gets neither a gradient nor weight decay. */
        BUFFER,
        /**
         * Used as {@link #LINEAR}, but an expert's matrix that is no module in transformers. PEFT's
         * {@code target_modules} therefore never select it, and neither do the rules that imitate them.
         */
        STACKED_LINEAR,
        /**
         * As {@link #STACKED_LINEAR}, but used as {@link #TRANSPOSED_LINEAR}. Transformers reads such matrices and
         * their biases only as stacks, so they are also written that way.
         */
        STACKED_TRANSPOSED_LINEAR,
        /**
         * A {@link #BUFFER} that is added to the scores of experts only to choose among them. It is read minus its
         * median, which changes no choice: published values lie so close together, and so far from 0, that bfloat16
         * would round their differences away.
         */
        ROUTING_BIAS
    }

    public Weight {
        shape = List.copyOf(shape);
        boolean isPositive = !shape.isEmpty() && shape.stream().allMatch(extent -> extent >= 1);
        Check.that(isPositive, "shape of " + name, shape, "must have extents >= 1");
    }

    /** Returns the name without its last part: {@code lm_head} for {@code lm_head.weight}. */
    public String module() {
        return name.substring(0, Math.max(0, name.lastIndexOf('.')));
    }

    /** Returns what precedes the module's own name: {@code mlp.} for {@code mlp.up_proj.weight}. */
    public String parent() {
        return module().substring(0, module().lastIndexOf('.') + 1);
    }
}
