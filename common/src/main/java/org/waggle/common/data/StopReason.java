package org.waggle.common.data;

/** Why a completion ended. */
public enum StopReason {
    /** The policy sampled its end-of-sequence token. */
    END_OF_SEQUENCE,
    /** The text reached a stop string. */
    STOP_STRING,
    /** The completion was truncated at the token limit. */
    LENGTH
}
