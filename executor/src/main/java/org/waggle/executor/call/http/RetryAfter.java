package org.waggle.executor.call.http;

import java.net.http.HttpHeaders;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Parses the {@code Retry-After} header, in seconds or as a date (RFC 9110, 10.2.3), or OpenAI's more precise
 * {@code retry-after-ms}. A date is compared with the response's {@code Date} header, to allow for clock skew. Invalid
 * values and past dates are ignored.
 */
final class RetryAfter {
    private static final String NAME = "Retry-After";
    /** Matches a numeric delay. The HTTP standard allows only integer seconds, but some services send fractions. */
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}(?:\\.[0-9]{1,9})?");

    private RetryAfter() {}

    /** Returns the delay that the response headers request, if it is positive. */
    static Optional<Duration> of(HttpHeaders headers) {
        String asked = headers.firstValue(NAME).orElse("").strip();
        return number(headers.firstValue("retry-after-ms").orElse("").strip(), 1)
                .or(() -> number(asked, 1000))
                .or(() -> date(asked).map(until -> Duration.between(now(headers), until)))
                .filter(duration -> !duration.isNegative() && !duration.isZero());
    }

    private static Optional<Duration> number(String text, int unitMillis) {
        return NUMBER.matcher(text).matches()
                ? Optional.of(Duration.ofMillis(Math.round(Double.parseDouble(text) * unitMillis)))
                : Optional.empty();
    }

    private static Instant now(HttpHeaders headers) {
        return headers.firstValue("Date").flatMap(RetryAfter::date).orElseGet(Instant::now);
    }

    private static Optional<Instant> date(String text) {
        try {
            return Optional.of(DateTimeFormatter.RFC_1123_DATE_TIME.parse(text, Instant::from));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }
}
