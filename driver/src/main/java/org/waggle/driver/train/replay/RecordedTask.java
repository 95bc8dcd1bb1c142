package org.waggle.driver.train.replay;

import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Task;

/** The placeholder task of a phase that replays recorded completions. It has a size but provides no problems. */
public record RecordedTask(RecordedSamples samples) implements Task {
    @Override
    public long size(Split split) {
        return split == Split.TRAIN ? samples.groups() : 0;
    }

    @Override
    public Problem problem(Seed seed, Split split, long index) {
        throw RunException.input("Cannot sample problem %d: its completions are recorded", index);
    }
}
