package org.waggle.service.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.Test;
import org.waggle.driver.train.context.StopSignal;

class TurnsTest {
    private final Turns turns = new Turns();
    private long submitted;

    private Turns.Place join(int priority, boolean canGiveWay) {
        Turns.Place place = new Turns.Place(
                new Job(new Path("run"), StopSignal.never(), List.of()), priority, submitted++, canGiveWay);
        turns.join(place);
        turns.preempt();
        return place;
    }

    @Test
    void aJobThatHasGivenWayGoesOnBeforeLaterOnesOfItsPriority() {
        Turns.Place first = join(0, true);
        Turns.Place idle = join(-1, true);
        Turns.Place later = join(0, true);
        assertThat(first.job().stop().isRequested()).isFalse();
        Turns.Place urgent = join(1, true);

        assertThat(turns.giveWay(first)).isTrue();
        assertThat(first.job().stop().isRequested()).isFalse();
        assertThat(Stream.of(urgent, first, later, idle).map(turns::join)).containsExactly(0, 1, 2, 3);
    }

    @Test
    void aJobThatIsCancelledWhileGivingWayStaysStopped() {
        Turns.Place first = join(0, true);
        join(1, true);
        first.job().cancel();

        assertThat(turns.giveWay(first)).isFalse();
        assertThat(first.job().stop().isRequested()).isTrue();
    }

    @Test
    void aJobThatCouldNotGoOnKeepsItsTurn() {
        Turns.Place evaluation = join(0, false);
        join(1, true);

        assertThat(evaluation.job().stop().isRequested()).isFalse();
    }
}
