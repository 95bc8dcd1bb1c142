package org.waggle.common.recipe;

import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Component;

/** What a phase does with the rows that are left at the end of a pass over its data. */
public sealed interface LastBatch extends Component {
    /** Returns how many of a dataset's rows one pass trains on. */
    default long usedRows(long rows, int batchSize) {
        return rows;
    }

    /** Returns the rule that applies in a phase, with {@code auto} resolved. */
    default LastBatch in(PhaseRecipe phase) {
        return this;
    }

    /**
     * The default: fills the batch unless the phase sets {@code passes}. With passes, it drops the remaining rows when
     * training on rewards, and otherwise uses a smaller batch.
     */
    @Doc("Without passes, filled. With passes, as in TRL: dropped in a phase that trains on rewards, else smaller.")
    record Auto() implements LastBatch {
        @Override
        public LastBatch in(PhaseRecipe phase) {
            if (phase.passes() == 0) {
                return new Filled();
            }
            return phase.trains() && phase.signals().contains(TrainingSignal.REWARDS) ? new Dropped() : new Smaller(1);
        }
    }

    @Doc("Fills the batch with the first rows of the next pass.")
    record Filled() implements LastBatch {}

    /** Trains on the remaining rows as a smaller batch, as transformers' Trainer does. */
    @Doc("Trains on the remaining rows as a smaller batch.")
    record Smaller(
            @Default("1")
            @Doc(
                    "Cuts that batch to a multiple of this size, as dataloader_drop_last does under gradient accumulation.")
            int multipleOf)
            implements LastBatch {
        public Smaller {
            Check.that(multipleOf >= 1, "multiple-of", multipleOf, "must be >= 1");
        }

        @Override
        public long usedRows(long rows, int batchSize) {
            return rows - rows % batchSize % multipleOf;
        }
    }

    /** Skips the remaining rows, as TRL's GRPOTrainer does. */
    @Doc("Skips the remaining rows. Each pass is shuffled anew, so they differ between passes.")
    record Dropped() implements LastBatch {
        @Override
        public long usedRows(long rows, int batchSize) {
            return rows - rows % batchSize;
        }
    }
}
