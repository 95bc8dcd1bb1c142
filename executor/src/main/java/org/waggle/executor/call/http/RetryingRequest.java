package org.waggle.executor.call.http;

import dev.failsafe.Failsafe;
import dev.failsafe.FailsafeException;
import dev.failsafe.RetryPolicy;
import dev.failsafe.RetryPolicyBuilder;
import dev.failsafe.Timeout;
import dev.failsafe.TimeoutExceededException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.common.failure.RunException;
import org.waggle.executor.call.guard.TimeLeft;

/**
 * Sends a request, and retries transient failures: no connection, a timeout, status 408, 429 or 5xx. It waits as long
 * as {@link RetryAfter} requires, else by {@link #backoff}, and gives up at once if the required wait is too long.
 *
 * @param url for messages, without secrets
 * @param timeoutSeconds seconds that one attempt may take
 * @param retries further attempts, at least 0
 */
record RetryingRequest(String url, int timeoutSeconds, int retries) {
    /**
     * The shared client, limited to HTTP/1.1. By default Java offers HTTP/2 with every unencrypted request, and uvicorn
     * then drops the body.
     */
    static final HttpClient CLIENT = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(Duration.ofSeconds(10))
            .build();

    private static final Logger LOG = LoggerFactory.getLogger(RetryingRequest.class);

    /** The longest {@code Retry-After} that a call without a time limit waits for. */
    private static final Duration LONGEST_WAIT = Duration.ofMinutes(10);

    /** Timeouts of at least this many seconds are logged, because silent retries would look like a hang. */
    private static final int LOGGED_TIMEOUT_SECONDS = 60;

    private static final double JITTER = 0.1;
    private static final int REQUEST_TIMEOUT = 408;
    private static final int TOO_MANY_REQUESTS = 429;
    private static final int SERVER_ERROR = 500;

    /**
     * Returns the last response, whatever its status.
     *
     * @throws RunException if the last attempt got no complete response
     */
    HttpResponse<String> send(HttpRequest request) {
        // Covers the whole attempt: the client's timeout ends once the headers arrive.
        Timeout<HttpResponse<String>> attempt = Timeout.<HttpResponse<String>>builder(
                        Duration.ofSeconds(timeoutSeconds))
                .withInterrupt()
                .build();
        try {
            return Failsafe.with(policy(), attempt)
                    .get(() -> CLIENT.send(request, any -> new LimitedBody(Service.MAX_RESPONSE_SIZE)));
        } catch (FailsafeException e) {
            if (e.getCause() instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            if (isTooLong(e.getCause())) {
                throw RunException.input(
                        "Cannot call %s: its response has more than %,d bytes", url, Service.MAX_RESPONSE_SIZE);
            }
            throw RunException.input("Cannot call %s: %s after %d attempts", url, reason(e), retries + 1);
        }
    }

    private RetryPolicy<HttpResponse<String>> policy() {
        return backoff(TimeLeft.here())
                .abortOn(RetryingRequest::isTooLong)
                .abortIf(response -> requiredWait(response)
                        .filter(RetryingRequest::isTooLate)
                        .isPresent())
                .handle(IOException.class, TimeoutExceededException.class)
                .handleResultIf(response -> response != null && isTransient(response.statusCode()))
                // Failsafe's jitter also shortens a required wait, and it takes a negative one for none.
                .withDelayFn(failed -> requiredWait(failed.getLastResult())
                        .map(wait -> Duration.ofMillis((long) Math.ceil(wait.toMillis() / (1 - JITTER))))
                        .orElse(Duration.ofMillis(-1)))
                .onRetry(retry -> logTimeout(retry.getLastException()))
                .build();
    }

    /**
     * Returns waits of 0.5 s that double up to 30 s. Jitter keeps requests that failed together from being retried
     * together.
     *
     * @param budget time left for all attempts, if limited; waits shrink so that all retries fit into it
     */
    RetryPolicyBuilder<HttpResponse<String>> backoff(Optional<Duration> budget) {
        long share = budget.map(left -> (long) (left.toMillis() / (1 + JITTER) / (retries + 1.0)))
                .orElse(Long.MAX_VALUE);
        long longest = Math.max(2, Math.min(share, 30_000));
        return RetryPolicy.<HttpResponse<String>>builder()
                .withBackoff(Math.min(500, longest / 2), longest, ChronoUnit.MILLIS)
                .withJitter(JITTER)
                .withMaxRetries(retries);
    }

    private void logTimeout(@Nullable Throwable failure) {
        if (failure instanceof TimeoutExceededException && timeoutSeconds >= LOGGED_TIMEOUT_SECONDS) {
            LOG.warn("No response from {} within {} s (timeout-seconds); retrying", url, timeoutSeconds);
        }
    }

    private static Optional<Duration> requiredWait(@Nullable HttpResponse<String> response) {
        return response != null && isTransient(response.statusCode())
                ? RetryAfter.of(response.headers())
                : Optional.empty();
    }

    private static boolean isTooLate(Duration wait) {
        return wait.compareTo(TimeLeft.here().orElse(LONGEST_WAIT)) > 0;
    }

    /** Describes a failed response's status, and why any {@code Retry-After} was not honoured. */
    String status(HttpResponse<String> response) {
        return "status " + response.statusCode()
                + requiredWait(response).map(this::skippedWait).orElse("");
    }

    private String skippedWait(Duration wait) {
        String limit = TimeLeft.here().isPresent()
                ? "is left of engine.component-timeout-seconds"
                : "the limit of %d s".formatted(LONGEST_WAIT.toSeconds());
        String why = isTooLate(wait)
                ? "more than " + limit
                : "after %d attempts, the limit set by retries".formatted(retries + 1);
        return " and requires a wait of %,d s, %s"
                .formatted(wait.plusMillis(999).toSeconds(), why);
    }

    /**
     * Returns whether a request failed because the response exceeded the size limit. Java's HTTP client wraps that
     * exception, so the cause is checked.
     */
    private static boolean isTooLong(@Nullable Throwable failure) {
        return failure != null && failure.getCause() instanceof LimitedBody.TooLongException;
    }

    private String reason(FailsafeException failure) {
        if (failure instanceof TimeoutExceededException) {
            return "no complete response within %d s".formatted(timeoutSeconds);
        }
        return failure.getCause() instanceof ConnectException ? "no connection" : String.valueOf(failure.getCause());
    }

    private static boolean isTransient(int status) {
        return status == REQUEST_TIMEOUT || status == TOO_MANY_REQUESTS || status >= SERVER_ERROR;
    }
}
