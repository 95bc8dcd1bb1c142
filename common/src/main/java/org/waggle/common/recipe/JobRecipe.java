package org.waggle.common.recipe;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Job;

/** A recipe that runs a {@link Job}. */
@Doc("A run of an algorithm that has no language model.")
public record JobRecipe(
        @Doc("Name of the run and its default folder.") String name,
        @Default("1") @Doc("Random seed.") long seed,
        @Doc("The algorithm and its settings.") Job job,

        @Default("{}") @Doc("Checkpoint frequency and retention.")
        Checkpoints checkpoints) {
    public JobRecipe {
        RunName.require(name);
    }

    /** The keys of {@link CheckpointRecipe} that apply to a job. */
    public record Checkpoints(
            @Default("50") @Doc("Checkpoint interval in steps. The first and the last step are always saved.")
            int every,

            @Default("1") @Doc("Number of most recent checkpoints to keep.")
            int keepLast) {
        public Checkpoints {
            Check.that(every >= 1, "every", every, "must be >= 1");
            Check.that(keepLast >= 1, "keep-last", keepLast, "must be >= 1");
        }
    }
}
