package org.waggle.common.data;

/**
 * A message from the environment. Its content is never read as control tokens.
 *
 * @param role {@code user} or {@code tool}
 * @param name of the tool; empty for a user message
 * @param failed whether it reports a malformed call or a tool's error
 */
public record Observation(String role, String name, String content, boolean failed) {
    /** Returns a user message. */
    public static Observation user(String content) {
        return new Observation("user", "", content, false);
    }

    /** Returns a tool's result. */
    public static Observation result(String tool, String content) {
        return new Observation("tool", tool, content, false);
    }

    /** Returns a tool's error message. */
    public static Observation error(String tool, String content) {
        return new Observation("tool", tool, content, true);
    }
}
