package org.waggle.executor.rollout.vllm;

import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.AdapterRecipe;

/**
 * Decides whether one server holds the published weights, from its log-probabilities of a probe sequence. An update can
 * be smaller than any fixed tolerance, so a server also fails if it repeats an earlier result although the trainer's
 * log-probabilities have since changed.
 *
 * @param tolerance largest accepted {@link VersionProbe#distance}
 * @param adapts whether the next accepted result, which shows the server's rounding error, tightens the tolerance
 * @param earlier the first accepted result, which a restarted server would repeat, and the latest result that differs
 *     from it
 */
record ProbeCheck(double tolerance, boolean adapts, List<Result> earlier) implements Serializable {
    private static final double FLOAT32_TOLERANCE = 0.01;
    private static final double BFLOAT16_TOLERANCE = 0.2;
    private static final double TIGHTEST = 1e-3;
    private static final double ROUNDING_MARGIN = 30;
    private static final double STALE_MARGIN = 4;
    private static final double SMALLEST_CHANGE = 2e-6;

    /** A server's accepted log-probabilities, and their distance from the trainer's at that time. */
    record Result(float[] logp, double distance) implements Serializable {}

    /** Returns the check for a new server; a configured tolerance of 0 selects the automatic one. */
    static ProbeCheck of(double configured, Precision precision, AdapterRecipe adapter) {
        double automatic = precision == Precision.FLOAT32 ? FLOAT32_TOLERANCE : BFLOAT16_TOLERANCE;
        // A server rounds an adapter's products differently. A new adapter is zero, so it hides that error.
        boolean roundsLater = precision != Precision.FLOAT32 && adapter instanceof AdapterRecipe.Lora;
        return new ProbeCheck(configured > 0 ? configured : automatic, configured == 0 && !roundsLater, List.of());
    }

    /** Returns why a server's log-probabilities do not match the probe's policy version; empty if they match. */
    Optional<String> mismatch(VersionProbe probe, float[] served) {
        double distance = probe.distance(served);
        if (repeated(served).anyMatch(old -> distance > STALE_MARGIN * old.distance() + SMALLEST_CHANGE)) {
            return Optional.of("it returns the log-probabilities of an earlier version for the probe sequence");
        }
        return distance <= tolerance
                ? Optional.empty()
                : Optional.of(String.format(
                        Locale.ROOT,
                        "its log-probabilities of the probe sequence differ from the trainer's by %.2g on average, above the tolerance of %.2g",
                        distance,
                        tolerance));
    }

    /** Returns this check updated with the server's accepted log-probabilities, for use in later probes. */
    ProbeCheck after(VersionProbe probe, float[] served) {
        if (repeated(served).findAny().isPresent()) {
            return this;
        }
        Result result = new Result(served, probe.distance(served));
        return new ProbeCheck(
                adapts ? Math.min(tolerance, Math.max(TIGHTEST, ROUNDING_MARGIN * result.distance())) : tolerance,
                false,
                earlier.isEmpty() ? List.of(result) : List.of(earlier.get(0), result));
    }

    private Stream<Result> repeated(float[] served) {
        return earlier.stream().filter(old -> Arrays.equals(old.logp(), served));
    }
}
