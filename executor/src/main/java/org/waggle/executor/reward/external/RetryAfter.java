package org.waggle.executor.reward.external;

import java.net.http.HttpHeaders;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * How long a service wants to be left alone: its header {@code Retry-After}, in seconds or as a date (RFC 9110,
 * 10.2.3), or OpenAI's more precise {@code retry-after-ms}. A date is compared with the reply's own, as clocks differ.
 * What can't be read, or is over, asks for nothing.
 */
final class RetryAfter {
    private static final String NAME = "Retry-After";
    /** Whole seconds by the standard; some services send fractions. */
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,9}(?:\\.[0-9]{1,9})?");

    /** The form of today and the two that recipients must still know (RFC 9110, 5.6.7). */
    private static final List<DateTimeFormatter> DATES = List.of(
            DateTimeFormatter.RFC_1123_DATE_TIME,
            DateTimeFormatter.ofPattern("EEEE, dd-MMM-yy HH:mm:ss 'GMT'", Locale.ENGLISH)
                    .withZone(ZoneOffset.UTC),
            DateTimeFormatter.ofPattern("EEE MMM ppd HH:mm:ss yyyy", Locale.ENGLISH)
                    .withZone(ZoneOffset.UTC));

    private RetryAfter() {}

    /** The wait that the headers of a reply ask for, longer than nothing. */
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
        for (DateTimeFormatter form : DATES) {
            try {
                return Optional.of(form.parse(text, Instant::from));
            } catch (DateTimeException e) {
                // The next form.
            }
        }
        return Optional.empty();
    }
}
