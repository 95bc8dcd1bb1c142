package org.waggle.common.spi;

/** How a run ended. A failed or stopped run can be resumed. */
public enum RunEnd {
    /** All steps completed. */
    FINISHED,
    /** An error ended the run. */
    FAILED,
    /** The run was stopped on request. */
    STOPPED
}
