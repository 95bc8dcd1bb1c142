package org.waggle.driver.spark.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.FloatBuffer;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.recipe.GradientTransport;
import org.waggle.driver.spark.state.LocalGradientTransfer.Ticket;

/** Gradients that stay where they are. */
class LocalGradientTransferTest {
    private static GradientShard part(int lane, float value) {
        FloatBuffer values = FloatBuffer.wrap(new float[] {value});
        return new GradientShard(lane, () -> values, GradientTransport.FLOAT32, new WeightedSums());
    }

    private static Ticket ticket(GradientShard left) {
        return Objects.requireNonNull(left.ticket());
    }

    @Test
    void aTicketIsWorthThePartThatItWasGivenFor() {
        LocalGradientTransfer transfer = LocalGradientTransfer.begin();
        Ticket first = ticket(transfer.leave(3, part(0, 5)));
        Ticket second = ticket(transfer.leave(3, part(1, 7)));

        assertThat(LocalGradientTransfer.redeem(second).values().get()).isEqualTo(7);
        assertThat(LocalGradientTransfer.redeem(first).values().get()).isEqualTo(5);
        assertThatThrownBy(() -> LocalGradientTransfer.redeem(first))
                .hasMessage("Cannot sum shard 3: the gradient of lane 0 is gone");
        transfer.finish();
    }

    @Test
    void aFinishedHandoverHasFreedItsMemoryAndTakesNoTickets() {
        LocalGradientTransfer transfer = LocalGradientTransfer.begin();
        AtomicInteger freed = new AtomicInteger();
        Ticket ticket = ticket(transfer.leave(0, part(0, 1)));
        transfer.freeing(freed::incrementAndGet);
        assertThat(freed).hasValue(0);

        transfer.finish();

        assertThat(freed).hasValue(1);
        assertThatThrownBy(() -> LocalGradientTransfer.redeem(ticket))
                .hasMessage("Cannot sum shard 0: the gradient of lane 0 is gone");
    }
}
