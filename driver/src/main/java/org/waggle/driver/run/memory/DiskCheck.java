package org.waggle.driver.run.memory;

import java.util.Optional;
import java.util.regex.Pattern;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.GradientTransport;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;

/** Compares the gradients that a run shuffles with an executor's local disk. */
public record DiskCheck(PlacedRun run) {
    /** The Spark setting for a quota that the file system does not show, such as an emptyDir volume's size limit. */
    private static final String LIMIT = "spark.waggle.localDiskLimit";

    private static final Pattern SIZE = Pattern.compile("(?i)\\d{1,18}b?|\\d{1,6}[kmgt]b?");
    private static final double GIBIBYTE = 1 << 30;

    /** Returns the comparison; empty if the run shuffles no gradients. */
    public Optional<MemoryCheck.Result> result() {
        double needed = run.onExecutor(run.need()).diskBytes();
        String found = "needs %,.1f GiB of local disk (has %,.1f)".formatted(needed / GIBIBYTE, room() / GIBIBYTE);
        return needed == 0
                ? Optional.empty()
                : Optional.of(new MemoryCheck.Result(found, needed > room() ? advice() : ""));
    }

    /** Returns a warning if the disk is too small. */
    Optional<Warning> hint() {
        return result().filter(result -> !result.advice().isEmpty())
                .map(result -> WarningKind.DISK_SHORTAGE.of(
                        "the local disk may fill up: the run %s; %s".formatted(result.found(), result.advice())));
    }

    /** Returns the bytes that an executor may write. */
    double room() {
        return Math.min(run.hardware().disk(), limit());
    }

    private long limit() {
        if (!run.conf().contains(LIMIT)) {
            return Long.MAX_VALUE;
        }
        String size = run.conf().get(LIMIT);
        if (!SIZE.matcher(size).matches()) {
            throw RunException.input("Invalid %s: %s (must be a size such as 200g)", LIMIT, size);
        }
        return run.conf().getSizeAsBytes(LIMIT);
    }

    private String advice() {
        String larger = limit() <= run.hardware().disk()
                ? "raise the limit (storage.localDir.sizeLimit in the Helm chart)"
                : "put Spark's local folders (spark.local.dir) on a larger disk";
        return run.recipe().engine().gradientTransport() == GradientTransport.FLOAT32
                ? larger + ", or halve the need with engine.gradient-transport: bfloat16"
                : larger;
    }
}
