package org.waggle.executor.score.reward;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.waggle.common.data.Completion;
import org.waggle.common.data.StopReason;
import org.waggle.executor.Examples;

class FinishedTest {
    private static Completion stopped(int sample, StopReason stop) {
        Completion drawn = Examples.completion(sample, "4");
        return new Completion(sample, drawn.tokens(), drawn.text(), drawn.trace(), stop, drawn.origin(), drawn.extra());
    }

    @Test
    void onlyWhatWasCutOffIsUnfinished() {
        assertThat(new Finished().score(Examples.PROBLEM, stopped(0, StopReason.END_OF_SEQUENCE)))
                .isEqualTo(1);
        assertThat(new Finished().score(Examples.PROBLEM, stopped(0, StopReason.STOP_STRING)))
                .isEqualTo(1);
        assertThat(new Finished().score(Examples.PROBLEM, stopped(0, StopReason.LENGTH)))
                .isZero();
    }
}
