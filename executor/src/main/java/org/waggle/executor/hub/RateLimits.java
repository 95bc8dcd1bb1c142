package org.waggle.executor.hub;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the Hub's rate limit, status 429, in the output of {@code huggingface_hub}. */
final class RateLimits {
    private static final Pattern RETRY = Pattern.compile("HTTP Error 429 |Rate limited\\.");
    private static final Pattern WAIT = Pattern.compile("Rate limited\\. Waiting (\\d{1,9})[.s]");
    private static final Pattern ERROR = Pattern.compile("429 (Client Error: )?Too Many Requests");
    private static final Pattern RESET = Pattern.compile("Retry after (\\d{1,9}) seconds");

    private RateLimits() {}

    /** Returns whether the client has retried a request because of the limit, so the Hub has responded. */
    static boolean hasRetried(String output) {
        return RETRY.matcher(output).find();
    }

    /** Returns the length of each wait that the client has begun. */
    static List<Integer> waitSeconds(String output) {
        return numbers(WAIT, output).toList();
    }

    /** Returns whether the client has given up because of the limit. */
    static boolean hasFailed(String output) {
        return ERROR.matcher(output).find();
    }

    /** Returns the time until the limit resets, rounded up, if the client's error names it. */
    static Optional<Integer> secondsToReset(String output) {
        return numbers(RESET, output).reduce((first, last) -> last).map(seconds -> seconds + 1);
    }

    private static Stream<Integer> numbers(Pattern pattern, String output) {
        return pattern.matcher(output).results().map(found -> Integer.valueOf(found.group(1)));
    }
}
