package org.waggle.flow.task;

import java.util.List;
import java.util.Map;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Task;

/** A task that cycles through a list of prompts. The held-out split uses the same prompts with new noise. */
@Doc("Prompts listed in the recipe, for a diffusion model. Evaluation uses the same prompts with other noise.")
public record PromptList(
        @Default("['']") @Doc("The prompts; the default suits an unconditional model.")
        List<String> prompts,

        @Default("32") @Doc("Number of problems to evaluate on, >= 0.")
        int heldOut)
        implements Task {
    public PromptList {
        Check.that(!prompts.isEmpty(), "prompts", prompts, "must have at least one prompt");
        Check.that(heldOut >= 0, "held-out", heldOut, "must be >= 0");
        prompts = List.copyOf(prompts);
    }

    @Override
    public long size(Split split) {
        return split == Split.TRAIN ? Long.MAX_VALUE : heldOut;
    }

    @Override
    public Problem problem(Seed seed, Split split, long index) {
        int position = (int) (index % prompts.size());
        return new Problem("prompt-" + position, prompts.get(position), "", Map.of());
    }

    @Override
    public boolean hasDemonstrations() {
        return false;
    }

    @Override
    public boolean supports(String mediaType) {
        return !mediaType.equals(Attachment.TEXT);
    }
}
