package org.waggle.driver.run.series;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Locale;
import org.waggle.common.failure.FailureKind;

/** The result of a scheduled run, with its exit code. */
public enum SeriesStatus {
    /** The run's model is clearly better somewhere and clearly worse nowhere, and is promoted. */
    @JsonProperty("better")
    BETTER(0),
    /** The run's model is promoted, although it differs from the one before only within the noise. */
    @JsonProperty("no-worse")
    NO_WORSE(0),
    /** The run's model is worse, so the promoted model is unchanged. */
    @JsonProperty("no-better")
    NO_BETTER(10),
    /** There was too little new data to start a run. Airflow's operators treat this exit code as "skipped". */
    @JsonProperty("nothing-to-do")
    NOTHING_TO_DO(99),
    /** The invocation failed or was stopped. It exits with the failure's own code, which may be another. */
    @JsonProperty("failed")
    FAILED(FailureKind.INTERNAL.exitCode());

    private final int exitCode;

    SeriesStatus(int exitCode) {
        this.exitCode = exitCode;
    }

    /** Returns whether the run's model becomes the promoted one. */
    public boolean promotes() {
        return this == BETTER || this == NO_WORSE;
    }

    /** Returns the status as it is printed. */
    String words() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /** Exit code of the process. */
    public int exitCode() {
        return exitCode;
    }
}
