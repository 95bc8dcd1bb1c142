package org.waggle.service.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.UnknownHostException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServeCommandTest {
    @Test
    void theModelCacheHasTheAutomaticLimitUnlessAnotherIsSet() {
        String limit = "WAGGLE_MODEL_CACHE_SIZE";

        assertThat(ServeCommand.variables(Map.of("HOME", "/ada"))).isEqualTo(Map.of("HOME", "/ada", limit, "auto"));
        assertThat(ServeCommand.variables(Map.of(limit, "9g"))).containsEntry(limit, "9g");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "::", "192.0.2.1"})
    void anAddressBeyondLoopbackNeedsAToken(String address) {
        assertThatThrownBy(() -> ServeCommand.requireProtected(address, null)).hasMessageContaining("without a token");
        assertThatCode(() -> ServeCommand.requireProtected(address, "secret")).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @CsvSource({"0.0.0.0, localhost", "::, localhost", "127.0.0.1, localhost", "192.0.2.1, 192.0.2.1"})
    void theServerNamesAHostThatClientsCanConnectTo(String address, String host) throws UnknownHostException {
        assertThat(ServeCommand.reachable(address)).isEqualTo(host);
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "localhost", "::1"})
    void loopbackNeedsNoToken(String address) {
        assertThatCode(() -> ServeCommand.requireProtected(address, null)).doesNotThrowAnyException();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "secret\n"})
    void aTokenThatNoClientCouldSendIsRefused(String token) {
        assertThatThrownBy(() -> ServeCommand.requireProtected("0.0.0.0", token))
                .hasMessageContaining("not empty");
    }
}
