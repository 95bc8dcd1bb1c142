package org.waggle.service.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.UnknownHostException;
import java.util.Map;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.service.page.ServerToken;

class ServeCommandTest {
    @Test
    void theModelCacheHasTheAutomaticLimitUnlessAnotherIsSet() {
        String limit = "WAGGLE_MODEL_CACHE_SIZE";

        assertThat(ServeCommand.variables(Map.of("HOME", "/ada"))).isEqualTo(Map.of("HOME", "/ada", limit, "auto"));
        assertThat(ServeCommand.variables(Map.of(limit, "9g"))).containsEntry(limit, "9g");
    }

    @ParameterizedTest
    @CsvSource({"0.0.0.0, localhost", "::, localhost", "127.0.0.1, localhost", "192.0.2.1, 192.0.2.1"})
    void theServerNamesAHostThatClientsCanConnectTo(String address, String host) throws UnknownHostException {
        assertThat(ServeCommand.reachable(address)).isEqualTo(host);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "secret\n"})
    void aTokenThatNoClientCouldSendIsRefused(String token) {
        SparkConf conf = new SparkConf(false).set("spark.connect.authenticate.token", token);

        assertThatThrownBy(() -> ServerToken.settings(conf)).hasMessageContaining("not empty");
    }
}
