package org.waggle.driver.run.series;

import com.fasterxml.jackson.annotation.JsonProperty;
import org.waggle.common.failure.FailureKind;

/** The result of a scheduled run, with its exit code. */
public enum SeriesStatus {
    /** The metric did not fall by more than the tolerance, so the run's model is promoted. */
    @JsonProperty("better")
    BETTER(0),
    /** The metric fell by more than the tolerance, so the promoted model is unchanged. */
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

    /** Exit code of the process. */
    public int exitCode() {
        return exitCode;
    }
}
