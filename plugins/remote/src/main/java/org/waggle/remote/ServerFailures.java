package org.waggle.remote;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Which errors of a server's tools fail the episode, instead of being shown to the policy. MCP has one flag for all of
 * them, so they are told apart by the messages in which the MCP Python SDK and FastMCP wrap exceptions.
 */
public enum ServerFailures {
    /** No tool error fails the episode. */
    NONE,
    /** A tool error fails the episode if a service or resource that the tool needs is unavailable. */
    OUTAGES,
    /**
     * Outages fail the episode, and so does any other unhandled exception in a tool, even if the policy's arguments
     * caused it.
     */
    CRASHES;

    /** The documentation of the recipe key. */
    public static final String DOC =
            "Tool errors that fail the episode instead of being observed: none, outages of what"
                    + " the tool depends on, or also its other unhandled exceptions (crashes).";

    private static final Pattern OUTAGE = Pattern.compile("Rate limited by upstream API|Upstream request timed out"
            + "|Error (?:executing|calling) tool \\S+: .{0,500}?(?:Connection (?:refused|reset by peer)"
            + "|All connection attempts failed|Network is unreachable|No space left on device|Too many open files"
            + "|Bad Gateway|Service Unavailable|Gateway Time-?out)");

    /**
     * Matches the messages of unhandled exceptions. The MCP SDK appends a reason only to errors that a tool raised on
     * purpose.
     */
    private static final Pattern CRASH = Pattern.compile("Error calling tool '|Error executing tool [^\\s:]+$");

    /** Returns why a tool's error message fails the episode; empty if the policy observes it. */
    public Optional<String> reason(String error) {
        boolean fails = (this != NONE && OUTAGE.matcher(error).lookingAt())
                || (this == CRASHES && CRASH.matcher(error).lookingAt());
        return fails
                ? Optional.of("%.600s (server-failures: none shows such errors to the policy)".formatted(error))
                : Optional.empty();
    }
}
