package org.waggle.common.data;

/**
 * A tool call that the policy wrote.
 *
 * @param name of the tool; empty if the call is malformed
 * @param arguments a JSON object; {@code {}} if the call is malformed
 * @param error why the call could not be parsed; empty if it could
 */
public record ToolCall(String name, String arguments, String error) {
    /** A well-formed call. */
    public ToolCall(String name, String arguments) {
        this(name, arguments, "");
    }

    /** Returns a call that could not be parsed. */
    public static ToolCall malformed(String error) {
        return new ToolCall("", "{}", error);
    }
}
