package org.waggle.executor.call.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpHeaders;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RetryAfterTest {
    private static final String NOW = "Fri, 04 Dec 2026 08:49:37 GMT";

    private static Optional<Duration> asked(String value) {
        return RetryAfter.of(
                HttpHeaders.of(Map.of("retry-after", List.of(value), "date", List.of(NOW)), (name, content) -> true));
    }

    @Test
    void secondsAreTakenAsTheyAre() {
        assertThat(asked("120")).contains(Duration.ofMinutes(2));
        assertThat(asked("0.25")).contains(Duration.ofMillis(250));
    }

    @Test
    void aDateIsComparedWithTheServicesOwnClock() {
        assertThat(asked("Fri, 04 Dec 2026 08:50:57 GMT")).contains(Duration.ofSeconds(80));
    }

    @Test
    void aDateWithoutAClockBesideItIsComparedWithOurs() {
        ZonedDateTime until = ZonedDateTime.now(ZoneOffset.UTC).plusHours(1);
        HttpHeaders headers = HttpHeaders.of(
                Map.of("Retry-After", List.of(DateTimeFormatter.RFC_1123_DATE_TIME.format(until))),
                (name, content) -> true);
        assertThat(RetryAfter.of(headers).orElseThrow()).isBetween(Duration.ofMinutes(59), Duration.ofHours(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "-5", "soon", "99999999999999999999", "1e9", "Fri, 04 Dec 2026 08:49:36 GMT"})
    void whatIsOverOrUnreadableAsksForNothing(String value) {
        assertThat(asked(value)).isEmpty();
    }

    @Test
    void millisecondsTakePrecedence() {
        HttpHeaders both = HttpHeaders.of(
                Map.of("Retry-After", List.of("1"), "retry-after-ms", List.of("250")), (name, value) -> true);
        assertThat(RetryAfter.of(both)).hasValue(Duration.ofMillis(250));
    }
}
