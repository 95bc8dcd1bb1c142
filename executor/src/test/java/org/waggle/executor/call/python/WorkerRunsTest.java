package org.waggle.executor.call.python;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class WorkerRunsTest {
    @Test
    void anIdTellsWhichEarlierRunsHadEnded() {
        String training = WorkerRuns.open();
        String ended = WorkerRuns.open();
        WorkerRuns.close(ended);
        String next = WorkerRuns.open();
        String later = WorkerRuns.open();
        List.of(training, next, later).forEach(WorkerRuns::close);

        assertThat(List.of(training, ended, next, later, "", "another" + ended))
                .filteredOn(run -> WorkerRuns.endedBefore(run, next))
                .containsExactly(ended);
    }
}
