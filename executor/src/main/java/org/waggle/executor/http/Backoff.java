package org.waggle.executor.http;

import java.time.Duration;
import java.util.Optional;
import org.waggle.common.data.Seed;

/**
 * The waits between the attempts of one request: 0.5 s, doubling up to 30 s, each lengthened by up to a quarter so that
 * requests which failed together are not retried together.
 *
 * @param retries number of waits, at least 0
 * @param seed of the jitter; differs between requests
 */
record Backoff(int retries, Seed seed) {
    private static final double FIRST_MILLIS = 500;
    private static final double LONGEST_MILLIS = 30_000;
    private static final double JITTER = 0.25;

    /**
     * Returns the wait before a retry.
     *
     * @param retry from 1 to {@code retries}
     * @param budget time left for all attempts, if limited; waits shrink so that the remaining retries fit into it
     */
    Duration before(int retry, Optional<Duration> budget) {
        double millis = Math.min(FIRST_MILLIS * Math.pow(2, retry - 1), LONGEST_MILLIS);
        double share =
                budget.map(left -> left.toMillis() / (2.0 + retries - retry)).orElse(millis);
        double jitter = 1 + JITTER * seed.at(retry).uniform();
        return Duration.ofMillis(Math.max(1, Math.round(Math.min(millis, share) * jitter)));
    }
}
