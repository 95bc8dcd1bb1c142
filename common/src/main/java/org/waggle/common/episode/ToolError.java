package org.waggle.common.episode;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.LoggedMetrics;
import org.waggle.common.data.Observation;
import org.waggle.common.data.ToolCall;
import org.waggle.common.failure.Secrets;
import org.waggle.common.storage.Json;

/**
 * An error that a tool raised in a well-formed call, and that does not seem to be about the call's arguments. It
 * reaches the driver among the {@linkplain LoggedMetrics#HASHES hashes} of its episode, with its text in the metric's
 * name.
 *
 * @param kind the hash of its {@link ResultTemplate}, or one value for all errors {@linkplain #isOfSetup of setup}
 * @param text the start of the error, on one line
 * @param arguments the hash of the call's arguments
 */
public record ToolError(String tool, int kind, String text, int arguments) {
    private static final String PREFIX = LoggedMetrics.HASHES + "errors/";
    private static final int CHARACTERS = 300;
    private static final int OF_SETUP = 0;

    private static final Pattern SETUP = Pattern.compile("""
        (?xi) credential | api.?key | (?:access|auth|api).?(?:token|secret) | (?-i:[A-Z]_(?:KEY|TOKEN|SECRET)\\b)
        | unauthori[sz]ed | authenticat | \\b40[13]\\W+(?:client\\ error|forbidden) | (?:access|permission)\\ ?denied
        | connection.?(?:refused|error|pool) | urlopen\\ error | no\\ module\\ named
        """);

    private static final Pattern REJECTION = Pattern.compile("(?i)argument|parameter|valid|illegal|syntax|must be");

    /** Returns such errors of an episode. */
    static Stream<ToolError> of(Trajectory episode) {
        return episode.tools().stream()
                .flatMap(tool ->
                        episode.turns().stream().flatMap(turn -> RepeatedResults.calls(turn, tool, ToolError::of)))
                .flatMap(Optional::stream);
    }

    private static Optional<ToolError> of(ToolCall call, Observation result) {
        if (!result.failed() || !call.error().isEmpty()) {
            return Optional.empty();
        }
        String whole = result.content();
        String text = whole.substring(
                        0, whole.offsetByCodePoints(0, Math.min(CHARACTERS, whole.codePointCount(0, whole.length()))))
                .replaceAll("\\s+", " ");
        // The names of arguments, such as api_key, can read like a fault of the setup.
        boolean isOfSetup = SETUP.matcher(text).find() && !text.contains("argument");
        // An MCP server names the tool in each error, and a tool may be called validate, or like its argument.
        String reason = text.replace("tool " + call.name(), "");
        if (!isOfSetup && (REJECTION.matcher(reason).find() || quotesArgument(reason, call))) {
            return Optional.empty();
        }
        int kind = isOfSetup
                ? OF_SETUP
                : ResultTemplate.of(whole, call.arguments()).hashCode() | 1;
        return Optional.of(
                new ToolError(call.name(), kind, text, call.arguments().hashCode()));
    }

    private static boolean quotesArgument(String text, ToolCall call) {
        return Json.tryParse(call.arguments()).stream()
                .flatMap(arguments -> arguments.properties().stream())
                .flatMap(argument ->
                        Stream.of(argument.getKey(), argument.getValue().asText()))
                .filter(word -> !word.isBlank() && text.contains(word))
                .anyMatch(word -> Pattern.compile("(?<!\\w)" + Pattern.quote(word) + "(?!\\w)")
                        .matcher(text)
                        .find());
    }

    /** Returns the first error {@linkplain #isOfSetup of setup} in a completion, if it is an episode that has one. */
    public static Optional<ToolError> ofSetupIn(Completion completion) {
        return Trajectory.of(completion).stream()
                .flatMap(ToolError::of)
                .filter(ToolError::isOfSetup)
                .findFirst();
    }

    /** Describes it for a message, without secrets. */
    public String described() {
        return "the tool %s failed with: %s".formatted(tool, Secrets.redact(text));
    }

    /** Returns the errors that episodes have logged. */
    public static Stream<ToolError> in(LoggedMetrics logged) {
        return logged.values().entrySet().stream()
                .filter(metric -> metric.getKey().startsWith(PREFIX))
                .flatMap(metric -> {
                    String[] parts = metric.getKey().substring(PREFIX.length()).split("\t", 3);
                    return metric.getValue().stream()
                            .map(hash ->
                                    new ToolError(parts[1], Integer.parseInt(parts[0]), parts[2], hash.intValue()));
                });
    }

    String metric() {
        return PREFIX + kind + "\t" + tool + "\t" + text;
    }

    /** Returns whether it names missing credentials, a missing package or an unreachable server. */
    public boolean isOfSetup() {
        return kind == OF_SETUP;
    }
}
