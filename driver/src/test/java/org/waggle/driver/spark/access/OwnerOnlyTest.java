package org.waggle.driver.spark.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OwnerOnlyTest {
    private static final String HEADER =
            "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid";
    /** The server's end of a connection from port 50000 to port 4040. */
    private static final String OF_SERVER =
            "   1: 0100007F:0FC8 0100007F:C350 01 00000000:00000000 00:00000000 00000000  1000        0 71 1";

    @Test
    void theUserAndRootAreAdmitted() {
        assertThat(admits(client("0100007F", "01", 1000))).isTrue();
        assertThat(admits(client("0000000000000000FFFF00000100007F", "01", 0))).isTrue();
    }

    @Test
    void anotherUserIsRefusedAlsoFromTheSamePortOfAnotherAddress() {
        assertThat(admits(client("0100007F", "01", 1001))).isFalse();
        assertThat(admits(client("0100007F", "01", 1000), client("0200007F", "01", 1001)))
                .isFalse();
    }

    @Test
    void aClientThatHasClosedItsSocketOrIsNotListedIsRefused() {
        assertThat(admits(client("0100007F", "05", 0))).isFalse();
        assertThat(admits()).isFalse();
    }

    private static String client(String address, String state, int user) {
        return "  12: %s:C350 %<s:0FC8 %s 00000000:00000000 00:00000000 00000000 %5d        0 72 1"
                .formatted(address, state, user);
    }

    private static boolean admits(String... clients) {
        List<String> rows = new ArrayList<>(List.of(HEADER, OF_SERVER));
        rows.addAll(List.of(clients));
        return OwnerOnly.isOwnedBy("1000", rows, 50000, 4040);
    }
}
